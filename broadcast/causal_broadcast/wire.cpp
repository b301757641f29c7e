#include "broadcast/causal_broadcast/wire.hpp"

#include <algorithm>
#include <array>
#include <string_view>

#include "glomers/body.hpp"

namespace glomers::causal_broadcast {

constexpr std::array<std::string_view, 3> kind_names = {"delta", "probe", "catch_up"};

static void from_json(const Json& json, LinkMessage::Kind& kind) {
  const auto index = std::ranges::find(kind_names, json.get<std::string>()) - kind_names.begin();
  if (index == std::ssize(kind_names)) throw_type_error("kind", "a kind of message", json);
  kind = static_cast<LinkMessage::Kind>(index);
}

static void to_json(Json& json, const EntryRange& range) {
  json = {range.origin, range.after};
  for (const Json& value : range.values) json.push_back(value);
}

static void from_json(const Json& json, EntryRange& range) {
  range.origin = read_uint53(json.at(0), "ranges");
  range.after = read_uint53(json.at(1), "ranges");
  range.values.assign(json.begin() + 2, json.end());
  read_uint53(range.last(), "ranges");
}

static void from_json(const Json& json, Nack& nack) {
  nack = {read_field<std::uint64_t>(json, "repair_epoch"),
          read_field<VersionVector>(json, "versions")};
}

Json encode(const LinkMessage& message, const Status& status) {
  Json body = {{"type", "replicate"}, {"from", message.from}, {"seq", message.seq}};
  body["kind"] = kind_names.at(static_cast<std::size_t>(message.kind));
  body["base_seq"] = message.base_seq;
  if (message.to) body["to"] = *message.to;
  if (message.repair_epoch != 0) body["repair_epoch"] = message.repair_epoch;
  if (!message.ranges.empty()) body["ranges"] = message.ranges;
  if (message.nack)
    body["nack"] = {{"repair_epoch", message.nack->repair_epoch},
                    {"versions", message.nack->versions}};
  if (status.hub != 0) body["hub"] = status.hub;
  if (!status.wants_reply) body["no_reply"] = true;
  if (!status.outsiders.empty()) body["outsiders"] = status.outsiders;
  if (status.is_star_in_sync) body["star_in_sync"] = true;
  return body;
}

template <class T>
static T read_or_empty(const Json& body, const char* name) {
  return read_field<std::optional<T>>(body, name).value_or(T());
}

std::pair<LinkMessage, Status> decode(const Json& body) {
  return {{.kind = read_field<LinkMessage::Kind>(body, "kind"),
           .from = read_field<IncarnationId>(body, "from"),
           .to = read_field<std::optional<IncarnationId>>(body, "to"),
           .repair_epoch = read_or_empty<std::uint64_t>(body, "repair_epoch"),
           .base_seq = read_field<Seq>(body, "base_seq"),
           .seq = read_field<Seq>(body, "seq"),
           .ranges = read_or_empty<std::vector<EntryRange>>(body, "ranges"),
           .nack = read_field<std::optional<Nack>>(body, "nack")},
          {.hub = read_or_empty<NodeIndex>(body, "hub"),
           .wants_reply = !read_or_empty<bool>(body, "no_reply"),
           .outsiders = read_or_empty<std::set<NodeIndex>>(body, "outsiders"),
           .is_star_in_sync = read_or_empty<bool>(body, "star_in_sync")}};
}

}  // namespace glomers::causal_broadcast
