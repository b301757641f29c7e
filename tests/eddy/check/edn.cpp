#include "tests/eddy/check/edn.hpp"

#include <algorithm>
#include <cctype>
#include <utility>

namespace eddy {
namespace {

/// Reads the subset of EDN that Clojure prints.
class EdnReader {
 public:
  explicit EdnReader(std::string_view text) : text_(text) {
    if (!is_utf8(text)) fail("not valid UTF-8");
  }

  bool at_end() {
    skip_blanks();
    return at_ == text_.size();
  }

  Json read() {
    if (at_end()) fail("a value is missing");
    if (levels_ == max_nesting) fail("nested too deeply");
    ++levels_;
    Json value = read_value();
    --levels_;
    return value;
  }

  [[noreturn]] void fail(const std::string& what) const {
    throw HistoryError(fmt::format("{} at byte {}", what, at_ + 1));
  }

 private:
  static bool is_blank(char c) { return std::isspace(static_cast<unsigned char>(c)) || c == ','; }
  static bool ends_word(char c) {
    return is_blank(c) || std::string_view("()[]{}\";").find(c) != std::string_view::npos;
  }

  void skip_blanks() {
    while (at_ < text_.size() && (is_blank(text_[at_]) || text_[at_] == ';')) {
      if (text_[at_] == ';') at_ = std::min(text_.find('\n', at_), text_.size() - 1);
      ++at_;
    }
  }

  Json read_value() {
    const char first = text_[at_];
    if (first == '"') return read_string();
    if (first == '[') return read_items(']');
    if (first == '(') return read_items(')');
    if (first == '{') return read_map();
    if (first != '#') return read_word();
    ++at_;
    if (text_.substr(at_).starts_with('{')) return read_items('}');  // a set
    const bool is_number = take_word().starts_with('#');             // ##NaN, ##Inf or ##-Inf
    return is_number ? Json() : read();                              // or a tag
  }

  /// Skips the closing character if it is next.
  bool ends(char close) {
    if (at_end()) fail(std::string("missing closing ") + close);
    if (text_[at_] != close) return false;
    ++at_;
    return true;
  }

  Json read_items(char close) {
    ++at_;
    Json items = Json::array();
    while (!ends(close)) items.push_back(read());
    return items;
  }

  Json read_map() {
    ++at_;
    Json map = Json::object();
    while (!ends('}')) {
      const Json key = read();
      map[key.is_string() ? key.get<std::string>() : dump_json(key)] = read();
    }
    return map;
  }

  Json read_string() {
    constexpr std::string_view escapes = "ntrbf";
    constexpr std::string_view meanings = "\n\t\r\b\f";
    std::string value;
    for (++at_; at_ < text_.size() && text_[at_] != '"'; ++at_) {
      if (text_[at_] != '\\' || at_ + 1 == text_.size()) {
        value += text_[at_];
        continue;
      }
      const std::size_t escape = escapes.find(text_[++at_]);
      value += escape == std::string_view::npos ? text_[at_] : meanings[escape];
    }
    if (at_ == text_.size()) fail("unterminated string");
    ++at_;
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
  std::size_t levels_ = 0;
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
  try {
    EdnReader reader(edn_history);
    while (!reader.at_end()) add_lines(reader.read(), count, lines);
  } catch (const HistoryError& error) {
    throw HistoryError(fmt::format("after {} ops: {}", count, error.what()));
  }
  return lines;
}

}  // namespace eddy
