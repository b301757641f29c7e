#include "tests/eddy/workloads/client.hpp"

#include <fmt/format.h>

#include <map>

namespace eddy {
namespace {

/// The name of the code in Maelstrom's protocol.
std::string error_name(glomers::ErrorCode code) {
  using enum glomers::ErrorCode;
  static const std::map<glomers::ErrorCode, std::string> names = {
      {timeout, "timeout"},
      {node_not_found, "node-not-found"},
      {not_supported, "not-supported"},
      {temporarily_unavailable, "temporarily-unavailable"},
      {malformed_request, "malformed-request"},
      {crash, "crash"},
      {abort, "abort"},
      {key_does_not_exist, "key-does-not-exist"},
      {key_already_exists, "key-already-exists"},
      {precondition_failed, "precondition-failed"},
      {txn_conflict, "txn-conflict"}};
  return names.contains(code) ? names.at(code) : fmt::format("error {}", static_cast<int>(code));
}

/// Completes an operation whose request got an error or no reply. The history records the error as
/// [name, text] or "net-timeout".
Completion completion_of(const RpcResult& result, OnError on_error, const Json& value) {
  const auto error = result.ok() ? glomers::RpcError::from_body(result.get()) : result.error();
  const bool has_failed = on_error == OnError::always_fail ||
                          (on_error == OnError::fail_if_definite && error.definite());
  const Json description =
      !result.ok() ? Json(net_timeout) : Json::array({error_name(error.code), error.what()});
  return {has_failed ? OpType::fail : OpType::info, value, description};
}

/// Returns "" if the reply matches the schema for a request of this type.
std::string why_malformed(const Json& reply, std::string_view request, const ReplySchema& schema) {
  if (schema.allows_any_reply) return "";
  const std::string type = std::string(request) + "_ok";
  if (type_of(reply) != type) return fmt::format("type must be \"{}\"", type);
  if (schema.field) {
    const Json* const value = find_ptr(reply, schema.field);
    if (!value) return fmt::format("field '{}' is missing", schema.field);
    if (!schema.field_type.matches(*value))
      return fmt::format("field '{}' must be {}", schema.field, schema.field_type.description);
  }
  for (const auto& [name, value] : reply.items()) {
    const bool is_expected = name == "type" || name == "in_reply_to" || name == "msg_id" ||
                             (schema.field && name == schema.field);
    if (!is_expected && !schema.allows_extra_fields)
      return fmt::format("unexpected field '{}' in {}", abbreviate(name), type);
  }
  if (reply.contains("msg_id") && !is_integer(reply["msg_id"]))
    return "field 'msg_id' must be an integer";
  return "";
}

}  // namespace

void send_request(ClientPort& port, const Invocation& invocation, ClientRequest request,
                  OnDone done, std::function<void(const Json&)> on_reply) {
  auto complete = [type = std::string(type_of(request.body)), schema = request.reply,
                   on_error = request.on_error, value = invocation.value, done = std::move(done),
                   on_reply = std::move(on_reply)](RpcResult result) {
    if (!result.ok() || type_of(result.get()) == "error")
      return done(completion_of(result, on_error, value));
    Json reply = std::move(result).get();
    if (const std::string reason = why_malformed(reply, type, schema); !reason.empty())
      return done({OpType::info, value, Json::array({malformed_reply, reason, short_json(reply)})});
    if (on_reply) return on_reply(reply);
    done({OpType::ok, schema.field ? std::move(reply[schema.field]) : Json(value)});
  };
  port.rpc(std::move(request.body), std::move(complete));
}

void send_setup(ClientPort& port, std::span<const ClientRequest> requests,
                const std::function<void(std::optional<std::string>)>& done) {
  if (requests.empty()) return done(std::nullopt);
  port.rpc(requests[0].body, [=, &port](const RpcResult& result) {
    if (!result.ok()) return done(result.error().what());
    const Json& reply = result.get();
    const std::string_view type = type_of(requests[0].body);
    if (type_of(reply) == "error")
      return done(fmt::format("it replied to `{}` with {}", type, short_json(reply)));
    const auto reason = why_malformed(reply, type, requests[0].reply);
    if (!reason.empty())
      return done(fmt::format("malformed reply: {}, got {}", reason, short_json(reply)));
    send_setup(port, requests.subspan(1), done);
  });
}

}  // namespace eddy
