#include "tests/eddy/check/values.hpp"

#include <utility>

#include "tests/eddy/check/json.hpp"

namespace eddy {
namespace {

/// Compares two integers of any length.
int compare_integers(const Json& a, const Json& b) {
  std::string x = json_text(a);
  std::string y = json_text(b);
  if (x.starts_with('-') != y.starts_with('-')) return x.starts_with('-') ? -1 : 1;
  if (x.starts_with('-')) std::swap(x, y);
  if (x.size() != y.size()) return x.size() < y.size() ? -1 : 1;
  return x.compare(y);
}

int compare_lists(const Json& a, const Json& b) {
  if (a.size() != b.size()) return a.size() < b.size() ? -1 : 1;
  for (std::size_t i = 0; i < a.size(); ++i)
    if (const int order = compare_values(a[i], b[i]); order != 0) return order;
  return 0;
}

}  // namespace

std::string key_name(const Json& key) {
  return is_text(key) ? key.get<std::string>() : json_text(key);
}

std::string type_mismatch(const Json& value) {
  if (!is_text(value)) return "";
  const auto parsed = try_parse(value.get<std::string>());
  return parsed && parsed->is_number() ? " (text, not a number)" : "";
}

int compare_values(const Json& a, const Json& b) {
  if (a.is_null() || b.is_null()) return (a.is_null() ? 0 : 1) - (b.is_null() ? 0 : 1);
  if (a.is_array() && b.is_array()) return compare_lists(a, b);
  if (is_integer(a) && is_integer(b) && (is_long_integer(a) || is_long_integer(b)))
    return compare_integers(a, b);
  const bool same_type = (a.is_number() && b.is_number()) || (is_text(a) && is_text(b)) ||
                         (a.is_boolean() && b.is_boolean());
  if (!same_type)
    throw CheckerError("not-comparable", Sentence("{} and {} have no order", quote(a), quote(b)));
  return a < b ? -1 : (b < a ? 1 : 0);
}

std::size_t Interner::number(const Json& value) {
  const std::size_t next = values_.size();
  const std::size_t number =
      is_int64(value) ? integers_.try_emplace(value.get<std::int64_t>(), next).first->second
                      : others_.try_emplace(canonical_text(value), next).first->second;
  if (number == next) values_.push_back(value);
  return number;
}

}  // namespace eddy
