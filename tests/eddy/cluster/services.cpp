#include "tests/eddy/cluster/services.hpp"

#include <algorithm>
#include <array>

namespace eddy {
namespace {

using glomers::ErrorCode;
using glomers::field_or_null;
using glomers::RpcError;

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
    const std::string key = canonical_text(field_or_null(request, "key"));
    const Json* const value = entries_.contains(key) ? &entries_[key].value : nullptr;
    const auto step = kv_step(request, value, canonical_text, /*cas_can_create=*/false);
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
      (*reply)["in_reply_to"] = field_or_null(request, "msg_id");  // of any type
      network.send({id, request.src, std::move(*reply)});
    });
  };
  add("lin-kv", glomers::lin_kv_model(canonical_text));
  add("seq-kv", glomers::seq_kv_model(random.split(), canonical_text));
  add("lww-kv", lww_kv(random.split()));
  add("lin-tso", lin_tso());
}

}  // namespace eddy
