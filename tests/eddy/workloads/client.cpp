#include "tests/eddy/workloads/client.hpp"

#include <set>

#include "tests/eddy/check/json.hpp"

namespace eddy {
namespace {

/// Completes an operation whose request got an error or no reply. The history records the error as
/// [name, text] or "net-timeout".
Completion completion_of(const RpcResult& result, OnError on_error, const Json& value) {
  const glomers::RpcError& error = *result.error;
  const bool has_failed = on_error == OnError::always_fail ||
                          (on_error == OnError::fail_if_definite && error.definite());
  const Json description = error.code == glomers::ErrorCode::timeout && !result.value
                               ? Json(net_timeout)
                               : Json::array({glomers::to_string(error.code), error.what()});
  return {has_failed ? OpType::fail : OpType::info, value, description};
}

}  // namespace

std::optional<SchemaError> find_schema_error(const Json& reply, const ReplySchema& schema) {
  const auto mismatch = [&](const std::string& text) {
    return SchemaError{text, short_json(reply)};
  };
  if (type_of(reply) != schema.type)
    return mismatch(fmt::format("type must be \"{}\"", schema.type));
  std::set<std::string> expected = {"type", "in_reply_to", "msg_id"};
  for (const auto& [name, shape] : schema.fields) {
    const Json* const value = find_ptr(reply, name);
    if (!value) return mismatch(fmt::format("field '{}' is missing", name));
    if (!shape.matches(*value))
      return mismatch(fmt::format("field '{}' must be {}", name, shape.description));
    expected.insert(name);
  }
  for (const auto& [name, value] : reply.items())
    if (!schema.has_more && !expected.contains(name))
      return mismatch(
          fmt::format("field '{}' does not belong to {}", abbreviate(name), schema.type));
  if (reply.contains("msg_id") && !is_integer(reply["msg_id"]))
    return mismatch("field 'msg_id' must be an integer");
  return std::nullopt;
}

void call(ClientPort& port, const Invocation& invocation, Request request, Done done,
          std::function<void(const Json&)> on_reply) {
  Json body = std::move(request.body);
  port.rpc(std::move(body), [request = std::move(request), done = std::move(done),
                             on_reply = std::move(on_reply),
                             value = invocation.value](RpcResult result) {
    if (!result.ok()) return done(completion_of(result, request.on_error, value));
    Json& reply = *result.value;
    if (const auto error = find_schema_error(reply, request.reply))
      return done({OpType::info, value, Json::array({malformed_reply, error->reason, error->got})});
    if (on_reply) return on_reply(reply);
    const std::vector<ReplySchema::Field>& fields = request.reply.fields;
    done({OpType::ok, fields.empty() ? Json(value) : std::move(reply[fields.front().name])});
  });
}

void set_up(ClientPort& port, std::span<const Request> requests,
            const std::function<void(std::optional<std::string>)>& done) {
  if (requests.empty()) return done(std::nullopt);
  port.rpc(requests[0].body, [=, &port](const RpcResult& result) {
    if (!result.ok()) return done(result.error->what());
    const auto error = find_schema_error(*result.value, requests[0].reply);
    if (error && !requests[0].reply.type.empty()) return done(error->text());
    set_up(port, requests.subspan(1), done);
  });
}

}  // namespace eddy
