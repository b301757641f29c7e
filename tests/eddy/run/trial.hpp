#pragma once

// A trial is one execution of a test. It records what happened, and is then checked.

#include <map>
#include <optional>
#include <set>
#include <string>

#include "tests/eddy/check/results.hpp"
#include "tests/eddy/cluster/cluster.hpp"
#include "tests/eddy/run/options.hpp"

namespace eddy {

/// How a trial ended: with the results of its checks, or with an error.
struct TrialResult : HistoryResult {
  enum class Status { passed, inconclusive, failed };

  /// Whether faults account for the operations that never succeeded.
  bool is_explained_by_faults = false;
  std::string error = {};                        ///< why the trial ended early, if it did
  std::optional<NodeFailure> node_failure = {};  ///< set if a node caused the error

  bool ended_by(FailureKind kind) const { return node_failure && node_failure->kind == kind; }
  /// A trial is inconclusive if faults left too little to check, and nothing else is wrong. That
  /// requires a fault during or shortly before each operation of a type that never succeeded. An
  /// explored trial's main phase counts as a fault.
  Status status() const;
  /// Returns one line: the error, or the first explanation.
  std::string why() const;
  /// Returns those that the verdict shows: the first explanation of each of the first few kinds.
  std::vector<Explanation> main_explanations() const;
  /// Identifies the first finding, or the node's failure, without the details that vary.
  std::string signature() const;
  /// Whether the other trial has the same verdict and the same signature.
  /// This one may have further anomalies, since one bug often causes several. The exception is
  /// `stats` (no operation of some type succeeded), which merely removing operations can cause.
  bool fails_like(const TrialResult& other) const;
  /// Like fails_like(), but equates `lost` with `disagreement`. Which of them a missing value
  /// causes may depend only on the node that is read last.
  bool resembles(const TrialResult& other) const;
};

struct Trial {
  Test test;
  History history;
  Violations violations;
  Notes node_notes;         ///< warnings about the nodes' behaviour
  std::string over_budget;  ///< describes the traffic if the budget of messages ended the trial
  Traffic traffic;
  /// Whether nodes and services stopped sending in the end, apart from probes for crashed nodes.
  /// Set only in virtual time, and only with --quiescent.
  std::optional<bool> quiescent;
  Phase phase = Phase::main;  ///< the last one that began

  bool nodes_started = false;   ///< all nodes have replied to `init`
  bool was_explored = false;    ///< a TrialDriver ran it, so the history may lack some faults
  Time began{0};                ///< the event loop's time at time 0 of the history
  Time main_phase_duration{0};  ///< how long the load lasted
  Time max_timer_delay{0};      ///< EventLoop::max_timer_delay() since the first operation

  TrialResult result;

  /// Sets `over_budget`, and completes the operations in flight with unknown outcomes.
  void cut_short(Time now, const std::string& why);
  /// Returns the number of invocations per second.
  double rate() const;
  /// Whether the machine was too busy to measure latencies.
  bool was_busy() const { return max_timer_delay >= 20ms; }
  /// Returns the indices of the invocations and completions that the explanations mention.
  std::set<std::int64_t> mentioned_ops(const std::vector<Explanation>& explanations) const;
  std::set<std::int64_t> mentioned_ops() const { return mentioned_ops(result.explanations); }
};

std::vector<const Op*> main_invocations(const Trial& trial);

/// How often each fault was injected while there were nodes or traffic for it to act on.
using FaultCounts = std::map<FaultKind, std::uint64_t>;
FaultCounts count_effective_faults(const Trial& trial);

/// Checks a trial that ran to completion.
TrialResult check_trial(const Trial& trial);

/// Returns the result of a trial that ended with this error, which may be a NodeFailure.
TrialResult result_of_error(const Test& test, const std::exception& error);

/// Adds notes about options. They never vary between trials, so each is its own topic.
void add_notes(const Strings& texts, Notes& notes);

/// Sets the note about those of the test's faults that are not among the `effective` ones, or
/// removes it if there are none.
void note_idle_faults(const FaultKinds& faults, const FaultCounts& effective, Notes& notes);

}  // namespace eddy
