#pragma once

// The kinds of options that eddy adds to CLI11, which parses them, validates them and prints their
// help. An option's default function returns the current value of its variable, for value_of().

#include <CLI/CLI.hpp>

#include "tests/eddy/workloads/workload.hpp"

namespace eddy {

/// Returns the value of the option's variable, as a command line spells it, or "" if it is not set.
inline std::string value_of(CLI::Option* option) {
  return option->capture_default_str()->get_default_str();
}

inline bool is_given(const CLI::App& app, const std::string& name) {
  const CLI::Option* const option = app.get_option_no_throw(name);
  return option && option->count() > 0;
}

/// Accepts only decimal numbers. CLI11 by itself takes 010 for 8, and accepts `true` and `nan`.
template <class Number>
CLI::Validator decimal() {
  const auto normalize = [](std::string& text) -> std::string {
    std::istringstream in(text);
    Number number{};
    if (!(in >> number) || !in.eof() || text.starts_with('-'))
      return fmt::format("'{}' is not a non-negative {}", text,
                         std::is_integral_v<Number> ? "integer" : "number");
    text = fmt::to_string(number);
    return "";
  };
  return {normalize, ""};
}

inline void add_switch(CLI::App& app, const std::string& name, bool& value,
                       const std::string& help) {
  app.add_flag(name, value, help)->default_function([&] { return value ? "true" : "false"; });
}

inline CLI::Option* add_text(CLI::App& app, const std::string& name, const char* value_name,
                             std::string& value, const std::string& help) {
  return app.add_option(name, value, help)->type_name(value_name)->capture_default_str();
}

template <class Number>
void add_number(CLI::App& app, const std::string& name, const char* value_name, Number& value,
                const std::string& help, std::type_identity_t<Number> min = 0,
                std::type_identity_t<Number> max = 1'000'000'000) {
  CLI::Option* const option = app.add_option(name, value, help)->type_name(value_name);
  option->transform(decimal<Number>())->check(CLI::Range(min, max).description(""));
  option->default_function([&] { return fmt::to_string(value); });  // with all its digits
  if (value != 0) option->capture_default_str();
}

/// Makes the option a list with commas. If it is repeated, its lists are concatenated.
inline CLI::Option* as_list(CLI::Option* option, const std::string& item_name) {
  option->type_name(item_name + ",...")->delimiter(',')->allow_extra_args(false)->take_all();
  return option->transform(trim);
}

inline CLI::Option* add_list(CLI::App& app, const std::string& name, const char* item_name,
                             Strings& items, const std::string& help) {
  CLI::Option* const option = as_list(app.add_option(name, items, help), item_name);
  return option->default_function([&] { return join(items, ","); })->capture_default_str();
}

/// `names` are those of the enum's values, in order. `value` may be a std::optional.
template <class Enum, class Variable>
void add_enum(CLI::App& app, const std::string& name, const Strings& names, Variable& value,
              const std::string& help) {
  const auto set = [&value, names](const std::string& text) {
    value = Enum(std::ranges::find(names, text) - names.begin());
  };
  const auto get = [&value, names] {
    const std::optional<Enum> current = value;
    return current ? names.at(static_cast<std::size_t>(*current)) : "";
  };
  CLI::Option* const option = app.add_option_function<std::string>(name, set, help);
  option->type_name("NAME")
      ->check(CLI::IsMember(names))
      ->default_function(get)
      ->capture_default_str();
}

}  // namespace eddy
