#include "glomers/shared_log/log_format.hpp"

#include <algorithm>

namespace glomers::shared_log {
namespace {

/// Above the limit for requests, and below what nodes can parse once a batch is in a segment.
constexpr int max_batch_depth = 450;

}  // namespace

Segment Segment::from_page(std::int64_t number) const {
  const std::int64_t first = std::clamp(number, first_page, open_page());
  return {first, {pages.begin() + (first - first_page), pages.end()}, writer};
}

void to_json(Json& json, const CommandBatch& batch) {
  json = Json::array({batch.session, batch.number, batch.commands});
}

void to_json(Json& json, const Segment& segment) {
  json = {{"first", segment.first_page}, {"pages", segment.pages}, {"writer", segment.writer}};
}

void to_json(Json& json, const LogSnapshot& snapshot) {
  json = {{"page", snapshot.open_page}, {"sessions", snapshot.sessions}, {"state", snapshot.state}};
}

void from_json(const Json& json, CommandBatch& out) {
  if (!json.is_array() || json.size() != 3 || !json[0].is_string() || !json[2].is_array())
    throw_malformed("batch", "must be [session, number, [command, ...]]");
  if (is_deeper_than(max_batch_depth, json)) throw_malformed("batch", "is nested too deeply");
  out.session = json[0];
  out.number = read_uint53(json[1], "batch[1]");
  json[2].get_to(out.commands);
}

void from_json(const Json& json, Segment& out) {
  out.first_page = read_uint53(read_field(json, "first"), "first");
  out.writer = read_uint53(read_field(json, "writer"), "writer");
  out.pages = read_field<std::vector<Page>>(json, "pages");
  if (out.pages.empty()) throw_malformed("pages", "must not be empty");
}

void from_json(const Json& json, LogSnapshot& out) {
  out.open_page = read_uint53(read_field(json, "page"), "page");
  out.sessions = read_field<Sessions>(json, "sessions");
  out.state = read_field(json, "state");
}

}  // namespace glomers::shared_log
