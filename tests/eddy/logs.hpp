#pragma once

// Picks the lines of a node's stderr log that may explain a failure. The last few lines rarely
// help, because many nodes log every message, and stack traces are mostly library code.

#include <cctype>

#include "tests/eddy/text.hpp"

namespace eddy {

class NodeLog {
 public:
  /// Stack frames are shown relative to the directory, which must end with a slash.
  explicit NodeLog(std::istream&& log, std::string directory = "")
      : directory_(std::move(directory)) {
    for (std::string line; std::getline(log, line);) add(line);
    for (std::size_t i = 0; i < lines_.size(); ++i)
      if (begins_stack_trace(lines_[i]) || is_frame(lines_[i])) traces_.push_back(take_trace(i));
  }

  // Each of these excerpts is empty if the log has no such lines. A line "..." marks a gap.

  /// Recognizes the stack traces of Python, Go, Rust, Node.js, Ruby, the JVM and the sanitizers.
  Strings first_stack_trace() const { return traces_.empty() ? Strings() : quote(traces_[0]); }

  Strings last_errors() const { return quote(find_errors()); }

  /// Returns the log's tail, last errors, and last and first stack traces (often the root cause).
  Strings ending() const {
    LineNumbers numbers = find_errors();
    if (!traces_.empty())
      for (LineNumbers trace : {traces_.front(), traces_.back()}) numbers.merge(trace);
    const std::size_t tail = std::min<std::size_t>(traces_.empty() ? 6 : 2, lines_.size());
    for (std::size_t i = std::max(lines_.size() - tail, after_traces_); i < lines_.size(); ++i)
      numbers.insert(i);
    return quote(numbers);
  }

 private:
  using LineNumbers = std::set<std::size_t>;

  /// Keeps only the letters, in lower case, so that timestamps and counters make no difference.
  static std::string letters_of(const std::string& line) {
    std::string letters;
    for (const unsigned char c : line)
      if (std::isalpha(c)) letters += static_cast<char>(std::tolower(c));
    return letters;
  }

  static bool is_indented(const std::string& line) { return line[0] == ' ' || line[0] == '\t'; }

  static bool looks_like_error(const std::string& line) {
    return has_any(letters_of(line), {"error", "exception", "panic", "fatal", "warning", "assert",
                                      "unhandled", "terminate"});
  }

  static bool begins_stack_trace(const std::string& line) {
    return has_any(line, {"Traceback (most", "panic: ", "fatal error: ", "panicked at", "DATA RACE",
                          "Sanitizer: ", ": runtime error: "}) &&
           !line.starts_with("SUMMARY");
  }

  static bool is_frame(const std::string& line) {
    return is_indented(line) &&
           has_any(line, {"  File \"", ".go:", "  at ", "\tat ", "\tfrom ", "  #"});
  }

  static bool is_library_frame(const std::string& line) {
    return is_frame(line) && has_any(line, {"/lib/python",   "<frozen ",
                                            "/pkg/mod/",     "/vendor/",
                                            "/src/runtime/", "/src/internal/runtime/",
                                            "/src/sync/",    "/internal/sync/",
                                            "/src/reflect/", "/src/encoding/",
                                            "/rustc/",       "/.cargo/",
                                            "(node:",        "at node:",
                                            "node_modules",  "at java.",
                                            "/gems/",        "/include/c++/",
                                            "sanitizer",     ".so.",
                                            ".so+",          "sysdeps/"});
  }

  /// Whether the line merely records a message, unlike "No handler for {...}".
  bool is_routine(const std::string& line) {
    if (!line.ends_with('{') && !has_any(line, {"msg_id", "in_reply_to", "\"type\"", "'type'"}))
      return false;
    const std::string prefix = letters_of(line.substr(0, line.find('{')));
    if (looks_like_error(prefix) || has_any(prefix, {"fail"})) return false;
    const bool is_label = prefix.size() < 30 && has_any(prefix, {"receiv", "recv", "sent"});
    return is_label || !prefixes_.insert(prefix).second;
  }

  void add(const std::string& line) {
    if (line.find_first_not_of(" \t\r^~{}") == line.npos) return;
    if (is_in_message_ && is_indented(line)) return;
    const bool is_skipped = !is_indented(line) && is_routine(line);
    is_in_message_ = is_skipped && line.ends_with('{');
    if (is_skipped) return;
    // Go and Rust print a function's name on its own line, above the location.
    if (is_frame(line) && has_any(line, {".go:", ".rs:"}) && !lines_.empty()) lines_.pop_back();
    lines_.push_back(abbreviate(line, 300));
  }

  /// Returns the stack trace that begins at line `last`, and advances `last` to its end.
  LineNumbers take_trace(std::size_t& last) {
    // A trace without a heading, as in Node.js, has its error on the line before the first frame.
    const std::size_t first = is_frame(lines_[last]) && last > 0 ? last - 1 : last;
    for (std::size_t i = last + 1; i < lines_.size() && i <= last + 3; ++i) {
      if (begins_stack_trace(lines_[i])) break;
      if (is_frame(lines_[i]) || (i == last + 1 && is_indented(lines_[i]))) last = i;
    }
    after_traces_ = last + 1;
    std::vector<std::size_t> trace;
    bool is_in_library = false;  // a frame includes the source lines that Python prints
    for (std::size_t i = first; i <= last; ++i) {
      if (is_frame(lines_[i]) || !is_indented(lines_[i]))
        is_in_library = is_library_frame(lines_[i]);
      if (!is_in_library) trace.push_back(i);
    }
    if (last + 1 < lines_.size()) trace.push_back(last + 1);  // the error, in Python and Rust
    // The innermost frames come last in Python, but first elsewhere.
    if (trace.size() > 10) trace.erase(trace.begin() + 5, trace.end() - 5);
    return {trace.begin(), trace.end()};
  }

  LineNumbers find_errors() const {
    LineNumbers errors;
    std::set<std::string> distinct;
    for (std::size_t i = lines_.size(); i-- > after_traces_ && errors.size() < 3;)
      if (looks_like_error(lines_[i]) && distinct.insert(letters_of(lines_[i])).second)
        errors.insert(i);
    return errors;
  }

  Strings quote(const LineNumbers& numbers) const {
    Strings excerpt;
    for (const std::size_t i : numbers) {
      if (!excerpt.empty() && !numbers.contains(i - 1)) excerpt.push_back("...");
      std::string& line = excerpt.emplace_back(lines_[i]);
      const std::size_t path = is_frame(line) ? line.find(directory_) : line.npos;
      if (path != line.npos && path == line.find('/')) line.erase(path, directory_.size());
    }
    return excerpt;
  }

  const std::string directory_;
  Strings lines_;                   ///< the log without blank or routine lines
  std::set<std::string> prefixes_;  ///< the texts seen so far in front of a logged message
  bool is_in_message_ = false;      ///< whether a routine message continues on the next line
  std::vector<LineNumbers> traces_;
  std::size_t after_traces_ = 0;
};

}  // namespace eddy
