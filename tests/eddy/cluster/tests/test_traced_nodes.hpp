#pragma once

#include <thread>

#include "tests/eddy/cluster/tests/test_tracing.hpp"

namespace eddy {

/// Python programs as nodes n0, n1, ... in virtual time. They print messages with say().
struct TracedNodes {
  explicit TracedNodes(const std::vector<std::string>& programs, std::uint64_t seed = 1,
                       bool power_fails = false)
      : loop(make_traced_loop(seed, {}, power_fails)) {
    const std::string start =
        "import ctypes, json, os, select, signal, socket, struct, subprocess, sys, threading, "
        "time\n"
        "libc = ctypes.CDLL(None)\n"
        "def say(what): os.write(1, (json.dumps({'src': 'n0', 'dest': 'c1', 'body': what}) + "
        "'\\n').encode())\n";
    for (const std::string& program : programs) {
      const std::string id = "n" + std::to_string(hosts.size());
      hosts.push_back(loop->make_host({{"/usr/bin/env", "python3", "-c", start + program}}, id, {},
                                      [this, id](const Message& message) {
                                        said.push_back(message.body);
                                        log += std::to_string(loop->now().count()) + ' ' + id +
                                               message.body.dump() + '\n';
                                        std::this_thread::sleep_for(stall_per_message);
                                      }));
      hosts.back()->start();
    }
  }

  void run_for(Time span) {
    loop->after(span, [this] { loop->stop(); });
    loop->run();
  }

  /// Returns the failure in which a node ends.
  std::string failure() {
    try {
      run_for(100'000s);
    } catch (const NodeFailure& failure) {
      return failure.what();
    }
    return "";
  }

  std::unique_ptr<TracedLoop> loop;
  std::vector<glomers::Json> said;
  std::string log;
  Time stall_per_message{0};  ///< real time in which the tracer does not run, as on a busy machine
  std::vector<std::unique_ptr<NodeHost>> hosts;
};

}  // namespace eddy
