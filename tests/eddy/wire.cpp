#include "tests/eddy/wire.hpp"

#include <charconv>

namespace eddy {
namespace {

constexpr std::string_view box_prefix = "\x7fnumber:";

/// Json copies and prints its values recursively.
constexpr int max_depth = 1000;

/// Returns the length of the string, number or single character with which the text begins.
std::size_t token_size(std::string_view text) {
  if (text[0] == '-' || (text[0] >= '0' && text[0] <= '9'))
    return std::min(text.find_first_not_of("0123456789+-.eE"), text.size());
  if (text[0] != '"') return 1;
  std::size_t end = 1;
  while (end < text.size() && text[end] != '"') end += text[end] == '\\' ? 2 : 1;
  return std::min(end + 1, text.size());
}

bool needs_box(std::string_view token) {
  if (token.size() < 2 || token[0] == '"') return false;
  std::int64_t integer = 0;
  const auto [end, error] = std::from_chars(token.data(), token.data() + token.size(), integer);
  return (error != std::errc() || end != token.data() + token.size()) && Json::accept(token);
}

/// Equal fractions, such as 0.5 and 5e-1, get the same box.
std::string boxed(std::string_view number) {
  std::string digits(number);
  if (number.find_first_of(".eE") != number.npos) {
    const double fraction = Json::parse(number);
    digits = Json(fraction == 0 ? 0.0 : fraction).dump();
  }
  return '"' + std::string(box_prefix) + digits + '"';
}

}  // namespace

Json from_text(std::string_view text) {
  std::string first_value;
  for (int depth = 0; !text.empty();) {
    const std::string_view token = text.substr(0, token_size(text));
    text.remove_prefix(token.size());
    if (needs_box(token))
      first_value += boxed(token);
    else
      first_value += token;
    if ((token == "{" || token == "[") && ++depth > max_depth)
      throw std::invalid_argument("a value that is nested too deeply");
    if ((token == "}" || token == "]") && --depth == 0) break;
  }
  Json json = Json::parse(first_value, nullptr, /*allow_exceptions=*/false);
  if (json.is_discarded()) throw std::invalid_argument("a line that is not JSON");
  return json;
}

std::string to_text(const Json& json) {
  const std::string with_boxes = glomers::to_text(json);
  std::string text;
  std::size_t copied = 0;
  for (std::size_t box; (box = with_boxes.find(box_prefix, copied)) != with_boxes.npos;) {
    const std::size_t digits = box + box_prefix.size();
    const std::size_t quote = with_boxes.find('"', digits);
    text.append(with_boxes, copied, box - 1 - copied).append(with_boxes, digits, quote - digits);
    copied = quote + 1;
  }
  return text.append(with_boxes, copied);
}

bool is_boxed_number(const Json& json) {
  return json.is_string() && json.get_ref<const std::string&>().starts_with(box_prefix);
}

Message from_line(std::string_view line) {
  if (line.find_first_not_of(" \t\r") == line.npos) throw std::invalid_argument("an empty line");
  Json json = from_text(line);
  if (!json.is_object() || !json["src"].is_string() || !json["dest"].is_string() ||
      !json["body"].is_object())
    throw std::invalid_argument("a line that is missing src, dest or body");
  json.erase("id");
  if (json.size() > 3) throw std::invalid_argument("a line with fields beside src, dest and body");
  return {json["src"], json["dest"], std::move(json["body"])};
}

std::string to_line_with_id(const Message& message) {
  return R"({"id":)" + std::to_string(*message.id) + R"(,"src":")" + message.src + R"(","dest":")" +
         message.dest + R"(","body":)" + to_text(message.body) + '}';
}

}  // namespace eddy
