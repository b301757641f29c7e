#include <algorithm>
#include <cmath>
#include <cstddef>
#include <map>
#include <set>
#include <sstream>
#include <string>
#include <tuple>
#include <utility>
#include <variant>
#include <vector>

#include "tests/eddy/history.hpp"
#include "tests/eddy/lists.hpp"
#include "tests/eddy/run.hpp"
#include "tests/eddy/text.hpp"
#include "tests/eddy/time.hpp"
#include "tests/eddy/trace.hpp"

namespace eddy {
namespace {

constexpr const char* ink = "#1f2328";
constexpr const char* grey = "#6e7781";
constexpr const char* light_grey = "#d0d7de";
constexpr const char* blue = "#0969da";
constexpr const char* red = "#cf222e";
constexpr const char* amber = "#bf8700";

constexpr double character_width = 7.3;  ///< all lengths are in pixels

struct Point {
  double x;
  double y;
};

class Canvas {
 public:
  void line(Point from, Point to, const char* colour, const char* attributes = "") {
    out_ << "<line x1='" << from.x << "' y1='" << from.y << "' x2='" << to.x << "' y2='" << to.y
         << "' stroke='" << colour << "' " << attributes << "/>\n";
  }

  void arrow(Point from, Point to, const char* colour) {
    line(from, to, colour);
    const double direction = std::atan2(from.y - to.y, from.x - to.x);
    for (const double angle : {direction - 0.4, direction + 0.4})
      line(to, {to.x + 8 * std::cos(angle), to.y + 8 * std::sin(angle)}, colour);
  }

  void cross(Point at, const char* colour) {
    for (const double slope : {-4, 4})
      line({at.x - 4, at.y - slope}, {at.x + 4, at.y + slope}, colour, "stroke-width='2'");
  }

  void box(Point from, Point to, const char* colour, double opacity) {
    out_ << "<rect x='" << from.x << "' y='" << from.y << "' width='" << to.x - from.x
         << "' height='" << to.y - from.y << "' fill='" << colour << "' opacity='" << opacity
         << "'/>\n";
  }

  /// The anchor is "start", "middle" or "end".
  void label(Point at, const std::string& words, const char* colour, const char* anchor = "start") {
    out_ << "<text x='" << at.x << "' y='" << at.y + 4 << "' fill='" << colour << "' text-anchor='"
         << anchor << "'>" << escape_markup(words) << "</text>\n";
  }

  std::string to_svg(Point size) const {
    return text("<svg xmlns='http://www.w3.org/2000/svg' width='", size.x, "' height='", size.y,
                "' viewBox='0 0 ", size.x, ' ', size.y, "' font-family='monospace' font-size='12'>",
                "\n<rect width='100%' height='100%' fill='white'/>\n", out_.str(), "</svg>\n");
  }

 private:
  std::ostringstream out_;
};

const char* colour_of(const Op& op) {
  if (op.ok()) return blue;
  return op.outcome == Outcome::fail ? red : amber;
}

/// A Lamport diagram. Time runs downwards, but the rows only show the order of events.
class Diagram {
 public:
  explicit Diagram(const Trace& trace) : trace_(trace), lines_(trace.lines()) {
    place_lanes();
    place_rows();
  }

  std::string draw() {
    for (const auto& [server, x] : lanes_) {
      canvas_.label({x, top - row_height}, server, ink, "middle");
      canvas_.line({x, top - row_height / 2}, {x, bottom_}, light_grey);
    }
    double width = right_;
    for (std::size_t i = 0; i < lines_.size(); ++i) {
      const auto draw_subject = [&](const auto* subject) { return draw(*subject, rows_[i]); };
      const char* const colour = std::visit(draw_subject, lines_[i].subject);
      canvas_.label({left - 10, rows_[i]}, format_time(lines_[i].time), grey, "end");
      double y = rows_[i];
      for (const std::string& words : wrap(lines_[i].text)) {
        canvas_.label({right_ + 10, std::exchange(y, y + text_height)}, words, colour);
        width = std::max(width, right_ + 20 + character_width * static_cast<double>(words.size()));
      }
    }
    return canvas_.to_svg({std::ceil(width), bottom_});
  }

