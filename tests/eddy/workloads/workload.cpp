#include "tests/eddy/workloads/workload.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <stdexcept>

#include "tests/eddy/time/scheduler.hpp"

namespace eddy {
namespace {

const std::vector<WorkloadKind>& built_in() {
  static const std::vector<WorkloadKind> kinds = {
      echo_kind(),  unique_ids_kind(),      broadcast_kind(), g_counter_kind(),
      kafka_kind(), txn_rw_register_kind(), lin_kv_kind(),    txn_list_append_kind(),
      g_set_kind(), pn_counter_kind()};
  return kinds;
}

std::ptrdiff_t count_ops_of(const WorkloadKind& kind, const History& history) {
  return std::ranges::count_if(
      history, [&](const Op& op) { return op.process != nemesis_process && kind.recognizes(op); });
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

FinalGenerator each_thread(const std::vector<Invocation>& operations) {
  if (operations.empty()) return nullptr;
  std::map<int, std::size_t> begun;  // by thread
  return [=](int thread, Random&) mutable -> std::optional<FinalStep> {
    if (begun[thread] == operations.size()) return std::nullopt;
    return FinalStep{operations[begun[thread]++]};
  };
}

std::vector<Invocation> probe_after_faults(const History& history, Invocation probe) {
  const auto is_fault = [](const Op& op) { return op.process == nemesis_process; };
  if (std::ranges::none_of(history, is_fault)) return {};
  probe.final = true;
  return {probe};
}

std::vector<std::string> workload_names() {
  std::vector<std::string> names;
  for (const WorkloadKind& kind : built_in()) names.push_back(kind.name);
  return names;
}

bool is_built_in(const std::string& workload) {
  return contains(workload_names(), workload);
}

const WorkloadKind& workload_kind(const std::string& name) {
  for (const WorkloadKind& kind : built_in())
    if (kind.name == name) return kind;
  static std::map<std::string, WorkloadKind> programs;
  if (std::filesystem::exists(name))
    return programs.try_emplace(name, program_kind(name)).first->second;
  throw std::invalid_argument(
      fmt::format("there is no workload '{}' and no such file; choose one of {}, or a program of "
                  "your own, such as ./bank.py",
                  name, joined(workload_names(), ", ")));
}

Workload make_workload(const std::string& name, const WorkloadOptions& options) {
  return workload_kind(name).make(options);
}

std::optional<std::string> workload_of(const History& history) {
  std::optional<std::string> likeliest;
  std::ptrdiff_t most_ops = 0;
  for (const WorkloadKind& kind : built_in()) {
    const std::ptrdiff_t ops = count_ops_of(kind, history);
    if (ops <= most_ops) continue;
    most_ops = ops;
    likeliest = kind.name;
  }
  return likeliest;
}

std::optional<std::string> other_workload(const History& history, const std::string& workload) {
  if (count_ops_of(workload_kind(workload), history) > 0) return std::nullopt;
  return workload_of(history);
}

CheckResult check(const std::string& workload, const History& history,
                  const CheckOptions& options) {
  const WorkloadKind& kind = workload_kind(workload);
  const std::vector<OpPair> completed = completed_ops(history);  // throws for an invalid history
  CheckResult result;
  try {
    result = kind.check(history, options);
  } catch (const CheckerError& error) {
    result.set_unknown(error.code, error.sentence + ". Maelstrom's checker fails on that.");
  } catch (const HistoryError&) {
    throw;
  } catch (const Interrupted&) {
    throw;
  } catch (const std::exception& error) {
    result.set_unknown("checker-failed",
                       Sentence("the checker of {} failed: {}", kind.name, error.what()));
  }
  for (const auto& [request, reply] : completed)
    if (const std::string text = mismatch(request, reply); !text.empty())
      result.add_strict_only(mismatched_reply, client_of(reply) + text);
  return result;
}

}  // namespace eddy
