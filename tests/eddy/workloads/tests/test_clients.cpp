// What the clients of all workloads send, and how replies and errors end their operations.

#include "tests/eddy/check/text.hpp"
#include "tests/eddy/workloads/client.hpp"
#include "tests/eddy/workloads/tests/test_port.hpp"
#include "tests/eddy/workloads/workload.hpp"

using namespace eddy;
using glomers::ErrorCode;

namespace {

/// An operation that consists of one request.
struct ClientOperation {
  const char* workload;
  const char* f;
  const char* value;
  const char* request;
  const char* reply;
  const char* result;  ///< the value in the history if it is ok
  OpType after_definite_error;
  OpType after_timeout;
};

constexpr ClientOperation client_operations[] = {
    {"echo", "echo", R"("hi")", R"({"type":"echo","echo":"hi"})",
     R"({"type":"echo_ok","echo":"hi"})", R"({"type":"echo_ok","echo":"hi"})", OpType::fail,
     OpType::info},
    {"unique-ids", "generate", "null", R"({"type":"generate"})", R"({"type":"generate_ok","id":7})",
     "7", OpType::fail, OpType::info},
    {"broadcast", "broadcast", "7", R"({"type":"broadcast","message":7})",
     R"({"type":"broadcast_ok"})", "7", OpType::fail, OpType::info},
    {"broadcast", "read", "null", R"({"type":"read"})", R"({"type":"read_ok","messages":[7,8]})",
     "[7,8]", OpType::fail, OpType::fail},
    {"g-counter", "add", "4", R"({"type":"add","delta":4})", R"({"type":"add_ok"})", "4",
     OpType::info, OpType::info},
    {"pn-counter", "read", "null", R"({"type":"read"})", R"({"type":"read_ok","value":12})", "12",
     OpType::info, OpType::info},
    {"g-set", "add", "7", R"({"type":"add","element":7})", R"({"type":"add_ok"})", "7",
     OpType::info, OpType::info},
    {"g-set", "read", "null", R"({"type":"read"})", R"({"type":"read_ok","value":[7,8]})", "[7,8]",
     OpType::info, OpType::info},
    {"kafka", "send", R"([["send","9",3]])", R"({"type":"send","key":"9","msg":3})",
     R"({"type":"send_ok","offset":5})", R"([["send","9",[5,3]]])", OpType::fail, OpType::info},
    {"kafka", "poll", R"([["poll"]])", R"({"type":"poll","offsets":{}})",
     R"({"type":"poll_ok","msgs":{}})", R"([["poll",{}]])", OpType::fail, OpType::info},
    {"kafka", "assign", R"(["9","10"])", R"({"type":"list_committed_offsets","keys":["9","10"]})",
     R"({"type":"list_committed_offsets_ok","offsets":{"9":4}})", R"(["9","10"])", OpType::fail,
     OpType::fail},
    {"txn-rw-register", "txn", R"([["r",1,null],["w",1,2]])",
     R"({"type":"txn","txn":[["r",1,null],["w",1,2]]})",
     R"({"type":"txn_ok","txn":[["r",1,5],["w",1,2]]})", R"([["r",1,5],["w",1,2]])", OpType::fail,
     OpType::info},
    {"txn-list-append", "txn", R"([["r",1,null],["append",1,2]])",
     R"({"type":"txn","txn":[["r",1,null],["append",1,2]]})",
     R"({"type":"txn_ok","txn":[["r",1,[5]],["append",1,2]]})", R"([["r",1,[5]],["append",1,2]])",
     OpType::fail, OpType::info},
    {"lin-kv", "read", "[3,null]", R"({"type":"read","key":3})", R"({"type":"read_ok","value":4})",
     "[3,4]", OpType::fail, OpType::fail},
    {"lin-kv", "write", "[3,4]", R"({"type":"write","key":3,"value":4})", R"({"type":"write_ok"})",
     "[3,4]", OpType::fail, OpType::info},
    {"lin-kv", "cas", "[3,[4,2]]", R"({"type":"cas","key":3,"from":4,"to":2})",
     R"({"type":"cas_ok"})", "[3,[4,2]]", OpType::fail, OpType::info}};

Client client_of(const ClientOperation& operation) {
  return find_workload(operation.workload).make({.nodes = {"n0"}, .worker_count = 2}).client;
}

Completion end_of(const ClientOperation& operation, FakePort& port) {
  return run(client_of(operation), port, {operation.f, Json::parse(operation.value)});
}

std::string schema_error(const char* reply, const ReplySchema& schema) {
  FakePort port;
  port.reply(Json::parse(reply));
  const ClientRequest read[] = {{{{"type", "read"}}, schema}};
  std::string found = "no callback";
  send_setup(port, read, [&](const auto& error) { found = error.value_or(""); });
  return found;
}

}  // namespace

