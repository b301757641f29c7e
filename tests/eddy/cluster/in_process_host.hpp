#pragma once

// Runs a node as an object in eddy's own process.

#include <memory>
#include <string>
#include <vector>

#include "glomers/node.hpp"
#include "glomers/program.hpp"
#include "tests/eddy/cluster/network.hpp"
#include "tests/eddy/cluster/node_host.hpp"

namespace eddy {

/// The node's handlers take no virtual time. Its exceptions are rethrown as NodeFailure.
class InProcessHost : public NodeHost {
 public:
  /// `lateness` delays its timers, as on a busy machine. `scheduler` may be null.
  InProcessHost(EventLoop& loop, Random random, glomers::Install install, const std::string& id,
                const NodeLog::Options& log, OnMessage on_message, Latency lateness = {},
                Scheduler* scheduler = nullptr)
      : NodeHost(id, log, std::move(on_message)),
        loop_(loop),
        random_(random),
        install_(std::move(install)),
        lateness_(lateness),
        scheduler_(scheduler) {}

  void start() override;
  void kill() override;
  void pause() override;
  void resume() override;
  void set_clock_rate(double rate) override;
  void deliver(const Message& message) override;

 private:
  Time step_time() const;
  void handle(const Message& message, Time received);
  void run_step(const std::function<void()>& step);
  void set_alarm();
  void run_timers(Time due);

  EventLoop& loop_;
  Random random_;
  glomers::Install install_;
  Latency lateness_;
  Scheduler* scheduler_;

  std::unique_ptr<glomers::Node> node_;  ///< null: dead
  bool has_started_ = false;             ///< at least once
  bool paused_ = false;
  std::vector<Message> waiting_;  ///< messages that arrived during the pause
  Time last_step_{0};             ///< by the node's clock
  int steps_at_this_time_ = 0;
  TimerId alarm_ = {};  ///< for the node's next timer
  SkewedClock clock_;
};

}  // namespace eddy
