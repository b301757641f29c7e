#pragma once

#include <algorithm>
#include <cstddef>
#include <string>
#include <vector>

namespace eddy {

using Strings = std::vector<std::string>;

template <class Range, class Item>
bool contains(const Range& range, const Item& item) {
  return std::find(range.begin(), range.end(), item) != range.end();
}

/// Returns pointers to the elements that satisfy the predicate.
template <class Element, class Predicate>
std::vector<const Element*> where(const std::vector<Element>& list, Predicate predicate) {
  std::vector<const Element*> matches;
  for (const Element& element : list)
    if (predicate(element)) matches.push_back(&element);
  return matches;
}

template <class Element>
std::vector<Element> first_n(std::size_t count, const std::vector<Element>& list) {
  return {list.begin(), list.begin() + std::ptrdiff_t(std::min(count, list.size()))};
}

template <class Element>
std::vector<Element> last_n(std::size_t count, const std::vector<Element>& list) {
  return {list.end() - std::ptrdiff_t(std::min(count, list.size())), list.end()};
}

/// Computes a quantile as Jepsen does. The list must not be empty.
inline double quantile(std::vector<double> numbers, double fraction) {
  std::ranges::sort(numbers);
  const auto index = static_cast<std::size_t>(fraction * static_cast<double>(numbers.size()));
  return numbers[std::min(index, numbers.size() - 1)];
}

}  // namespace eddy
