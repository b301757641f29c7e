#include "tests/eddy/report/summary.hpp"

#include <fmt/format.h>

#include <sstream>

namespace eddy {
namespace {

constexpr std::size_t max_explanations = 3;

void write_verdict(std::ostream& out, const Results& results) {
  if (!results.error.empty()) {
    out << "error       " << results.error << '\n';
    return;
  }
  constexpr const char* names[] = {"valid", "unknown", "INVALID"};
  out << fmt::format("verdict     {}\n", names[static_cast<int>(results.verdict)]);
  const std::vector<Explanation>& explanations = results.explanations;
  for (std::size_t i = 0; i < explanations.size(); ++i) {
    out << (i == 0 ? "why         " : "            ");
    if (i == max_explanations) {
      out << fmt::format("and {} more, see the report\n", explanations.size() - i);
      break;
    }
    out << joined(lines_of(explanations[i]), "\n              - ") << '\n';
  }
}

void write_notes(std::ostream& out, const Results& results) {
  for (const std::string& note : results.notes) out << "note        " << note << '\n';
  if (results.passed())
    for (const auto& [kind, note] : strict_only_notes(results))
      if (kind != "silenced") out << "note        " << note << '\n';  // that has a note already
}

void write_operations(std::ostream& out, const Results& results) {
  const OperationStats all = sum_of(results.stats);
  out << fmt::format("operations  {} (ok {}, fail {}, info {})\n", all.count(), all.ok, all.fail,
                     all.info);
}

void write_traffic(std::ostream& out, const Trial& trial) {
  const Traffic& traffic = trial.traffic;
  if (const double target = trial.options.rate; target > 0)
    out << fmt::format("rate        {:.2f} of {:.2f} operations per second\n", trial.rate(),
                       target);
  out << fmt::format("messages    {} in all, {} between servers",
                     traffic.clients.sent + traffic.servers.sent, traffic.servers.sent);
  if (traffic.operations > 0)
    out << fmt::format(", {:.2f} per operation", traffic.messages_per_operation());
  out << fmt::format("\nbytes       {} between servers", traffic.server_bytes);
  if (traffic.operations > 0)
    out << fmt::format(", {:.0f} per operation", traffic.bytes_per_operation());
  out << '\n';
}

void write_latencies(std::ostream& out, const Results& results) {
  for (const auto& [f, each] : results.stats)
    if (each.ok > 0)
      out << fmt::format("latency     {}: median {:.2f}, p99 {:.2f}, max {:.2f} ms\n", f,
                         each.p50_ms, each.p99_ms, each.max_ms);
  out << results.workload.summary;
}

}  // namespace

std::string summary(const Trial& trial) {
  std::ostringstream out;
  write_verdict(out, trial.results);
  write_notes(out, trial.results);
  if (!trial.results.passed()) return out.str();  // its figures are in the report
  write_operations(out, trial.results);
  write_traffic(out, trial);
  write_latencies(out, trial.results);
  return out.str();
}

std::string summary(const Results& results) {
  std::ostringstream out;
  write_verdict(out, results);
  write_notes(out, results);
  write_operations(out, results);
  write_latencies(out, results);
  return out.str();
}

}  // namespace eddy
