#pragma once

// The main phase of a trial: random operations and faults until the time limit.

#include <functional>
#include <vector>

#include "tests/eddy/cluster/nemesis.hpp"
#include "tests/eddy/run/worker.hpp"

namespace eddy {

/// Starts operations at random intervals, each on a random idle worker. As in Jepsen, an operation
/// that finds no idle worker waits for one, and delays those after it.
class MainPhase {
 public:
  MainPhase(const TrialContext& context, Workers& workers, Random load, Random nemesis,
            Random targeted_nemesis);

  /// Once the time limit has passed and the last operation has completed, heals all faults that
  /// are not permanent, and calls back.
  void start(std::function<void()> on_over);
  void observe(const NetworkEvent& event) { targeted_nemesis_.observe(event); }

 private:
  /// The workload's usual operations, or its crashes.
  struct OperationStream {
    Time mean_gap;
    bool restarts_client = false;
    Time due{0};
    bool is_due = false;
    bool was_blocked = false;  ///< the operation that is due found all workers busy
  };

  void schedule(OperationStream& stream, Time due);
  void dispatch();
  void perform(OperationStream& stream, const std::vector<Worker*>& idle);
  Time draw_gap(Time mean);
  void stop_load();
  void end_if_over();

  const TrialContext& context_;
  const TestOptions& options_ = context_.test.options;
  Workers& workers_;
  Random random_;
  FaultContext faults_;
  Nemesis nemesis_;
  TargetedNemesis targeted_nemesis_;
  std::vector<OperationStream> streams_;
  std::size_t drawn_ = 0;  ///< operations so far, including those that --operations skips
  bool has_skipped_ = false;
  bool is_stopped_ = false;
  std::function<void()> on_over_;  ///< null once it has been called
};

}  // namespace eddy