TEST_CASE("an operation sends its request and records the reply") {
  for (const ClientOperation& operation : client_operations) {
    CAPTURE(operation.workload, operation.f);
    FakePort port;
    port.reply(Json::parse(operation.reply));
    const Completion completion = end_of(operation, port);
    CHECK(port.requests == std::vector<Json>{Json::parse(operation.request)});
    CHECK(completion.type == OpType::ok);
    CHECK(completion.value == Json::parse(operation.result));
  }
}

TEST_CASE("an operation fails after a definite error, and is indefinite after a timeout") {
  for (const ClientOperation& operation : client_operations) {
    CAPTURE(operation.workload, operation.f);
    const auto end = [&](ErrorCode code) {
      FakePort port;
      port.fail(code, "nope");
      const Completion completion = end_of(operation, port);
      CHECK(completion.value == Json::parse(operation.value));
      return completion;
    };
    CHECK(end(ErrorCode::abort).type == operation.after_definite_error);
    CHECK(end(ErrorCode::abort).error == Json({"abort", "nope"}));
    CHECK(end(ErrorCode::crash).type == operation.after_timeout);
    CHECK(end(ErrorCode::timeout).type == operation.after_timeout);
    CHECK(end(ErrorCode::timeout).error == "net-timeout");
  }
}

TEST_CASE("a malformed reply ends any operation as info") {
  for (const ClientOperation& operation : client_operations) {
    CAPTURE(operation.workload, operation.f);
    FakePort port;
    Json reply = Json::parse(operation.reply);
    reply["extra"] = 1;
    port.reply(reply);
    const Completion completion = end_of(operation, port);
    CHECK(completion.type == OpType::info);
    CHECK(completion.error[0] == malformed_reply);
  }
}

TEST_CASE("a malformed reply is reported with what was expected") {
  const ReplySchema schema = {"value", json_type::integer};
  CHECK(schema_error(R"({"type":"read_ok","value":3,"msg_id":1,"in_reply_to":2})", schema) == "");
  CHECK(schema_error(R"({"type":"add_ok","value":3})", schema) ==
        R"(malformed reply: type must be "read_ok", got {"type":"add_ok","value":3})");
  CHECK(schema_error(R"({"type":"read_ok"})", schema) ==
        R"(malformed reply: field 'value' is missing, got {"type":"read_ok"})");
  CHECK(contains(schema_error(R"({"type":"read_ok","value":"3"})", schema),
                 "field 'value' must be an integer within 64 bits, got "));
  CHECK(contains(schema_error(R"({"type":"read_ok","value":3,"n":1})", schema),
                 "unexpected field 'n' in read_ok, got "));
  CHECK(contains(schema_error(R"({"type":"read_ok","value":3,"msg_id":"1"})", schema),
                 "field 'msg_id' must be an integer, got "));
}

TEST_CASE("each field of a reply accepts only values of its shape") {
  struct Row {
    const char* workload;
    Invocation invocation;
    const char* type;
    const char* field;
    std::vector<const char*> good;
    std::vector<const char*> bad;
  };
  const std::vector<Row> rows = {
      {"unique-ids", {"generate"}, "generate_ok", "id", {"null", "1", "[]"}, {}},
      {"g-counter",
       {"read"},
       "read_ok",
       "value",
       {"0", "9223372036854775807"},
       {"1.0", "\"1\"", "9223372036854775808"}},
      {"g-set", {"read"}, "read_ok", "value", {"[]", "[1,\"a\"]", "null"}, {"{}", "1"}},
      {"kafka",
       {"assign"},
       "list_committed_offsets_ok",
       "offsets",
       {"{}", R"({"a":1})"},
       {"[]", "null", R"({"a":null})"}},
      {"kafka",
       {"poll"},
       "poll_ok",
       "msgs",
       {"{}", R"({"a":null})", R"({"a":[[1,9],[2,null]]})"},
       {"[]", R"({"a":0})", R"({"a":[[1]]})", R"({"a":[["1",9]]})"}},
      {"txn-rw-register",
       {"txn"},
       "txn_ok",
       "txn",
       {"[]", R"([["r",1,null],["w",2,3]])"},
       {"{}", R"([["r",1]])", R"([["x",1,2]])", R"(["r",1,2])"}},
      {"txn-list-append",
       {"txn"},
       "txn_ok",
       "txn",
       {R"([["r",1,null],["r",1,[2]],["append",2,3]])"},
       {R"([["r",1,2]])", R"([["w",1,2]])"}}};
  for (const Row& row : rows) {
    const auto matches = [&](const char* value) {
      FakePort port;
      port.reply({{"type", row.type}, {row.field, Json::parse(value)}});
      port.reply({{"type", "commit_offsets_ok"}});  // follows a poll
      const Client client = find_workload(row.workload).make({{"n0"}}).client;
      return run(client, port, row.invocation).type == OpType::ok;
    };
    CAPTURE(row.workload, row.field);
    for (const char* value : row.good) CHECK(matches(value));
    for (const char* value : row.bad) CHECK(!matches(value));
  }
}
