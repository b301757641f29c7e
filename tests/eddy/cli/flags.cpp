#include "tests/eddy/cli/flags.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>
#include <type_traits>

namespace eddy {
namespace {

/// Returns "0-4,9,17", or "none".
std::string ranges_text(const OperationNumbers& numbers) {
  std::string text;
  for (std::size_t i = 0; i < numbers.size(); ++i) {
    const std::size_t first = numbers[i];
    while (i + 1 < numbers.size() && numbers[i + 1] == numbers[i] + 1) ++i;
    text += (text.empty() ? "" : ",") + std::to_string(first);
    if (numbers[i] > first) text += '-' + std::to_string(numbers[i]);
  }
  return text.empty() ? "none" : text;
}

template <class Number>
Number parse_number(const Flag& flag, const std::string& text) {
  std::istringstream in(text);
  Number number{};
  const bool has_wrong_sign = std::is_unsigned_v<Number> && text.starts_with('-');
  const std::string kind = std::is_integral_v<Number> ? "whole number" : "number";
  require_usage(in >> number && in.eof() && !has_wrong_sign,
                fmt::format("'{}' is not a {}", text, kind));
  require_usage(number >= flag.min && number <= flag.max,
                fmt::format("must be from {:g} to {:g}", flag.min, flag.max));
  return number;
}

OperationNumbers parse_ranges(const Flag& flag, const std::string& text) {
  OperationNumbers numbers;
  if (text == "none") return numbers;
  for (const std::string& range : split(text + ',', ',')) {
    const auto dash = range.find('-');
    const auto first = parse_number<std::size_t>(flag, range.substr(0, dash));
    const auto last =
        dash == std::string::npos ? first : parse_number<std::size_t>(flag, range.substr(dash + 1));
    require_usage(first <= last && (numbers.empty() || numbers.back() < first),
                  fmt::format("the numbers in '{}' must be increasing", text));
    for (std::size_t number = first; number <= last; ++number) numbers.push_back(number);
  }
  return numbers;
}

std::string parse_word(const Flag& flag, const std::string& text) {
  const std::string word = flag.convert ? flag.convert(text) : text;
  require_usage(flag.choices.empty() || contains(flag.choices, word),
                fmt::format("'{}' is not one of {}", word, join(flag.choices, ", ")));
  return word;
}

template <class T>
void parse(const Flag& flag, const std::string& text, T& value) {
  if constexpr (std::is_same_v<T, bool>) {
    require_usage(text == "true" || text == "false", "must be true or false");
    value = text != "false";
  } else if constexpr (std::is_same_v<T, std::string>) {
    value = parse_word(flag, text);
  } else if constexpr (std::is_enum_v<T>) {
    value = T(std::ranges::find(flag.choices, parse_word(flag, text)) - flag.choices.begin());
  } else if constexpr (std::is_same_v<T, std::optional<CrashTolerance>>) {
    parse(flag, text, value.emplace());
  } else if constexpr (std::is_same_v<T, Strings>) {
    value.clear();
    for (const std::string& word : split(text, ',')) {
      require_usage(!trim(word).empty(), "an item of the list is empty");
      value.push_back(parse_word(flag, trim(word)));
      require_usage(std::ranges::count(value, value.back()) == 1,
                    fmt::format("'{}' is given twice", value.back()));
    }
  } else if constexpr (std::is_same_v<T, FaultKinds>) {
    Strings names;
    parse(flag, text, names);
    value = faults_named(names);
  } else if constexpr (std::is_same_v<T, std::optional<OperationNumbers>>) {
    value = parse_ranges(flag, text);
  } else if constexpr (std::is_same_v<T, std::optional<double>>) {
    value = text == "total" ? 1 : parse_number<double>(flag, text);
  } else {
    value = parse_number<T>(flag, text);
  }
}

template <class T>
Json json_of(const Flag& flag, const T& value) {
  if constexpr (requires { value.has_value(); })
    return value ? json_of(flag, *value) : Json();
  else if constexpr (std::is_same_v<T, OperationNumbers>)
    return ranges_text(value);
  else if constexpr (std::is_same_v<T, FaultKinds>)
    return fault_names(value);
  else if constexpr (std::is_enum_v<T>)
    return flag.choices.at(static_cast<std::size_t>(value));
  else
    return value;
}

/// Finds the flag for a word such as --rate. Only Maelstrom's -w and -n are short forms.
const Flag& flag_named(const std::string& word, const std::vector<Flag>& flags) {
  const std::string long_form = word == "-w" ? "--workload" : word == "-n" ? "--node" : word;
  for (const Flag& flag : flags)
    if (long_form == "--" + flag.name) return flag;
  throw UsageError("there is no option " + word + "; see --help");
}

}  // namespace

Json Flag::value() const {
  return std::visit([&](const auto* value) { return json_of(*this, *value); }, variable);
}

std::string Flag::text() const {
  const Json json = value();
  if (json.is_null() || json == false) return "";
  if (json.is_string()) return json;
  if (json.is_array()) return join<Strings>(json, ",");
  const std::string text = json.dump();  // the shortest text that round-trips
  return text.ends_with(".0") ? text.substr(0, text.size() - 2) : text;
}

void Flag::set(const std::string& text) const {
  try {
    require_usage(!trim(text).empty(), "must not be empty");
    std::visit([&](auto* value) { parse(*this, text, *value); }, variable);
  } catch (const UsageError& error) {
    throw UsageError(fmt::format("--{}: {}", name, error.what()));
  }
}

std::set<std::string> parse_flags(const Strings& words, const std::vector<Flag>& flags,
                                  Strings& operands) {
  std::set<std::string> given;
  std::set<Flag::Variable> seen_lists;  // two flags may set the same list
  for (std::size_t i = 0; i < words.size(); ++i) {
    const std::string& word = words[i];
    if (word.size() < 2 || word[0] != '-') {
      operands.push_back(word);
      continue;
    }
    const auto equals = word.find('=');
    const Flag& flag = flag_named(word.substr(0, equals), flags);
    std::string text = "true";
    if (equals != std::string::npos) {
      text = word.substr(equals + 1);
    } else if (!flag.is_boolean()) {
      require_usage(i + 1 < words.size(), word + " needs a value");
      text = words[++i];
    }
    given.insert(flag.name);
    const bool appends = flag.value().is_array() && !seen_lists.insert(flag.variable).second;
    flag.set(appends && !text.empty() ? flag.text() + ',' + text : text);
  }
  return given;
}

std::string format_flags(const std::vector<Flag>& flags) {
  constexpr std::size_t width = 100;
  std::string text;
  for (const Flag& flag : flags) {
    if (!flag.heading.empty()) text += '\n' + flag.heading + ":\n";
    text += "  --" + flag.name + (flag.is_boolean() ? "" : ' ' + flag.value_name);
    const std::string value = flag.text();
    if (!value.empty() && value != "0" && !contains(flag.help, "(default: "))
      text += fmt::format(" (default: {})", value);
    std::istringstream words(flag.help);
    std::size_t column = width;
    for (std::string word; words >> word; column += 1 + word.size()) {
      const bool fits = column + 1 + word.size() <= width;
      if (!fits) column = 5;
      text += (fits ? " " : "\n      ") + word;
    }
    text += '\n';
  }
  return text;
}

}  // namespace eddy
