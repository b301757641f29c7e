#pragma once

// Helpers for clients: send a request, check the reply, and complete the operation.

#include <algorithm>
#include <functional>
#include <optional>
#include <span>
#include <string>

#include "glomers/message.hpp"
#include "tests/eddy/check/history.hpp"

namespace eddy {

using glomers::RpcResult;

/// An operation for a client to perform.
struct Invocation {
  std::string f;  ///< its name in the history: "read"
  Json value = nullptr;
  bool final = false;    ///< marked in the history as part of the final phase
  Json extra = nullptr;  ///< as in Op
};

/// The outcome of an operation.
struct Completion {
  OpType type = OpType::ok;  ///< ok, fail or info
  Json value;                ///< as the history records it
  Json error = nullptr;      ///< in any form
  Json extra = nullptr;      ///< as in Op; replaces that of the invocation unless null
};

inline constexpr Time default_reply_timeout = 5s;

/// The connection of a client to its node.
class ClientPort {
 public:
  virtual ~ClientPort() = default;

  /// Sends a request, and calls back once: with the body of any reply, even an error, or a timeout.
  virtual void rpc(Json body, std::function<void(RpcResult)> callback) = 0;
};

/// A condition on a field of a reply.
struct FieldType {
  const char* description;  ///< completes "must be ..."
  bool (*matches)(const Json&);
};

namespace json_type {
inline constexpr FieldType any = {"any value", [](const Json&) { return true; }};
inline constexpr FieldType integer = {"an integer within 64 bits", is_int64};
/// As in Maelstrom, null counts as an empty list. Go programs send it.
inline constexpr FieldType list = {
    "a list", [](const Json& json) { return json.is_array() || json.is_null(); }};
}  // namespace json_type

template <bool (*matches)(const Json&)>
bool is_list_of(const Json& json) {
  return json_type::list.matches(json) && std::all_of(json.begin(), json.end(), matches);
}

/// The schema of a successful reply. Its type must be the request's type with "_ok" appended.
/// Besides `field`, it may have only in_reply_to and msg_id.
struct ReplySchema {
  const char* field = nullptr;  ///< contains the result; null if there is none
  FieldType field_type = json_type::any;
  bool allows_extra_fields = false;
  bool allows_any_reply = false;
};

/// How an operation completes if its request gets an error or no reply.
enum class OnError {
  fail_if_definite,  ///< as fail if the error is definite, otherwise as info
  always_fail,       ///< for an operation that changes nothing
  always_info,       ///< for workloads whose Maelstrom client ignores error codes
};

struct ClientRequest {
  Json body;
  ReplySchema reply = {};
  OnError on_error = OnError::fail_if_definite;
};

using OnDone = std::function<void(Completion)>;

/// Performs an operation with requests to a node, and calls `done` once, immediately or later.
using Client = std::function<void(const Invocation&, ClientPort&, OnDone done)>;

/// Sends the request of an operation, and completes the operation:
/// - as ok if the reply matches the schema, with the value of the schema's field, or else with the
///   invocation's value. If `on_reply` is set, it must complete the operation instead;
/// - as `on_error` specifies after an error or a timeout;
/// - as info after a malformed reply, with the error [malformed_reply, reason, reply].
void send_request(ClientPort& port, const Invocation& invocation, ClientRequest request,
                  OnDone done, std::function<void(const Json& reply)> on_reply = nullptr);

/// Sends the requests one at a time, and calls back with the first error, if any.
void send_setup(ClientPort& port, std::span<const ClientRequest> requests,
                const std::function<void(std::optional<std::string> error)>& done);

}  // namespace eddy
