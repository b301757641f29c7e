// The host of a node whose processes the tracer runs.

#include "tests/eddy/cluster/traced/tracer.hpp"

namespace eddy {
namespace {

class TracedHost : public ProcessHost {
 public:
  TracedHost(Tracer& tracer, Random random, const Strings& command, const std::string& id,
             const NodeLog::Options& log, OnMessage on_message, bool power_fails)
      : ProcessHost(tracer, command, id, log, std::move(on_message)),
        tracer_(tracer),
        node_(*this, random) {
    node_.directory = directory() / "";
    if (power_fails) node_.disk = std::make_unique<Disk>(directory());
    tracer_.add(node_);
  }
  ~TracedHost() override {
    tracer_.kill(node_);  // even if it was interrupted while starting
    kill();
    tracer_.remove(node_);
  }

  void kill() override {
    ProcessHost::kill();
    node_.paused = false;
  }
  void pause() override { node_.paused = true; }
  void resume() override { node_.paused = false; }
  void set_clock_rate(double rate) override { node_.clock.set_rate(rate, tracer_.now()); }
  void reseed(Random random) override { node_.random = random; }
  Strings lose_unsynced() override {
    Strings changed;
    node_.use_disk([&](Disk& disk) { changed = disk.lose_unsynced(node_.random); });
    return changed;
  }
  void deliver(const Message& message) override {
    ProcessHost::deliver(message);
    write_input();
  }
  std::string note() const override {
    if (!node_.outside_file.empty())
      return "wrote to " + node_.outside_file + ", outside its directory: " +
             (node_.disk ? "power failures do not affect that file, and " : "") +
             "other nodes and seeds see the same file, so a seed may not repeat";
    if (!node_.nondeterminism.empty()) return node_.nondeterminism + ", so a seed may not repeat";
    if (node_.was_slowed_down)
      return "printed continuously, so eddy slowed it down; leave out --simulate for full speed";
    if (std::error_code error; node_.disk && !node_.syncs_names && !is_empty(directory(), error))
      return "never synced a directory: POSIX lets a power failure remove even its synced files, "
             "but eddy keeps them, as ext4 does";
    return ProcessHost::note();
  }

 private:
  pid_t start_process(const Strings& command, Streams streams) override {
    const pid_t pid = tracer_.fork_process(node_, command.front());
    if (pid == 0) execute(command, streams);
    return pid;
  }
  int end_process(bool /*is_exiting*/) override {
    tracer_.kill(node_);
    return node_.status.value_or(0);
  }

  // Each of these may unblock a thread that waits for the pipe.
  void write_input() override {
    ProcessHost::write_input();
    tracer_.offer_input(node_);
  }
  void read_output() override {
    tracer_.wake_soon(node_);
    ProcessHost::read_output();
  }
  void read_log() override {
    tracer_.wake_soon(node_);
    ProcessHost::read_log();
  }

  Tracer& tracer_;
  TracedNode node_;
};

}  // namespace

std::unique_ptr<NodeHost> Tracer::make_host(Strings command, const std::string& id,
                                            const NodeLog::Options& log,
                                            NodeHost::OnMessage on_message) {
  return std::make_unique<TracedHost>(*this, random_.split(), command, id, log,
                                      std::move(on_message), power_fails_);
}

std::unique_ptr<TracedLoop> make_traced_loop(std::uint64_t seed, Latency lateness,
                                             bool power_fails) {
  return std::make_unique<Tracer>(seed, lateness, power_fails);
}

}  // namespace eddy
