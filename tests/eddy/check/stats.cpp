#include "tests/eddy/check/stats.hpp"

namespace eddy {

StatsByF operation_stats(const History& history) {
  StatsByF by_f;
  std::map<std::string, std::vector<double>> latencies_ms;
  const std::vector<std::size_t> pairs = pair_ops(history);
  for (std::size_t i = 0; i < history.size(); ++i) {
    const Op& op = history[i];
    if (op.process == nemesis_process || op.type == OpType::invoke) continue;
    OperationStats& stats = by_f[op.f];
    ++(op.type == OpType::ok ? stats.ok : op.type == OpType::fail ? stats.fail : stats.info);
    if (op.type == OpType::ok)
      latencies_ms[op.f].push_back(glomers::to_ms(Time(op.time_ns - history[pairs[i]].time_ns)));
  }
  for (auto& [f, sorted] : latencies_ms) {
    std::ranges::sort(sorted);
    OperationStats& stats = by_f[f];
    stats.p50_ms = quantile(sorted, 0.5);
    stats.p95_ms = quantile(sorted, 0.95);
    stats.p99_ms = quantile(sorted, 0.99);
    stats.max_ms = sorted.back();
  }
  return by_f;
}

OperationStats sum_of(const StatsByF& stats) {
  OperationStats sum;
  for (const auto& [f, each] : stats)
    sum = {sum.ok + each.ok, sum.fail + each.fail, sum.info + each.info};
  return sum;
}

double achieved_rate(const History& history, Time main_phase) {
  const auto begun = std::ranges::count_if(history, [&](const Op& op) {
    return op.process != nemesis_process && op.type == OpType::invoke &&
           op.time_ns < main_phase.count();
  });
  return 1000 * static_cast<double>(begun) / glomers::to_ms(main_phase);
}

}  // namespace eddy
