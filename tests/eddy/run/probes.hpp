#pragma once

// Probes examine the cluster after the final operations: do the nodes agree, and do they still
// accept writes? They come last, because a write may repair what a node has missed.

#include "tests/eddy/run/worker.hpp"

namespace eddy {

/// How long final operations and probes are retried, and the longest pause between two attempts.
inline constexpr Time max_retry_time = 15s;
inline constexpr Time max_retry_pause = 1s;

/// Sends one request at a time, and runs the event loop until it has completed. Only probes that
/// find something stay in the history.
class Prober {
 public:
  /// `ports` has one port to each node.
  Prober(const TrialContext& context, const Ports& ports) : context_(context), ports_(ports) {}

  /// Reports two survivors that reply differently to Workload::convergence_requests. A later call
  /// replaces the probes of an earlier one.
  CheckResult compare_nodes();

  /// Sends Workload::write_request to each survivor, until one does not accept it.
  void write_to_each_node();

 private:
  Op perform(std::size_t node, const std::function<ClientRequest()>& next_request);

  const TrialContext& context_;
  const Ports& ports_;
  History& history_ = context_.trial.history;
  const std::size_t size_without_probes_ = history_.size();
  Random random_{0};
  std::int64_t last_value_ = 1'000'000;  ///< higher than the values of the main phase
};

}  // namespace eddy
