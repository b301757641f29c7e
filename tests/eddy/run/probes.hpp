#pragma once

// Probes examine the cluster after the final operations: do the nodes agree, and do they still
// accept writes? Writes come last, because a write may repair what a node has missed.

#include "tests/eddy/cluster/services.hpp"
#include "tests/eddy/run/worker.hpp"

namespace eddy {

/// Probes all survivors at once, and runs the event loop until they are done. It only records the
/// operations; check_history() judges them.
class Prober {
 public:
  /// `ports` has one port to each node.
  Prober(const TrialContext& context, const Ports& ports) : context_(context), ports_(ports) {}

  /// Reads all data from each survivor, and does so again until they agree or a difference has
  /// lasted for Workload::max_lag. Returns false if a read still failed after its retries.
  bool read_until_settled(const CatchUp& catch_up);

  /// Writes to each survivor. The writes stay in the history only if one of them fails.
  void write_to_each_node();

 private:
  /// The client of one node.
  struct Session {
    NetworkPort& port;
    Client client;
    Probe probe;
    std::int64_t process;
  };

  bool has_final_reads() const;
  bool probe_survivors(const std::function<Probe()>& make_probe);
  void advance(Session& session, const Op& previous);
  void attempt(Session& session, const Invocation& invocation, Time deadline);
  std::int64_t new_process(std::int64_t worker);

  const TrialContext& context_;
  const Ports& ports_;
  const Checker& checker_ = context_.test.spec->checker;
  EventLoop& loop_ = context_.loop;
  History& history_ = context_.trial.history;
  Random random_{0};
  std::int64_t generation_ = 1'000'000;  ///< of processes; no worker gets this far
  std::size_t running_ = 0;              ///< sessions
  bool has_failed_ = false;
};

}  // namespace eddy
