#include "tests/eddy/check/json.hpp"

#include <algorithm>
#include <utility>

namespace eddy {
namespace {

std::string without_marks(std::string text) {
  for (std::size_t at = 0; (at = text.find(long_integer_mark, at)) != std::string::npos;)
    text.replace(at, long_integer_mark.size(), "\uFFFD");
  return text;
}

/// Builds a value as Json::parse() does, but with integers of any length.
class ExactParser : public nlohmann::json_sax<Json> {
 public:
  ExactParser(std::size_t max_depth, bool* has_trailing_text)
      : max_depth_(max_depth), has_trailing_text_(has_trailing_text) {}

  Json take_value() { return std::move(value_); }

  bool null() override { return add(nullptr); }
  bool boolean(bool value) override { return add(value); }
  bool number_integer(std::int64_t value) override { return add(value); }
  bool number_unsigned(std::uint64_t value) override { return add(value); }
  bool number_float(double value, const std::string& text) override {
    const bool is_integer = text.find_first_of(".eE") == std::string::npos;
    return is_integer ? add(std::string(long_integer_mark) + text) : add(value);
  }
  bool string(std::string& value) override { return add(without_marks(std::move(value))); }
  bool binary(Json::binary_t& value) override { return add(std::move(value)); }

  bool start_object(std::size_t) override { return open(Json::object()); }
  bool key(std::string& name) override {
    key_ = without_marks(std::move(name));
    return true;
  }
  bool end_object() override { return close(); }
  bool start_array(std::size_t) override { return open(Json::array()); }
  bool end_array() override { return close(); }

  bool parse_error(std::size_t bytes_read, const std::string&,
                   const Json::exception& error) override {
    if (has_trailing_text_ && open_.empty() && value_.is_object()) {
      *has_trailing_text_ = true;
      return false;
    }
    const bool is_syntax = dynamic_cast<const Json::parse_error*>(&error) != nullptr;
    throw JsonError(is_syntax ? "not valid JSON" : "number out of range",
                    bytes_read > 0 ? bytes_read - 1 : 0);
  }

 private:
  bool add(Json value) {
    place() = std::move(value);
    return true;
  }

  bool open(Json empty) {
    if (open_.size() == max_depth_)
      throw JsonError(fmt::format("nested deeper than {} levels", max_depth_), 0);
    open_.push_back(&place());
    *open_.back() = std::move(empty);
    return true;
  }

  bool close() {
    open_.pop_back();
    return true;
  }

  /// Returns the slot for the next value.
  Json& place() {
    if (open_.empty()) return value_;
    Json& parent = *open_.back();
    return parent.is_array() ? parent.emplace_back() : parent[key_];
  }

  std::size_t max_depth_;
  bool* has_trailing_text_;
  Json value_;
  std::vector<Json*> open_;  ///< the arrays and objects that have not ended yet
  std::string key_;
};

/// Turns the marked strings in the output of dump() back into numbers.
std::string with_long_integers(std::string text) {
  const std::string quoted_mark = '"' + std::string(long_integer_mark);
  for (std::size_t at = 0; (at = text.find(quoted_mark, at)) != std::string::npos;) {
    text.erase(at, quoted_mark.size());
    text.erase(text.find('"', at), 1);
  }
  return text;
}

/// Replaces -0.0 by 0.0, also within lists and objects.
Json without_minus_zero(Json value) {
  if (value.is_number_float() && value == 0.0) return 0.0;
  if (value.is_structured())
    for (Json& part : value) part = without_minus_zero(std::move(part));
  return value;
}

}  // namespace

bool is_long_integer(const Json& json) {
  return json.is_string() && json.get_ref<const std::string&>().starts_with(long_integer_mark);
}

Json parse_json(std::string_view text, std::size_t max_depth, bool* has_trailing_text) {
  ExactParser parser(max_depth, has_trailing_text);
  Json::sax_parse(text, &parser);
  return parser.take_value();
}

std::optional<Json> try_parse(std::string_view text) {
  try {
    return parse_json(text);
  } catch (const JsonError&) {
    return std::nullopt;
  }
}

std::string dump_json(const Json& json, int indent) {
  return with_long_integers(json.dump(indent, ' ', false, Json::error_handler_t::replace));
}

std::string dump_json(const Message& message) {
  return with_long_integers(to_line(message));
}

std::string canonical_text(const Json& value) {
  std::string text = dump_json(value);
  return text.find("-0.0") == std::string::npos ? text : dump_json(without_minus_zero(value));
}

std::size_t serialized_size(const Json& json) {
  const auto string_size = [](const std::string& text) {
    const auto is_plain = [](char c) { return c >= ' ' && c <= '~' && c != '"' && c != '\\'; };
    return std::ranges::all_of(text, is_plain) ? text.size() + 2 : dump_json(Json(text)).size();
  };
  if (json.is_string()) return string_size(json.get_ref<const std::string&>());
  if (is_int64(json)) return fmt::format_int(json.get<std::int64_t>()).size();
  if (json.is_null()) return 4;
  if (json.is_boolean()) return json.get<bool>() ? 4 : 5;
  if (!json.is_structured()) return dump_json(json).size();
  std::size_t size = 1 + std::max<std::size_t>(json.size(), 1);  // brackets and commas
  if (json.is_array())
    for (const Json& item : json.get_ref<const Json::array_t&>()) size += serialized_size(item);
  else
    for (const auto& [key, value] : json.get_ref<const Json::object_t&>())
      size += string_size(key) + 1 + serialized_size(value);
  return size;
}

bool same_value(const Json& a, const Json& b) {
  return canonical_text(a) == canonical_text(b);
}

std::string short_json(const Json& value) {
  return abbreviate(dump_json(value));
}

std::string key_name(const Json& key) {
  return is_json_string(key) ? key.get<std::string>() : dump_json(key);
}

std::size_t Interner::intern(const Json& value) {
  const std::size_t next = values_.size();
  const std::size_t number =
      is_int64(value) ? integers_.try_emplace(value.get<std::int64_t>(), next).first->second
                      : others_.try_emplace(canonical_text(value), next).first->second;
  if (number == next) values_.push_back(value);
  return number;
}

}  // namespace eddy
