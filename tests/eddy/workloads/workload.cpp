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

const WorkloadSpec& find_workload(const std::string& name) {
  static const std::vector<WorkloadSpec> families[] = {
      simple_workloads(), txn_workloads(), {kafka_workload(), lin_kv_workload()}};
  for (const auto& family : families)
    for (const WorkloadSpec& spec : family)
      if (spec.checker.name == name) return spec;
  static std::map<std::string, WorkloadSpec> programs;
  if (std::filesystem::exists(name))
    return programs.try_emplace(name, program_workload(name)).first->second;
  throw UsageError(
      fmt::format("there is no workload '{}' and no such file; choose one of {}, or the path of a "
                  "custom workload",
                  name, join(workload_names(), ", ")));
}

}  // namespace eddy
