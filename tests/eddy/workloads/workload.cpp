#include "tests/eddy/workloads/workload.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <map>
#include <stdexcept>

namespace eddy {
namespace {

const std::vector<WorkloadKind>& built_in() {
  static const std::vector<WorkloadKind> kinds = {
      echo_kind(),  unique_ids_kind(),      broadcast_kind(), g_counter_kind(),
      kafka_kind(), txn_rw_register_kind(), lin_kv_kind(),    txn_list_append_kind(),
      g_set_kind(), pn_counter_kind()};
  return kinds;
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

const WorkloadKind& workload_kind(const std::string& name) {
  for (const WorkloadKind& kind : built_in())
    if (kind.checker.name == name) return kind;
  static std::map<std::string, WorkloadKind> programs;
  if (std::filesystem::exists(name))
    return programs.try_emplace(name, program_kind(name)).first->second;
  throw std::invalid_argument(
      fmt::format("there is no workload '{}' and no such file; choose one of {}, or a program of "
                  "your own, such as ./bank.py",
                  name, joined(workload_names(), ", ")));
}

}  // namespace eddy
