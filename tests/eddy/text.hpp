#pragma once

// Builds, splits and shortens text.

#include "tests/eddy/basics.hpp"

namespace eddy {

/// Concatenates the parts as a stream would print them.
template <class... Parts>
std::string text(const Parts&... parts) {
  std::ostringstream out;
  const auto print = [&out]<class Part>(const Part& part) {
    if constexpr (std::is_same_v<Part, Json>)
      out << to_text(part);
    else
      out << part;
  };
  (print(parts), ...);
  return out.str();
}

inline bool is_digit(char c) {
  return c >= '0' && c <= '9';
}

inline bool has_any(std::string_view line, std::initializer_list<const char*> words) {
  return std::ranges::any_of(words, [&](const char* word) { return line.find(word) != line.npos; });
}

/// Splits the line at any of the separators, and drops empty parts.
inline Strings split(const std::string& line, const char* separators) {
  Strings parts;
  for (std::size_t begin = line.find_first_not_of(separators); begin != line.npos;) {
    const std::size_t end = line.find_first_of(separators, begin);
    parts.push_back(line.substr(begin, end - begin));
    begin = line.find_first_not_of(separators, end);
  }
  return parts;
}

inline std::string join(const Strings& parts, const std::string& separator) {
  std::string line;
  for (const std::string& part : parts) line += (&part == parts.data() ? "" : separator) + part;
  return line;
}

/// Defines an enum whose values have names for the user, with hyphens instead of underscores.
#define NAMED_ENUM(Enum, ...)                                   \
  enum class Enum { __VA_ARGS__ };                              \
  inline Strings names_of(Enum) {                               \
    return split(join(split(#__VA_ARGS__, "_"), "-"), ", ");    \
  }                                                             \
  inline std::string name_of(Enum value) {                      \
    return names_of(value).at(static_cast<std::size_t>(value)); \
  }

/// Moves an index back to the first byte of its UTF-8 character.
inline std::size_t start_of_character(const std::string& line, std::size_t index) {
  while (index > 0 && (line[index] & 0xc0) == 0x80) --index;
  return index;
}

/// Shortens a text to about `max_size` bytes by cutting out its middle.
inline std::string abbreviate(const std::string& line, std::size_t max_size = 100) {
  if (line.size() <= max_size) return line;
  return line.substr(0, start_of_character(line, max_size * 2 / 3)) + " ... " +
         line.substr(start_of_character(line, line.size() - max_size / 3));
}

/// Returns a phrase such as "1 test" or "2 tests".
inline std::string count_of(std::size_t count, const std::string& noun) {
  return text(count, ' ', noun, count == 1 ? "" : "s");
}

inline std::string fixed(double number, int digits) {
  return text(std::fixed, std::setprecision(digits), number);
}

}  // namespace eddy
