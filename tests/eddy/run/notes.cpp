#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "tests/eddy/faults/nemesis.hpp"
#include "tests/eddy/run/results.hpp"
#include "tests/eddy/traced/traced_loop.hpp"

namespace eddy {
namespace {

std::string note_on_idle_faults(const TestOptions& options) {
  const Words idle = faults_with(FaultKind::between_nodes, options.faults);
  if (idle.empty() || options.node_count > 1) return "";
  return fmt::format("--nemesis {} did nothing: with one node there is no link between nodes",
                     joined(idle, ", "));
}

std::string note_on_load(const TestOptions& options, const Results& results,
                         const History& history) {
  if (options.rate == 0 || options.operations) return "";
  // More clients would only wait, too, if nodes do not reply although they are alive.
  const bool nodes_stop = !faults_with(FaultKind::stops, options.faults).empty();
  const auto is_timeout = [](const Op& op) { return op.error == "net-timeout"; };
  if (!nodes_stop && std::any_of(history.begin(), history.end(), is_timeout)) return "";
  const double share = results.rate / options.rate;
  // Pauses are at most twice as long as their mean, so more than half begin if clients are free.
  if (share > 0.5) return "";
  return fmt::format(
      "clients reached only {:.1f} % of the target rate (--rate), because all of them were waiting "
      "for replies: use more, as with --concurrency 20n",
      100 * share);
}

/// The first reply that matched no request.
std::string note_on_uncorrelated_replies(const History& history) {
  for (const Op& op : history)
    if (op.error.is_array() && op.error[0] == "net-timeout") return op.error[1];
  return "";
}

std::string note_on_delays(std::size_t count) {
  if (count == 0) return "";
  return fmt::format(
      "{} replies came after their client had given up, because the network had delayed the "
      "requests. Maelstrom would ignore these nodes from then on",
      count);
}

std::string note_on_lateness(const Lateness& lateness) {
  if (!lateness.matters()) return "";
  return fmt::format(
      "the machine was busy: eddy woke up to {} ms late, and latencies may be too long by as much",
      std::lround(glomers::to_ms(lateness.wake)));
}

/// Maelstrom's verdict, if it would differ.
std::string note_on_maelstrom(const Results& results) {
  if (results.passed() || !results.passes_maelstrom) return "";
  const std::set<std::string> kinds = results.anomalies();
  return "Maelstrom would call this test valid: it does not report " + joined(kinds, ", ");
}

}  // namespace

std::vector<std::string> notes(const TestOptions& options) {
  std::vector<std::string> notes = options.remarks;
  notes.push_back(note_on_idle_faults(options));
  if (is_traced(options)) notes.push_back(why_not_repeatable());
  std::erase(notes, "");
  return notes;
}

std::vector<std::string> notes(const TestOptions& options, const Recording& recording,
                               const Results& results) {
  std::vector<std::string> notes;
  if (results.passed()) {  // otherwise the explanations have this
    for (const auto& [kind, findings] : results.others.at("late-replies").findings)
      for (const Finding& finding : findings) notes.push_back(finding.text);
    notes.push_back(note_on_uncorrelated_replies(recording.history));
  }
  for (const std::string& note : eddy::notes(options)) notes.push_back(note);
  notes.insert(notes.end(), recording.notes.begin(), recording.notes.end());
  notes.push_back(note_on_load(options, results, recording.history));
  notes.push_back(note_on_delays(recording.delayed_replies));
  notes.push_back(note_on_lateness(recording.lateness));
  notes.push_back(note_on_maelstrom(results));
  std::erase(notes, "");
  return notes;
}

}  // namespace eddy
