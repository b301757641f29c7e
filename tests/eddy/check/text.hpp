#pragma once

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <sstream>
#include <string>
#include <string_view>
#include <vector>

#include "glomers/random.hpp"
#include "glomers/time.hpp"

// The basic types, and helpers for strings and vectors, which all parts of eddy use.

namespace eddy {

using glomers::Random;
using glomers::Time;
using std::chrono_literals::operator""s;
using std::chrono_literals::operator""ms;
using std::chrono_literals::operator""us;
using Strings = std::vector<std::string>;

inline bool contains(const std::string& text, const std::string& part) {
  return text.find(part) != std::string::npos;
}

template <class T>
bool contains(const std::vector<T>& items, const std::type_identity_t<T>& item) {
  return std::find(items.begin(), items.end(), item) != items.end();
}

/// Splits the text at each separator. A trailing separator adds no empty part.
inline std::vector<std::string> split(const std::string& text, char separator) {
  std::vector<std::string> parts;
  std::istringstream in(text);
  for (std::string part; std::getline(in, part, separator);) parts.push_back(std::move(part));
  return parts;
}

/// Removes leading and trailing spaces, tabs and carriage returns.
inline std::string trim(const std::string& text) {
  const auto first = text.find_first_not_of(" \t\r");
  if (first == std::string::npos) return "";
  return text.substr(first, text.find_last_not_of(" \t\r") - first + 1);
}

/// Shortens the text to at most 200 bytes, ending with "..." if it was longer.
std::string abbreviate(std::string text);

template <class Range>
std::string join(const Range& items, std::string_view separator) {
  return fmt::format("{}", fmt::join(items, separator));
}

/// Replaces each number, decimal or hexadecimal, with "#", so that texts can be compared.
std::string without_numbers(const std::string& text);

bool is_utf8(std::string_view text);

/// Escapes control characters as "\x1b" or "\u202e" (except newlines and tabs) and invalid UTF-8 as
/// "\xff". This keeps a node's output from controlling the terminal.
std::string escape_controls(std::string_view text);

/// Splits the text at spaces, except between single or double quotes. Nothing else is special.
/// Throws std::invalid_argument if a quote is not closed.
Strings split_words(const std::string& text);

/// Quotes the text as one word of a shell command.
std::string shell_quote(const std::string& word);

}  // namespace eddy
