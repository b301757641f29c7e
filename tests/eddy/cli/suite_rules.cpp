#include "tests/eddy/cli/suite_rules.hpp"

#include <unistd.h>

#include <algorithm>
#include <set>
#include <vector>

#include "tests/eddy/report/store.hpp"

namespace eddy {
namespace {

std::string workload_of(const std::filesystem::path& program) {
  constexpr std::string_view prefix = "maelstrom-";
  std::string name = program.stem();
  std::ranges::replace(name, '_', '-');
  if (name.starts_with(prefix)) name.erase(0, prefix.size());
  if (name == "counter") return "g-counter";
  return name == "txn" ? "txn-rw-register" : name;
}

bool lacks_only_availability(const Json& results) {
  std::set<std::string> sources;
  for (const Json& each : results.value("explanations", Json::array()))
    sources.insert(each.value("source", ""));
  sources.erase(causes_source);
  return sources.size() == 1 && sources.contains(availability_check);
}

}  // namespace

std::filesystem::path find_program(const std::filesystem::path& directory,
                                   const std::string& workload) {
  std::vector<std::filesystem::path> found;
  for (const std::filesystem::path& file : std::filesystem::directory_iterator(directory))
    if (workload_of(file) == workload && is_regular_file(file) && access(file.c_str(), X_OK) == 0)
      found.push_back(absolute(file));
  return found.size() == 1 ? found[0] : "";
}

void judge_part(const Json& results, SuitePart& part) {
  using enum SuitePart::Status;
  const Json verdict = results.value("valid", Json());
  part.status = verdict == true ? valid : verdict == false ? invalid : unknown;
  if (results.contains("error")) part.status = error;
  part.why = results.value("why", "");
  part.notes = results.value("notes", Strings());

  const auto value_of = [&](const std::string& name) {
    const Json value = results.value(*find_metric(name), Json());
    return value.is_number() ? std::optional(value.get<double>()) : std::nullopt;
  };
  part.metrics = part.status == error ? std::vector<PartMetric>() : part.limits;
  for (const std::string name : {"msgs/op", "bytes/op", "lag-s"})
    if (value_of(name) && std::ranges::count(part.limits, name, &PartMetric::name) == 0)
      part.metrics.push_back({name});
  bool exceeds_count = false;  // of messages or bytes
  for (PartMetric& metric : part.metrics) {
    metric.value = value_of(metric.name);
    if (!metric.meets_limit() && part.status == valid) part.status = over_limit;
    exceeds_count |= !metric.meets_limit() && !metric.is_time();
  }

  // A busy machine rarely changes message counts, so exceeding one is not worth a rerun.
  const bool was_busy = results.value("was-busy", false);
  part.may_rerun =
      was_busy && !exceeds_count && (part.status == over_limit || lacks_only_availability(results));
  if (was_busy && part.status == over_limit) {
    part.status = unknown;
    part.why = "the machine was busy, so these metrics are unreliable";
  }
}

}  // namespace eddy
