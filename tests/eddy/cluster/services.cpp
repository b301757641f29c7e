#include "tests/eddy/cluster/services.hpp"

#include <memory>

namespace eddy {

using glomers::ErrorCode;
using glomers::field_or_null;
using glomers::RpcError;

Service lin_tso() {
  return [next = std::uint64_t{0}](const Message& request) mutable -> std::optional<Json> {
    if (type_of(request.body) != "ts") return std::nullopt;
    return Json{{"type", "ts_ok"}, {"ts", next++}};
  };
}

CatchUp add_services(Network& network, Random random) {
  const auto add = [&network](const std::string& id, const Service& model) {
    auto service = std::make_shared<Service>(model);
    network.add(id, Network::Role::service, [&network, id, service](const Message& request) {
      std::optional<Json> reply;
      if (network.faults().refusing_services)
        reply.emplace(
            RpcError(ErrorCode::temporarily_unavailable, id + " is temporarily unavailable")
                .to_body());
      else
        reply = (*service)(request);
      if (!reply) return;
      (*reply)["in_reply_to"] = field_or_null(request, "msg_id");  // of any type
      network.send({id, request.src, std::move(*reply)});
    });
    return service;
  };
  add("lin-kv", glomers::lin_kv_model(canonical_text));
  const auto sequential = add("seq-kv", glomers::seq_kv_model(random.split(), canonical_text));
  const auto eventual = add("lww-kv", glomers::lww_kv_model(random.split(), canonical_text));
  add("lin-tso", lin_tso());
  return [sequential, eventual](const std::string& node) {
    // On average, each read halves the lag of seq-kv, and one in four updates a replica of lww-kv.
    constexpr int reads = 100;
    const Message read = {node, "", {{"type", "read"}}};
    for (int i = 0; i < reads; ++i) {
      (*sequential)(read);
      (*eventual)(read);
    }
  };
}

}  // namespace eddy
