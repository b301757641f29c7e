#include "tests/eddy/check/text.hpp"

#include <cctype>

#include "glomers/json.hpp"

namespace eddy {
namespace {

/// Decodes one character of valid UTF-8.
unsigned code_point(std::string_view character) {
  unsigned code = static_cast<unsigned char>(character[0]) & (0xffU >> character.size());
  for (const char c : character.substr(1))
    code = code << 6 | (static_cast<unsigned char>(c) & 0x3fU);
  return code;
}

/// True for DEL, C1 controls, line separators and bidirectional controls, as in load.js.
bool controls_display(unsigned code) {
  return (code >= 0x7f && code <= 0x9f) || code == 0x61c || code == 0x200e || code == 0x200f ||
         (code >= 0x2028 && code <= 0x202e) || (code >= 0x2066 && code <= 0x2069);
}

}  // namespace

std::string abbreviate(std::string text) {
  constexpr std::size_t max_bytes = 200;
  constexpr std::string_view dots = "...";
  if (text.size() <= max_bytes) return text;
  std::size_t end = max_bytes - dots.size();
  while (end > 0 && (text[end] & 0xc0) == 0x80) --end;  // do not split a UTF-8 character
  return text.substr(0, end).append(dots);
}

std::string without_numbers(const std::string& text) {
  std::string result;
  bool is_number = false;
  for (const unsigned char c : text) {
    const bool continues = is_number && (std::isxdigit(c) || c == 'x');
    is_number = continues || std::isdigit(c);
    if (!continues) result += is_number ? '#' : static_cast<char>(c);
  }
  return result;
}

std::string escape_controls(std::string_view text) {
  std::string result;
  while (!text.empty()) {
    const unsigned first = static_cast<unsigned char>(text[0]);
    std::string_view character = text.substr(0, first < 0xc0   ? 1
                                                : first < 0xe0 ? 2
                                                : first < 0xf0 ? 3
                                                               : 4);
    if ((first < ' ' && first != '\n' && first != '\t') || (first >= 0x80 && !is_utf8(character))) {
      character = text.substr(0, 1);
      result += fmt::format("\\x{:02x}", first);
    } else if (const unsigned code = code_point(character); controls_display(code)) {
      result += fmt::format("\\u{:04x}", code);  // keeps JSON valid
    } else {
      result += character;
    }
    text.remove_prefix(character.size());
  }
  return result;
}

bool is_utf8(std::string_view text) {
  try {
    glomers::Json(text).dump();
    return true;
  } catch (const glomers::Json::type_error&) {
    return false;
  }
}

Strings split_words(const std::string& text) {
  Strings words;
  char quote = 0;
  bool is_in_word = false;
  for (const char c : text) {
    const bool is_space = !quote && (c == ' ' || c == '\t');
    if (!is_space && !is_in_word) words.emplace_back();
    is_in_word = !is_space;
    if (quote ? c == quote : c == '\'' || c == '"')
      quote = quote ? '\0' : c;
    else if (!is_space)
      words.back() += c;
  }
  if (quote) throw std::invalid_argument("a quote is not closed: " + text);
  return words;
}

std::string shell_quote(const std::string& word) {
  constexpr const char* plain =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-./,:=+@%";
  if (!word.empty() && word.find_first_not_of(plain) == std::string::npos) return word;
  std::string text = "'";
  for (const char c : word) text += c == '\'' ? std::string("'\\''") : std::string(1, c);
  return text + '\'';
}

}  // namespace eddy
