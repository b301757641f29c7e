#pragma once

// Picks the lines of a node's stderr log that may explain a failure, in any language. We drop
// logged messages, and then show the first and last mention of an error, and the end of the log.
// Each mention comes with the indented lines around it, because that is how a stack trace looks.
// A line "..." stands wherever an excerpt leaves out any text.

#include <algorithm>
#include <cctype>
#include <cstddef>
#include <istream>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "tests/eddy/lists.hpp"
#include "tests/eddy/text.hpp"

namespace eddy {

class NodeLog {
 public:
  /// Of the lines that differ only in numbers and in the message that they quote, keeps the last.
  /// Frames are shown relative to the directory, which must end with a slash.
  explicit NodeLog(std::istream&& log, const std::string& directory = "") {
    std::map<std::size_t, std::string> kept;  // by line number
    std::map<std::string, std::size_t> last_by_label;
    bool is_in_message = false;  // JavaScript prints an object on several lines
    for (std::string line; std::getline(log, line);) {
      if (line.empty()) continue;
      ++line_count_;
      if (is_in_message && (is_frame(line) || line == "}")) continue;
      const bool is_message = contains(line, '{') && !is_frame(line) && !mentions_error(line);
      is_in_message = is_message && line.ends_with('{');
      if (is_message) {
        const auto [last, is_new] = last_by_label.try_emplace(label_of(line), line_count_);
        if (!is_new) kept.erase(std::exchange(last->second, line_count_));
      }
      if (const auto path = line.find(directory);
          is_frame(line) && path == line.find('/') && path != line.npos)
        line.erase(path, directory.size());
      kept[line_count_] = abbreviate(line, 300);
    }
    for (const auto& [number, line] : kept) lines_.push_back({number, line});
    for (std::size_t i = 0; i < lines_.size(); ++i) {
      if (!mentions_error(lines_[i].text)) continue;
      errors_.push_back(i);
      if (!first_severe_ && is_severe(i)) first_severe_ = i;
    }
  }

  bool has_errors() const { return !errors_.empty(); }
  std::string last_line() const { return lines_.empty() ? "" : lines_.back().text; }

  /// Returns the first error that a correct node is unlikely to log, or nothing.
  Strings severe_error() const { return first_severe_ ? quote(around(*first_severe_)) : Strings(); }

  /// A severe error counts as the first, even after harmless errors.
  Strings excerpt() const {
    Indices indices;
    if (has_errors())
      for (const std::size_t i : {first_severe_.value_or(errors_.front()), errors_.back()})
        indices.merge(around(i));
    for (std::size_t i = lines_.size() - std::min(lines_.size(), end_lines); i < lines_.size(); ++i)
      indices.insert(i);
    return quote(indices);
  }

 private:
  struct Line {
    std::size_t number;  ///< in the whole log, from 1, not counting empty lines
    std::string text;
  };

  using Indices = std::set<std::size_t>;  ///< into `lines_`

  static constexpr std::size_t end_lines = 5;
  static constexpr std::size_t max_gap_lines = 5;
  static constexpr std::size_t max_trace_lines = 40;

  /// Returns the letters in front of any quoted message, in lower case.
  static std::string label_of(const std::string& line) {
    std::string letters;
    for (const unsigned char c : line.substr(0, line.find('{')))
      if (std::isalpha(c)) letters += static_cast<char>(std::tolower(c));
    return letters;
  }

  /// Whether the line is indented, and not merely to align a timestamp.
  static bool is_frame(const std::string& line) {
    const std::size_t first = line.find_first_not_of(" \t");
    return first > 0 && first != line.npos && !is_digit(line[first]);
  }

  static bool mentions_error(const std::string& line) {
    return !is_frame(line) && has_any(label_of(line), {"error", "exception", "traceback", "panic",
                                                       "fatal", "assert", "terminate", "warning"});
  }

  bool precedes_frame(std::size_t i) const {
    return i + 1 < lines_.size() && is_frame(lines_[i + 1].text);
  }

  /// Whether the error has a stack trace, is fatal, or was logged by our library. The library also
  /// logs the timeouts and injected errors of RPCs, but those happen to correct nodes too.
  bool is_severe(std::size_t i) const {
    const bool is_ours = has_any(lines_[i].text, {" ms n"}) &&
                         has_any(lines_[i].text, {": error while handling ", ": error: "}) &&
                         !has_any(lines_[i].text, {": no reply from ", ": injected"});
    return precedes_frame(i) || has_any(label_of(lines_[i].text), {"panic", "fatal"}) || is_ours;
  }

  /// Extends the error in both directions, to one line past the last frame of a stack trace. Some
  /// languages put a few other lines between the frames, and some end the trace with the error.
  Indices around(std::size_t error) const {
    Indices indices = {error};
    for (const std::size_t step : {std::size_t(1), std::size_t(-1)}) {
      Indices gap;
      for (std::size_t i = error + step; i < lines_.size(); i += step) {
        if (gap.size() > max_gap_lines || indices.size() >= max_trace_lines) break;
        if (label_of(lines_[i].text) == label_of(lines_[error].text))
          break;  // the same error again
        gap.insert(i);
        if (i == error + 1 || is_frame(lines_[i].text) || is_frame(lines_[i - step].text))
          indices.merge(gap);
        if (mentions_error(lines_[i].text) && !precedes_frame(i)) break;
      }
    }
    return indices;
  }

  Strings quote(const Indices& indices) const {
    Strings excerpt;
    std::size_t last_number = 0;
    for (const std::size_t i : indices) {
      if (lines_[i].number > last_number + 1) excerpt.push_back("...");
      excerpt.push_back(lines_[i].text);
      last_number = lines_[i].number;
    }
    if (last_number < line_count_) excerpt.push_back("...");
    return excerpt;
  }

  std::size_t line_count_ = 0;
  std::vector<Line> lines_;
  std::vector<std::size_t> errors_;
  std::optional<std::size_t> first_severe_;
};

}  // namespace eddy
