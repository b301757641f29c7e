#include "tests/eddy/cluster/services.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace eddy {
namespace {

using glomers::ErrorCode;
using glomers::RpcError;

/// Returns a field of the request's body, or null if it is missing.
const Json& field(const Message& request, const char* name) {
  static const Json null;
  const Json* const value = find_ptr(request.body, name);
  return value ? *value : null;
}

std::string key_of(const Message& request) {
  return canonical_text(field(request, "key"));
}

/// The effect of a request on a key.
struct KvStep {
  std::optional<Json> reply;      ///< nullopt if the request's type is unknown
  const Json* written = nullptr;  ///< the key's new value, in the request
};

/// Applies a read, write or cas to a key. `value` is null if the key does not exist.
KvStep kv_step(const Message& request, const Json* value, bool cas_can_create = true) {
  const Json& type = field(request, "type");
  if (type == "write") return {Json{{"type", "write_ok"}}, &field(request, "value")};
  if (type != "read" && type != "cas") return {};
  const Json& create = field(request, "create_if_not_exists");
  const bool may_create = type == "cas" && cas_can_create && !create.is_null() && create != false;
  if (!value && !may_create)
    return {RpcError(ErrorCode::key_does_not_exist, "key does not exist").to_body()};
  if (type == "read") return {Json{{"type", "read_ok"}, {"value", *value}}};
  const Json& from = field(request, "from");
  if (!value || same_value(*value, from)) return {Json{{"type", "cas_ok"}}, &field(request, "to")};
  const std::string text =
      fmt::format("current value {} is not {}", dump_json(*value), dump_json(from));
  return {RpcError(ErrorCode::precondition_failed, text).to_body()};
}

/// Stores the last 32 states, as Maelstrom does.
class SequentialMap {
 public:
  explicit SequentialMap(Random random) : random_(random) {}

  std::optional<Json> operator()(const Message& request) {
    std::uint64_t& seen = last_seen_[request.src];
    const std::uint64_t drawn = seen + random_.below(newest_ - seen + 1);
    // The number of a state that is no longer stored wraps around to a recent one.
    const std::uint64_t state = newest_ - (newest_ - drawn) % std::min(newest_ + 1, states_stored);
    Versions& versions = versions_[key_of(request)];
    const Json* const value = value_in(versions, state);
    KvStep step = kv_step(request, value);
    if (!step.written || (value && same_value(*value, *step.written))) {
      if (step.reply) seen = drawn;
      return step.reply;
    }
    // The request is a write, so it runs on the newest state instead.
    seen = ++newest_;
    step = kv_step(request, value_in(versions, newest_));
    if (step.written) versions[newest_] = *step.written;
    if (versions.size() > states_stored) versions.erase(versions.begin());
    return step.reply;
  }

 private:
  using Versions = std::map<std::uint64_t, Json>;  ///< a key's values, by state number

  static const Json* value_in(const Versions& versions, std::uint64_t state) {
    const auto later = versions.upper_bound(state);
    return later == versions.begin() ? nullptr : &std::prev(later)->second;
  }

  static constexpr std::uint64_t states_stored = 32;

  Random random_;
  std::map<std::string, Versions> versions_;
  std::map<std::string, std::uint64_t> last_seen_;  ///< state number, by client
  std::uint64_t newest_ = 0;
};

/// One of the two replicas of lww-kv.
class LwwMap {
 public:
  /// Copies the other replica's writes since the last merge.
  void merge(LwwMap& other) {
    if (&other == this) return;
    clock_ = std::max(clock_, other.clock_);
    for (const std::string& key : std::exchange(other.written_, {})) {
      const Entry& theirs = other.entries_[key];
      Entry& mine = entries_.emplace(key, theirs).first->second;
      if (theirs.time >= mine.time) mine = theirs;
    }
  }

  std::optional<Json> handle(const Message& request) {
    const std::string key = key_of(request);
    const Json* const value = entries_.contains(key) ? &entries_[key].value : nullptr;
    const KvStep step = kv_step(request, value, /*cas_can_create=*/false);
    if (step.written) {
      entries_[key] = {clock_++, *step.written};
      written_.push_back(key);
    }
    return step.reply;
  }

 private:
  struct Entry {
    std::uint64_t time;
    Json value;
  };

  std::uint64_t clock_ = 0;
  std::map<std::string, Entry> entries_;
  Strings written_;  ///< keys that the other replica has not merged yet
};

}  // namespace

Service lin_kv() {
  return [values = Json::object()](const Message& request) mutable {
    const std::string key = key_of(request);
    KvStep step = kv_step(request, find_ptr(values, key));
    if (step.written) values[key] = *step.written;
    return std::move(step.reply);
  };
}

Service seq_kv(Random random) {
  return SequentialMap(random);
}

Service lww_kv(Random random) {
  return [replicas = std::array<LwwMap, 2>(), random](const Message& request) mutable {
    LwwMap& merged = replicas[random.below(2)];
    merged.merge(replicas[random.below(2)]);
    return replicas[random.below(2)].handle(request);
  };
}

Service lin_tso() {
  return [next = std::uint64_t{0}](const Message& request) mutable -> std::optional<Json> {
    if (type_of(request.body) != "ts") return std::nullopt;
    return Json{{"type", "ts_ok"}, {"ts", next++}};
  };
}

void add_services(Network& network, Random random) {
  const auto add = [&network](const std::string& id, const Service& service) {
    network.add(id, Network::Role::service, [&network, id, service](const Message& request) {
      std::optional<Json> reply;
      if (network.faults().refusing_services)
        reply.emplace(
            RpcError(ErrorCode::temporarily_unavailable, id + " is temporarily unavailable")
                .to_body());
      else
        reply = service(request);
      if (!reply) return;
      (*reply)["in_reply_to"] = field(request, "msg_id");  // of any type
      network.send({id, request.src, std::move(*reply)});
    });
  };
  add("lin-kv", lin_kv());
  add("seq-kv", seq_kv(random.split()));
  add("lww-kv", lww_kv(random.split()));
  add("lin-tso", lin_tso());
}

}  // namespace eddy
