#include "tests/eddy/check/checker.hpp"

namespace eddy {
namespace {

/// Every echo that ended as ok or fail must have returned what was sent.
CheckResult check_echo(const History& history, const CheckOptions&) {
  CheckResult result;
  for (const auto& [request, reply] : completed_ops(history)) {
    const bool is_ok = reply.type == OpType::ok;
    if (reply.type == OpType::info) continue;
    const Json echoed = reply.value.is_object() ? reply.value.value("echo", Json()) : Json();
    if (same_value(request.value, echoed)) continue;
    const std::string got = is_ok                   ? quote(echoed)
                            : reply.error.is_null() ? "an error"
                                                    : "the error " + quote(reply.error);
    result.add(
        "echo", Sentence("{} sent {} and got {}.", client_of(request), quote(request.value), got),
        {{"sent", request.value}, {is_ok ? "got" : "error", is_ok ? reply.value : reply.error}});
  }
  result.figures["error-count"] = result.count("echo");
  return result;
}

}  // namespace

Checker echo_checker() {
  return {.name = "echo", .check = check_echo, .recognizes = [](const Op& op) {
            return op.f == "echo";
          }};
}

}  // namespace eddy
