#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "tests/eddy/check/faults.hpp"
#include "tests/eddy/cluster/traced/traced_loop.hpp"
#include "tests/eddy/run/trial.hpp"

namespace eddy {
namespace {

/// Whether the load was lower than --rate says because all clients were waiting for replies.
bool needs_more_clients(const TestOptions& options, const History& history, double rate) {
  if (options.rate == 0 || options.operations) return false;
  // More clients would only wait, too, if nodes do not reply although they are alive.
  const bool nodes_stop = !faults_with(FaultKind::stops, options.faults).empty();
  if (!nodes_stop && std::ranges::any_of(history, &Op::timed_out)) return false;
  // Pauses are at most twice as long as their mean, so more than half begin if clients are free.
  return rate / options.rate <= 0.5;
}

/// The faults that could have taken effect, but did not: by chance, or because the nodes sent no
/// messages that they apply to.
Words idle_faults(const TestOptions& options, const Trial& trial) {
  if (trial.was_directed) return {};
  Words idle = options.faults;
  for (const std::string& fault : impossible_faults(options)) std::erase(idle, fault);
  for (const FaultSpan& span : effective_faults(trial)) std::erase(idle, span.kind->name);
  return idle;
}

}  // namespace

std::vector<std::string> notes(const TestOptions& options) {
  std::vector<std::string> notes = options.remarks;
  if (const Words idle = impossible_faults(options); !idle.empty())
    notes.push_back(
        fmt::format("--nemesis {} did nothing: with one node there is no link between nodes",
                    joined(idle, ", ")));
  if (const std::string reason = why_module_is_traced(options); !reason.empty())
    notes.push_back(reason);
  if (is_traced(options) && !why_not_repeatable().empty()) notes.push_back(why_not_repeatable());
  return notes;
}

std::vector<std::string> notes(const Trial& trial, const Results& results) {
  const TestOptions& options = trial.options;
  std::vector<std::string> notes;
  if (results.passed()) {  // otherwise the explanations have this
    for (const Silenced& each : trial.violations.silenced)
      notes.push_back(each.node + ' ' + each.reason);
    const auto uncorrelated = std::ranges::find_if(trial.history, &Op::had_uncorrelated_reply);
    if (uncorrelated != trial.history.end()) notes.push_back(uncorrelated->error[1]);
  }
  for (const std::string& note : eddy::notes(options)) notes.push_back(note);
  if (const Words idle = idle_faults(options, trial); results.passed() && !idle.empty())
    notes.push_back(
        fmt::format("--nemesis {} did nothing in this test: no node or message was affected",
                    joined(idle, ", ")));
  notes.insert(notes.end(), trial.node_notes.begin(), trial.node_notes.end());
  for (const auto& [f, stats] : results.stats)
    if (stats.ok == 0 && stats.refused > 0)
      notes.push_back(fmt::format("no `{}` succeeded: the nodes refused {} of {}", f, stats.refused,
                                  stats.count()));
  if (needs_more_clients(options, trial.history, trial.rate()))
    notes.push_back(fmt::format(
        "clients reached only {:.1f} % of the target rate (--rate), because all of them were "
        "waiting for replies: use more, as with --concurrency 20n",
        100 * (trial.rate() / options.rate)));
  if (const std::size_t count = trial.violations.delayed_replies; count > 0)
    notes.push_back(fmt::format(
        "{} replies came after their client had given up, because the network had delayed the "
        "requests. Maelstrom would ignore these nodes from then on",
        count));
  if (!results.passed() && contains(options.faults, "crash-stop")) {
    if (options.crash_tolerance.empty() && !results.is_inconclusive() &&
        !declared_guarantees(options))
      notes.push_back(
          "this test demands that crashes lose nothing that was acknowledged. For a node that "
          "keeps "
          "its data in memory, add --crash-tolerance survivors");
    if (options.node_count == 2 && results.anomalies().contains("survivor-unavailable"))
      notes.push_back("one of two nodes is no majority: if the node needs one, use --node-count 3");
  }
  if (trial.was_busy())
    notes.push_back(
        fmt::format("the machine was busy: eddy woke up to {} ms late, and latencies may be too "
                    "long by as much",
                    std::lround(glomers::to_ms(trial.lag))));
  if (!results.passed() && results.passes_maelstrom)
    notes.push_back(fmt::format("Maelstrom would call this test valid: it does not report {}",
                                joined(results.anomalies(), ", ")));
  return notes;
}

}  // namespace eddy
