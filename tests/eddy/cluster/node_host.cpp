#include "tests/eddy/cluster/node_host.hpp"

#include <fmt/format.h>

#include <iostream>
#include <regex>
#include <utility>

#include "tests/eddy/check/text.hpp"
#include "tests/eddy/cluster/os.hpp"

namespace eddy {
namespace {

/// Whether the line is the JVM's note on the options that eddy gives it, or routine logging by
/// Maelstrom's Go library: "2024/01/31 12:00:00 Sent {...".
bool is_routine(const std::string& line) {
  if (line.starts_with("Picked up JAVA_TOOL_OPTIONS")) return true;
  if (line.size() < 8 || line[4] != '/' || line[7] != '/') return false;
  return contains(line, "Received {") || contains(line, "Sent {") ||
         (contains(line, " Node ") && line.ends_with(" initialized"));
}

/// Whether the line has the exact form in which a sanitizer begins a report.
bool begins_sanitizer_report(const std::string& line) {
  static const std::regex title(
      R"(WARNING: ThreadSanitizer: .* \(pid=\d+\)|(==\d+== ?(ERROR|WARNING): \w+Sanitizer|)"
      R"([^:]+\.(c|cc|cpp|cxx|h|hh|hpp|tcc):\d+:\d+: runtime error): .*)");
  constexpr std::size_t max_bytes = 1000;  // std::regex is slow and recursive
  return (contains(line, "Sanitizer") || contains(line, "runtime error")) &&
         std::regex_match(line.substr(0, max_bytes), title);
}

/// Whether these two lines begin a report of Go's race detector.
bool begins_race_report(const std::string& title, const std::string& access) {
  return title == "WARNING: DATA RACE" && contains(access, " at 0x") && contains(access, " by ");
}

/// Returns the place in the source that a line of a stack trace names, or "".
std::string place_in(const std::string& line) {
  static const std::regex place(R"([\w-]+\.[a-z]+(:|", line )\d+)");
  const std::string text = abbreviate(line);
  std::smatch match;
  return std::regex_search(text, match, place) ? match.str() : "";
}

/// Whether the line names an exception or a panic in a common language.
bool is_exception(const std::string& line) {
  if (line.starts_with(' ') || line.starts_with('\t')) return false;  // part of a stack trace
  for (const char* part : {"Error:", "Exception:", "panic: ", "panicked at "})
    if (contains(line, part)) return true;
  return line.ends_with("Error") || line.ends_with("Error)") || line.ends_with("Exception");
}

/// Whether the line is worth quoting if the node dies.
bool is_error(const std::string& line) {
  for (const char* start : {"fatal error: ", "error: ", "  what(): ", "Exception in thread "})
    if (line.starts_with(start)) return true;
  return is_exception(line) || begins_sanitizer_report(line) ||
         contains(line, "broken invariant: ") ||
         (contains(line, "ssertion ") && !line.starts_with(' '));
}

/// If line `i` is the exception that ends a Python traceback, returns where it was raised, if
/// possible outside the standard library. Otherwise returns "".
std::string place_of_traceback(const std::deque<std::string>& lines, std::size_t i) {
  const std::string name = lines[i].substr(0, lines[i].find(':'));
  if (name.empty() || contains(name, " ")) return "";
  std::string place;
  while (i-- > 0 && lines[i].starts_with(' ')) {
    if (!lines[i].starts_with("  File \"")) continue;
    place = lines[i].substr(lines[i].find_last_of("/\"", lines[i].rfind('"') - 1) + 1);
    std::erase(place, '"');
    if (!contains(lines[i], "/lib/python")) break;
  }
  return place;
}

/// Returns the index of the last error, or else of the last line.
std::size_t find_error(const std::deque<std::string>& lines) {
  for (std::size_t i = lines.size(); i-- > 0;)
    if (is_error(lines[i]) || !place_of_traceback(lines, i).empty()) return i;
  return lines.size() - 1;
}

/// Tells crashes apart, by the error and the nearest place in its stack trace.
std::string identify_crash(const std::deque<std::string>& lines, std::size_t error) {
  std::string place;
  for (std::size_t distance = 0; place.empty() && distance < lines.size(); ++distance)
    for (const std::size_t i : {error + distance, error - distance})
      if (place.empty() && i < lines.size()) place = place_in(lines[i]);
  return without_numbers(lines[error]) + place;
}

}  // namespace

