#include "tests/eddy/workloads/workload.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <map>
#include <stdexcept>

namespace eddy {

FinalGenerator each_thread(const std::vector<Invocation>& operations) {
  if (operations.empty()) return nullptr;
  std::map<int, std::size_t> begun;  // by thread
  return [=](int thread, Random&) mutable -> std::optional<FinalStep> {
    if (begun[thread] == operations.size()) return std::nullopt;
    return FinalStep{operations[begun[thread]++]};
  };
}

const WorkloadKind& workload_kind(const std::string& name) {
  static const std::vector<WorkloadKind> families[] = {
      simple_kinds(), txn_kinds(), {kafka_kind(), lin_kv_kind()}};
  for (const auto& family : families)
    for (const WorkloadKind& kind : family)
      if (kind.checker.name == name) return kind;
  static std::map<std::string, WorkloadKind> programs;
  if (std::filesystem::exists(name))
    return programs.try_emplace(name, program_kind(name)).first->second;
  throw std::invalid_argument(
      fmt::format("there is no workload '{}' and no such file; choose one of {}, or the path of a "
                  "custom workload",
                  name, joined(workload_names(), ", ")));
}

}  // namespace eddy
