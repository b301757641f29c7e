#pragma once

// Runs a node that is linked into the test program, which is faster than running a process.

#include <memory>

#include "glomers/testing.hpp"
#include "tests/eddy/cluster/stepped_host.hpp"

namespace eddy {

class LinkedHost : public SteppedHost {
 public:
  LinkedHost(const Options& options, glomers::Install install)
      : SteppedHost(options), install_(std::move(install)) {}

 private:
  void start_node(std::uint64_t seed, Time wall_clock_offset) override {
    node_ = glomers::Host::make_node(
        {seed, wall_clock_offset, [this](const std::string& line) { log_.write(line + '\n'); }});
    install_(*node_);
  }

  void end_node() override { node_.reset(); }

  Step handle_message(const Message& message, Time now, Time received) override {
    return run_step([&] { host().deliver(message, now, received); });
  }

  Step run_due_timers(Time now) override {
    return run_step([&] { host().advance(now); });
  }

  Step run_step(const std::function<void()>& step) {
    try {
      step();
    } catch (const glomers::InvariantError& error) {
      node_->log(error.what());
      fail_invariant(error.invariant);
    }
    return {host().take_output(), host().next_due()};
  }

  glomers::Host host() { return glomers::Host(*node_); }

  glomers::Install install_;
  std::unique_ptr<glomers::Node> node_;
};

}  // namespace eddy