 private:
  static constexpr double left = 100;
  static constexpr double top = 40;
  static constexpr double row_height = 22;
  static constexpr double text_height = 15;
  static constexpr double arrival_height = 8;
  static constexpr double max_width = 1200;  ///< which fits a window of 1,280 pixels

  /// Breaks a label into the lines that fit beside the lanes, after a space or a comma if possible.
  Strings wrap(std::string label) const {
    const auto room =
        static_cast<std::size_t>(std::max(40.0, (max_width - right_ - 20) / character_width));
    label.erase(0, label.find_first_not_of(' '));
    Strings parts;
    while (label.size() > room) {
      std::size_t end = label.find_last_of(" ,", room - 1) + 1;
      if (end <= room / 2) end = start_of_character(label, room);
      parts.push_back(label.substr(0, end));
      label.erase(0, end);
    }
    parts.push_back(label);
    return parts;
  }

  void place_lanes() {
    std::set<std::pair<std::size_t, std::string>> servers;  // so that n2 comes before n10
    for (const Op* op : trace_.ops) servers.emplace(op->node.size(), op->node);
    for (const MessageRecord* sent : trace_.messages)
      for (const std::string& id : {sent->src, sent->dest}) servers.emplace(id.size(), id);
    for (const auto& [size, id] : servers) {
      const double name_width = character_width * static_cast<double>(size) + 6;
      const double width = std::clamp(400 / static_cast<double>(servers.size()), name_width, 100.0);
      lanes_[id] = right_ + width / 2;
      right_ += width;
    }
  }

  /// Each arrival gets its own narrow row, so that arrows cross if messages were reordered.
  void place_rows() {
    std::multimap<Time, const MessageRecord*> waiting;
    for (const MessageRecord* sent : trace_.messages)
      if (sent->arrived_at != never) waiting.emplace(sent->arrived_at, sent);
    const auto place_arrivals_until = [&](Time time) {
      for (; !waiting.empty() && waiting.begin()->first <= time; waiting.erase(waiting.begin())) {
        arrivals_[waiting.begin()->second] = bottom_ + arrival_height / 2;
        bottom_ += arrival_height;
      }
    };
    for (const Trace::Line& line : lines_) {
      place_arrivals_until(line.time);
      rows_.push_back(bottom_ + row_height / 2);
      bottom_ += row_height + text_height * static_cast<double>(wrap(line.text).size() - 1);
    }
    place_arrivals_until(never);
    bottom_ += row_height / 2;
  }

  // These overloads draw the subject of a line, and return the colour for its label.

  const char* draw(const Op& op, double y) {
    const double x = lanes_.at(op.node);
    const double invoked_y = invocations_.emplace(&op, y).first->second;
    canvas_.box({x - 4, y - 4}, {x + 4, y + 4}, colour_of(op), 1);
    canvas_.box({x - 4, invoked_y}, {x + 4, y}, colour_of(op), 0.3);
    return colour_of(op);
  }

  const char* draw(const MessageRecord& sent, double y) {
    const Point from = {lanes_.at(sent.src), y};
    const double to_x = lanes_.at(sent.dest);
    if (sent.arrived_at == never) {
      const Point end = {to_x + (from.x < to_x ? -9 : 9), y + arrival_height};
      const char* const colour = sent.is_lost() ? red : grey;
      canvas_.line(from, end, colour, "stroke-dasharray='4 3'");
      if (sent.is_lost()) canvas_.cross(end, red);
      return colour;
    }
    const char* const colour = sent.reply_source == ReplySource::newest_state ? ink : red;
    canvas_.arrow(from, {to_x, arrivals_.at(&sent)}, colour);
    return colour;
  }