NodeLog::NodeLog(const std::string& node, const Options& options) : node_(node), options_(options) {
  if (!options.directory.empty()) file_.open(fmt::format("{}/{}.log", options.directory, node));
}

void NodeLog::write(std::string_view text) {
  constexpr std::size_t max_lines = 20;
  constexpr int first_lines_kept = 8;
  constexpr std::size_t max_log_line_bytes = 1 << 16;
  constexpr std::streamoff max_file_bytes = 1 << 26;
  if (file_.is_open()) {
    file_ << text << std::flush;
    if (file_.tellp() > max_file_bytes) {
      file_ << "\n(log truncated by eddy)\n";
      file_.close();
    }
  }
  for (const char c : text) {
    if (c != '\n') {
      if (unfinished_.size() < max_log_line_bytes) unfinished_ += c;
      continue;
    }
    const std::string line = std::exchange(unfinished_, {});
    if (options_.show) std::cerr << fmt::format("{}: {}\n", node_, line);
    if (is_routine(line)) continue;
    if (sanitizer_report_.empty()) {
      if (begins_sanitizer_report(line)) sanitizer_report_ = abbreviate(line);
      if (!last_lines_.empty() && begins_race_report(last_lines_.back(), line))
        sanitizer_report_ = last_lines_.back();
    }
    if (!sanitizer_report_.empty() && report_place_.empty() && !contains(line, "/runtime/") &&
        !contains(line, "sanitizer"))
      report_place_ = place_in(line);
    last_lines_.push_back(line);
    look_for_exception();
    if (is_error(line)) lines_since_event_ = 0;
    if (++lines_since_event_ > max_lines) {
      last_lines_.erase(last_lines_.begin() + first_lines_kept);
      last_lines_[first_lines_kept] = "...";
    } else if (last_lines_.size() > max_lines) {
      last_lines_.pop_front();
    }
  }
}

/// Examines the newest line.
void NodeLog::look_for_exception() {
  using enum Severity;
  const auto offer = [this](Severity severity, const std::string& text) {
    if (severity <= severity_) return;
    severity_ = severity;
    exception_ = text;
  };
  const std::size_t last = last_lines_.size() - 1;
  const std::string& line = last_lines_[last];
  has_dead_thread_ |= line.starts_with("Exception in thread ") || contains(line, "panicked at ") ||
                      contains(line, "terminated with exception");
  // Python prints the exception that was being handled, a blank line, this one, and the new one.
  if (contains(line, "he above exception") && last >= 2 &&
      exception_.starts_with(last_lines_[last - 2]))
    severity_ = mentioned;
  else if (const std::size_t start = line.find("uncaught exception"); start != std::string::npos)
    offer(uncaught, line.substr(start));  // after the node library's prefix
  else if (const std::string place = place_of_traceback(last_lines_, last); !place.empty())
    offer(has_dead_thread_ ? uncaught : with_traceback, fmt::format("{} ({})", line, place));
  else if (is_exception(line))
    offer(has_dead_thread_ ? with_traceback : mentioned, line);
}

std::deque<std::string> NodeLog::last_lines() const {
  std::deque<std::string> lines = last_lines_;
  if (!unfinished_.empty()) lines.push_back(unfinished_);
  return lines;
}

