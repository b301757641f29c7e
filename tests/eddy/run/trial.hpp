#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tests/eddy/check/faults.hpp"
#include "tests/eddy/check/results.hpp"
#include "tests/eddy/cluster/cluster.hpp"
#include "tests/eddy/run/options.hpp"

namespace eddy {

/// The time between the end of the last fault and the final operations.
inline constexpr Time recovery_time = 10s;

/// One run of a test: its options, what happened, and the verdict.
struct Trial {
  TestOptions options;
  History history;
  Violations violations;
  std::vector<std::string> node_notes;  ///< about what the nodes sent and did
  Traffic traffic;
  /// Whether nodes and services stopped sending after the test, apart from probes for crashed
  /// nodes. Only in virtual time, and not for nodes with heartbeats.
  std::optional<bool> quiescent;
  /// Whether all nodes had the same state in the end. Only in virtual time, for kafka and
  /// transactions.
  std::optional<bool> converged;
  std::optional<std::int64_t> first_final;  ///< the index at which the final operations begin

  bool nodes_started = false;  ///< all have replied to `init`
  bool was_directed = false;   ///< by a Director, whose faults are not all in the history
  Time began{0};               ///< when the history's time is 0, by the event loop's clock
  Time main_phase{0};          ///< for how long operations were begun
  Time lag{0};                 ///< see EventLoop::lag(); since the first operation

  Results results;

  /// Operations per second that began.
  double rate() const { return achieved_rate(history, main_phase); }
  /// Whether the machine was too busy to measure latencies.
  bool was_busy() const { return lag >= 20ms; }
  /// The indices of both halves of each operation that an explanation names.
  std::set<std::int64_t> mentioned_ops() const;
};

/// The faults of a test, without those that affected no node, or that apply to messages of a kind
/// that nobody sent.
std::vector<FaultSpan> effective_faults(const Trial& trial);

/// Judges a trial that has run to its end.
Results check_test(const Trial& trial);

/// The results of a test that an error ended.
Results results_of_error(const TestOptions& options, const std::string& error);

/// What the user should know besides the verdict, such as options without effect, or a machine that
/// was too busy to measure latencies. Sentences without a full stop.
std::vector<std::string> notes(const TestOptions& options);
std::vector<std::string> notes(const Trial& trial, const Results& results);

}  // namespace eddy
