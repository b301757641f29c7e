#pragma once

#include <algorithm>
#include <sstream>
#include <string>
#include <vector>

inline bool contains(const std::string& text, const std::string& part) {
  return text.find(part) != std::string::npos;
}

template <class T>
bool contains(const std::vector<T>& items, const std::type_identity_t<T>& item) {
  return std::find(items.begin(), items.end(), item) != items.end();
}

/// The parts between the separators. A trailing separator adds no empty part.
inline std::vector<std::string> split(const std::string& text, char separator) {
  std::vector<std::string> parts;
  std::istringstream in(text);
  for (std::string part; std::getline(in, part, separator);) parts.push_back(std::move(part));
  return parts;
}

/// The text without the blanks around it, and without the CR of a Windows line end.
inline std::string trimmed(const std::string& text) {
  const auto first = text.find_first_not_of(" \t\r");
  if (first == std::string::npos) return "";
  return text.substr(first, text.find_last_not_of(" \t\r") - first + 1);
}
