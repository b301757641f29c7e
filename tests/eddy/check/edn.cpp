// Reads the files that Maelstrom writes in EDN, Clojure's data format.

#include <algorithm>
#include <cctype>
#include <utility>

#include "tests/eddy/check/history.hpp"

namespace eddy {
namespace {

/// Reads the subset of EDN that Clojure prints.
class EdnReader {
 public:
  explicit EdnReader(std::string_view text) : text_(text) {
    if (!is_utf8(text)) fail("not valid UTF-8");
  }

  /// Skips blanks and comments, and returns whether nothing follows them.
  bool at_end() {
    while (at_ < text_.size() && (is_blank(text_[at_]) || text_[at_] == ';')) {
      if (text_[at_] == ';') at_ = std::min(text_.find('\n', at_), text_.size() - 1);
      ++at_;
    }
    return at_ == text_.size();
  }

  /// Reads a value that is nested in `depth` others.
  Json read(std::size_t depth = 0) {
    if (at_end()) fail("a value is missing");
    if (depth == max_nesting) fail("nested too deeply");
    if (skip("\"")) return read_string();
    if (skip("[")) return read_items("]", depth + 1);
    if (skip("(")) return read_items(")", depth + 1);
    if (skip("#{")) return read_items("}", depth + 1);
    if (skip("{")) return read_map(depth + 1);
    if (!skip("#")) return read_word();
    const bool is_number = take_word().starts_with('#');  // ##NaN, ##Inf or ##-Inf
    return is_number ? Json() : read(depth + 1);          // or a tag
  }

  [[noreturn]] void fail(const std::string& what) const {
    throw HistoryError(fmt::format("{} at byte {}", what, at_ + 1));
  }

 private:
  static bool is_blank(char c) { return std::isspace(static_cast<unsigned char>(c)) || c == ','; }
  static bool ends_word(char c) {
    return is_blank(c) || std::string_view("()[]{}\";").find(c) != std::string_view::npos;
  }

  /// Skips the token if it is next, and returns whether it was.
  bool skip(std::string_view token) {
    if (!text_.substr(at_).starts_with(token)) return false;
    at_ += token.size();
    return true;
  }

  bool skip_closing(const char* bracket) {
    if (at_end()) fail(std::string("missing closing ") + bracket);
    return skip(bracket);
  }

  Json read_items(const char* bracket, std::size_t depth) {
    Json items = Json::array();
    while (!skip_closing(bracket)) items.push_back(read(depth));
    return items;
  }

  Json read_map(std::size_t depth) {
    Json map = Json::object();
    while (!skip_closing("}")) {
      const std::string key = key_name(read(depth));
      map[key] = read(depth);
    }
    return map;
  }

  Json read_string() {
    constexpr std::string_view escapes = "ntrbf";
    constexpr std::string_view meanings = "\n\t\r\b\f";
    std::string value;
    for (; at_ < text_.size() && text_[at_] != '"'; ++at_) {
      if (text_[at_] != '\\' || at_ + 1 == text_.size()) {
        value += text_[at_];
        continue;
      }
      const std::size_t escape = escapes.find(text_[++at_]);
      value += escape == std::string_view::npos ? text_[at_] : meanings[escape];
    }
    if (!skip("\"")) fail("unterminated string");
    return value;
  }

  std::string_view take_word() {
    const std::size_t start = at_;
    while (at_ < text_.size() && !ends_word(text_[at_])) ++at_;
    return text_.substr(start, at_ - start);
  }

  Json read_word() {
    std::string_view word = take_word();
    if (word.empty()) fail(std::string("unexpected ") + text_[at_]);
    if (word == "nil") return nullptr;
    if (word == "true" || word == "false") return word == "true";
    const bool is_negative = word.starts_with('-');
    if (word.find_first_of("0123456789") == (is_negative ? 1 : 0)) {
      const bool has_suffix = word.ends_with('N') || word.ends_with('M');
      if (const auto number = try_parse(word.substr(0, word.size() - has_suffix))) return *number;
    }
    if (word.starts_with(':')) word.remove_prefix(1);
    if (word.ends_with('?')) word.remove_suffix(1);
    return word;
  }

  std::string_view text_;
  std::size_t at_ = 0;
};

/// Appends an op, or a list of ops, as lines.
void add_lines(Json value, std::size_t& count, std::string& lines) {
  if (value.is_array()) {
    for (Json& op : value) add_lines(std::move(op), count, lines);
    return;
  }
  if (!value.is_object()) throw HistoryError("an op must be a map, not " + short_json(value));
  value.emplace("index", count++);
  lines += dump_json(value) + '\n';
}

}  // namespace

Json read_edn(std::string_view text) {
  EdnReader reader(text);
  Json value = reader.read();
  if (!reader.at_end()) reader.fail("unexpected text after the value");
  return value;
}

bool is_edn_history(std::string_view text) {
  const auto first = text.find_first_not_of(" \t\r\n,([{");
  return first != std::string_view::npos &&
         std::string_view(":#;").find(text[first]) != std::string_view::npos;
}

std::string edn_to_jsonl(std::string_view edn_history) {
  std::string lines;
  std::size_t count = 0;
  EdnReader reader(edn_history);
  while (!reader.at_end()) add_lines(reader.read(), count, lines);
  return lines;
}

}  // namespace eddy
