#include "tests/eddy/check/checker.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>

namespace eddy {
namespace {

const std::vector<Checker>& built_in_checkers() {
  static const std::vector<Checker> checkers = {
      echo_checker(),  unique_ids_checker(),      broadcast_checker(), g_counter_checker(),
      kafka_checker(), txn_rw_register_checker(), lin_kv_checker(),    txn_list_append_checker(),
      g_set_checker(), pn_counter_checker()};
  return checkers;
}

std::ptrdiff_t count_ops_of(const Checker& checker, const History& history) {
  return std::ranges::count_if(history, [&](const Op& op) {
    return op.process != nemesis_process && checker.recognizes(op);
  });
}

/// Whether a step of the reply to a transaction repeats the step that was requested. Only reads,
/// sends and polls get a result in the reply.
bool repeats(const Json& reply, const Json& request) {
  if (!reply.is_array() || !request.is_array() || reply.empty() || request.empty()) return false;
  if (reply[0] != request[0]) return false;
  if (reply[0] == "poll") return true;
  if (reply.size() != 3 || request.size() != 3 || reply[1] != request[1]) return false;
  return reply[0] == "r" || reply[0] == "send" || reply[2] == request[2];
}

/// How the reply differs from its request, to follow the client's name. Empty if it does not.
std::string mismatch(const Op& request, const Op& reply) {
  if (reply.type != OpType::ok) return "";
  if (!reply.unrequested.empty())
    return fmt::format(" received the keys {}, which it had not requested.",
                       quote(reply.unrequested));
  if (reply.f != "txn" || !request.value.is_array()) return "";
  const Json& requested = request.value;
  const Json& got = reply.value;
  if (std::equal(got.begin(), got.end(), requested.begin(), requested.end(), repeats)) return "";
  return fmt::format(" requested {} and received {}.", quote(requested), quote(got));
}

}  // namespace

std::vector<std::string> workload_names() {
  std::vector<std::string> names;
  for (const Checker& checker : built_in_checkers()) names.push_back(checker.name);
  return names;
}

const Checker& checker_of(const std::string& workload) {
  for (const Checker& checker : built_in_checkers())
    if (checker.name == workload) return checker;
  throw std::invalid_argument(fmt::format("there is no workload '{}'", workload));
}

std::optional<std::string> workload_of(const History& history) {
  std::optional<std::string> likeliest;
  std::ptrdiff_t most_ops = 0;
  for (const Checker& checker : built_in_checkers()) {
    const std::ptrdiff_t ops = count_ops_of(checker, history);
    if (ops <= most_ops) continue;
    most_ops = ops;
    likeliest = checker.name;
  }
  return likeliest;
}

std::optional<std::string> other_workload(const History& history, const Checker& checker) {
  if (count_ops_of(checker, history) > 0) return std::nullopt;
  return workload_of(history);
}

CheckResult check(const Checker& checker, const History& history, const CheckOptions& options) {
  const std::vector<OpPair> completed = completed_ops(history);  // throws for an invalid history
  CheckResult result;
  try {
    result = checker.check(history, options);
  } catch (const CheckerError& error) {
    result.set_unknown(error.code, error.sentence + ". Maelstrom's checker fails on that.");
  } catch (const std::runtime_error&) {
    throw;  // the history is invalid, or a custom checker was interrupted
  } catch (const std::exception& error) {
    result.set_unknown("checker-failed",
                       Sentence("the checker of {} failed: {}", checker.name, error.what()));
  }
  for (const auto& [request, reply] : completed)
    if (const std::string text = mismatch(request, reply); !text.empty())
      result.add_strict_only(mismatched_reply, client_of(reply) + text);
  return result;
}

}  // namespace eddy
