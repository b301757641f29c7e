#include "tests/eddy/workloads/workload.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <map>

namespace eddy {

FinalGenerator each_worker(const std::vector<Invocation>& operations, int max_workers) {
  if (operations.empty()) return nullptr;
  std::map<int, std::size_t> begun;  // by worker
  return [=](int worker, Random&) mutable -> std::optional<FinalStep> {
    if (worker >= max_workers || begun[worker] == operations.size()) return std::nullopt;
    return FinalStep{operations[begun[worker]++]};
  };
}

const WorkloadSpec& find_workload(const std::string& name) {
  static const std::vector<WorkloadSpec> families[] = {
      simple_workloads(),
      {txn_workload(/*has_lists=*/false), txn_workload(/*has_lists=*/true)},
      {kafka_workload(), lin_kv_workload()}};
  for (const auto& family : families)
    for (const WorkloadSpec& spec : family)
      if (spec.checker.name == name) return spec;
  require_usage(!name.empty(), "--workload is missing");
  static std::map<std::string, WorkloadSpec> custom;
  if (std::filesystem::exists(name))
    return custom.try_emplace(name, custom_workload(name)).first->second;
  throw UsageError(
      fmt::format("there is no workload '{}' and no such file; choose one of {}, or the path of a "
                  "custom workload",
                  name, join(workload_names(), ", ")));
}

}  // namespace eddy