  const char* draw(const Fault& fault, double y) {
    double end_y = bottom_;
    for (std::size_t i = lines_.size(); i > 0 && lines_[i - 1].time > fault.ended_at; --i)
      end_y = rows_[i - 1] - row_height / 2;
    canvas_.box({left, y - row_height / 2}, {right_, end_y}, amber, 0.15);
    return amber;
  }

  const Trace& trace_;
  const std::vector<Trace::Line> lines_;
  Canvas canvas_;
  std::map<std::string, double> lanes_;              ///< the x coordinate of each server
  std::vector<double> rows_;                         ///< the y coordinate of each line
  std::map<const MessageRecord*, double> arrivals_;  ///< y coordinates
  std::map<const Op*, double> invocations_;          ///< y coordinates
  double right_ = left;
  double bottom_ = top - row_height / 2;
};

/// Returns 1, 2 or 5 times a power of ten, which divides the length into at most ten parts.
double tick_step(double length) {
  const double power = std::pow(10, std::floor(std::log10(length / 10)));
  for (const double factor : {1, 2, 5})
    if (length <= 10 * factor * power) return factor * power;
  return 10 * power;
}

}  // namespace

std::string draw_trace(const Trace& trace) {
  return Diagram(trace).draw();
}

std::string draw_latencies(const Run& run) {
  constexpr Point top_left = {80, 30};
  constexpr Point bottom_right = {900, 270};
  constexpr int min_exponent = -2;  // the axis shows powers of ten, in ms
  constexpr int max_exponent = 4;

  Time end = 1ms;
  for (const Op& op : run.history)
    if (!op.is_final) end = std::max(end, op.invoked_at + op.invoked_at / 50);
  const auto x_of = [&](double seconds) {
    return std::lerp(top_left.x, bottom_right.x, std::min(seconds / to_seconds(end), 1.0));
  };
  const auto y_of = [&](double exponent) {
    const double share = (exponent - min_exponent) / (max_exponent - min_exponent);
    return std::lerp(bottom_right.y, top_left.y, std::clamp(share, 0.0, 1.0));
  };

  Canvas canvas;
  for (const Fault& fault : run.faults)
    canvas.box({x_of(to_seconds(fault.began_at)), top_left.y},
               {x_of(to_seconds(fault.ended_at)), bottom_right.y}, amber, 0.15);
  for (int exponent = min_exponent; exponent <= max_exponent; ++exponent) {
    const double y = y_of(exponent);
    canvas.line({top_left.x, y}, {bottom_right.x, y}, light_grey);
    canvas.label({top_left.x - 8, y}, text(std::pow(10, exponent), " ms"), grey, "end");
  }
  const double step_s = tick_step(to_seconds(end));
  for (int i = 0; i * step_s <= to_seconds(end); ++i)
    canvas.label({x_of(i * step_s), bottom_right.y + 14}, text(i * step_s, " s"), grey, "middle");

  std::set<std::tuple<long, long, Outcome>> drawn;  // a long test has more points than pixels
  for (const Op& op : run.history) {
    if (op.is_final || op.completed_at == never || op.is_local()) continue;
    const double x = std::round(x_of(to_seconds(op.invoked_at)));
    const double y = std::round(y_of(std::log10(to_ms(op.completed_at - op.invoked_at + 1ns))));
    if (drawn.emplace(std::lround(x / 2), std::lround(y / 2), op.outcome).second)
      canvas.box({x - 2, y - 2}, {x + 2, y + 2}, colour_of(op), 0.7);
  }

  canvas.label({top_left.x, 12}, "succeeded", blue);
  canvas.label({top_left.x + 90, 12}, "failed", red);
  canvas.label({top_left.x + 160, 12}, "unknown outcome", amber);
  canvas.label({bottom_right.x, 12}, run.faults.empty() ? "no faults" : "shaded: faults", grey,
               "end");
  return canvas.to_svg({bottom_right.x + 30, bottom_right.y + 30});
}

std::string escape_markup(const std::string& plain) {
  std::string escaped;
  for (const char c : plain) escaped += c == '&' ? "&amp;" : c == '<' ? "&lt;" : std::string(1, c);
  return escaped;
}

}  // namespace eddy