void NodeHost::fail(const std::string& cause, const std::string& line, FailureKind kind) {
  read_log();
  std::deque<std::string> log_lines = log_.last_lines();
  for (std::string& log_line : log_lines) log_line = escape_controls(abbreviate(log_line));
  std::erase(log_lines, "");
  const std::size_t error = find_error(log_lines);
  std::string text = cause;
  const bool quotes_error = !log_lines.empty() && (line.empty() || kind == FailureKind::death);
  if (quotes_error) {
    text += "; it wrote to stderr: " + trim(log_lines[error]);
    if (text.ends_with(':') && error + 1 < log_lines.size()) text += ' ' + log_lines[error + 1];
  }
  if (!line.empty()) text += "\n  offending output: " + escape_controls(abbreviate(line));
  if (log_lines.empty())
    text += "\n  it wrote no error to stderr";
  else if (!quotes_error || log_lines.size() > 1)
    text += "\n  the end of its log:\n    " + join(log_lines, "\n    ");
  NodeFailure failure(id_, text, kind);
  failure.unread_messages = count_unread_messages();
  if (kind == FailureKind::death)
    failure.fingerprint = std::hash<std::string>()(
        cause + (log_lines.empty() ? "" : identify_crash(log_lines, error)));
  throw failure;
}

void NodeHost::fail_exit(int status, const std::string& unfinished_line) {
  // SIGKILL comes from the kernel, or from eddy after the node has closed its output.
  const bool is_killed = WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL;
  fail(is_killed ? "closed its standard output, or was killed" : describe_exit(status),
       unfinished_line, FailureKind::death);
}

std::string NodeHost::format_input(const Message& message) {
  // Some programs rely on Maelstrom's fields, and even on their order.
  return fmt::format(R"({{"id":{},"src":{},"dest":{},"body":{}}})"
                     "\n",
                     message.id.value_or(0), dump_json(Json(message.src)),
                     dump_json(Json(message.dest)), dump_json(message.body));
}

Message NodeHost::parse_output(const std::string& line) {
  Message message;
  bool has_trailing_text = false;
  try {
    message = parse_output_line(line, has_trailing_text);
  } catch (const std::invalid_argument& error) {
    std::string cause = fmt::format("printed a line that is not a message: {}", error.what());
    if (!line.starts_with('{'))
      cause += "\n  standard output is for messages only: print other text to standard error";
    fail(cause + maelstrom_continues, line, FailureKind::bad_output);
  }
  if (has_trailing_text && note_.empty())
    note_ =
        "printed more than one value on a line; as in "
        "Maelstrom, only the first counts: " +
        abbreviate(line);
  return message;
}

Message parse_output_line(std::string_view line, bool& has_trailing_text) {
  const auto reject = [](const std::string& why) { throw std::invalid_argument(why); };
  has_trailing_text = false;
  if (line.find_first_not_of(" \t\r") == std::string_view::npos) return {};
  Json json;
  try {
    json = parse_json(line, max_message_nesting, &has_trailing_text);
  } catch (const JsonError& error) {
    reject(fmt::format("{} at byte {} of {}", error.what(), error.byte + 1, line.size()));
  }
  if (!json.is_object()) reject("a message is an object, got " + std::string(json.type_name()));
  for (const char* const name : {"src", "dest"}) {
    const Json* const value = find_ptr(json, name);
    if (!value) reject(fmt::format("field '{}' is missing", name));
    if (!value->is_string())
      reject(fmt::format("field '{}' must be a string, got {}", name, short_json(*value)));
  }
  for (const auto& [name, value] : json.items()) {
    if (name == "id" && !is_integer(value))
      reject("field 'id' must be an integer, got " + short_json(value));
    if (name != "src" && name != "dest" && name != "body" && name != "id")
      reject(fmt::format("unknown field '{}' (expected src, dest, body or id)", name));
  }
  return {json["src"], json["dest"],
          json.contains("body") ? std::move(json["body"]) : Json::object()};
}

}  // namespace eddy
