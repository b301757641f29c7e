// A node for several workloads that makes one mistake outside its protocol. The
// argument names it. A simulator notices these only if it runs the program as it is.

#include <fcntl.h>
#include <unistd.h>

#include <atomic>
#include <chrono>
#include <csignal>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <future>
#include <iostream>
#include <mutex>
#include <random>
#include <set>
#include <thread>

#include "glomers/services.hpp"

using namespace glomers;

namespace {

std::set<Json> values;  // the nodes never send them to each other

void compute_for(Time cpu_time) {
  const std::clock_t end = std::clock() + cpu_time / 1ms * (CLOCKS_PER_SEC / 1000);
  while (std::clock() < end) continue;
}

void err_at_start(const std::string& how) {
  if (how == "start-exit") std::exit(0);
  if (how == "start-crash") std::raise(SIGSEGV);
  if (how == "start-throw") throw 7;
  if (how == "big-table") values.insert(std::string(8 << 20, 'x'));
  if (how == "daemon" && fork() == 0 && setsid() > 0) std::exit(static_cast<int>(sleep(100)));
  if (how == "child" && fork() == 0)
    for (;;) pause();
}

void err_in_handler(const std::string& how, Node& node) {
  static std::mutex mutex;
  if (how == "cout") std::cout << "debug: got a request" << std::endl;
  if (how == "no-newline") std::cout << "debug";
  if (how == "sleep") sleep(6);
  if (how == "nap") usleep(300'000);
  if (how == "compute") compute_for(300ms);
  if (how == "deadlock") {
    mutex.lock();
    mutex.lock();
  }
  if (how == "future") {
    std::promise<void> written;
    lin_kv(node).write("k", 1, [&](const RpcResult&) { written.set_value(); });
    written.get_future().wait();
  }
  if (how == "child") {
    std::ofstream(std::getenv("CARELESS_WAITS")) << "yes";
    for (;;) usleep(1000);
  }
  if (how == "two-invariants") {  // the second breaks only in a cluster that the user never runs
    static int count = 0;
    ensure(++count < 4, "log: invariant 1");
    ensure(node.ids().size() > 1, "log: invariant 2");
  }
  if (how == "random") node.log(std::to_string(std::random_device("/dev/urandom")()));
  if (how == "recent-epoch") ensure(node.wall_clock() > 1'893'456'000s, "2030 has begun");
  if (const char* const value = std::getenv("CARELESS_FAILS")) throw std::runtime_error(value);
  if (how == "abort") std::abort();
  if (how == "overflow")
    node.log(std::to_string(std::make_unique<char[]>(1).get()[node.index() + 1]));
}

/// A set for one node, with a journal in $TMPDIR.
void serve_set(Node& node, bool syncs) {
  const auto path = std::filesystem::temp_directory_path() / "journal";
  const int journal = open(path.c_str(), O_RDWR | O_CREAT | O_APPEND, 0600);
  off_t size = 0;
  for (int element; read(journal, &element, sizeof element) == sizeof element;
       size += sizeof element)
    values.insert(element);
  ensure(ftruncate(journal, size) == 0 && fsync(journal) == 0, "a torn record can be removed");
  node.on("add", [=, &node](const Message& request) {
    const int element = request.body.at("element");
    ensure(write(journal, &element, sizeof element) > 0, "the disk has room");
    if (syncs) fsync(journal);
    values.insert(element);
    node.reply(request, {{"type", "add_ok"}});
  });
}

/// Registers for one node, which are saved only when a key is added.
void serve_registers(Node& node) {
  static std::map<int, Json> registers;
  if (std::ifstream file("registers"); file) Json::parse(file).get_to(registers);
  node.on("txn", [&](const Message& request) {
    Json txn = request.body.at("txn");
    const std::size_t key_count = registers.size();
    for (Json& op : txn) {
      if (op[0] == "w") registers[op[1]] = op[2];
      if (registers.contains(op[1])) op[2] = registers[op[1]];
    }
    if (registers.size() > key_count) std::ofstream("registers") << Json(registers);
    node.reply(request, {{"type", "txn_ok"}, {"txn", txn}});
  });
}

/// Ids that tell incarnations apart by Node::now(), although it starts at 0 in each of them.
void serve_ids(Node& node) {
  static std::int64_t last_id = 0;
  node.on_init([&] { last_id = node.now() / 1ms * 1000; });
  node.on("generate", [&](const Message& request) {
    node.reply(request, {{"type", "generate_ok"}, {"id", ++last_id}});
  });
}

}  // namespace

int main(int argc, char** argv) {
  const std::string how = argc > 1 ? argv[1] : "";
  err_at_start(how);
  Node node;
  const bool is_set = how.ends_with("journal");
  if (is_set) serve_set(node, how != "unsynced-journal");
  serve_registers(node);
  serve_ids(node);

  bool has_topology = false;
  if (how == "early-timer")
    node.on_init([&] { node.after(100ms, [&] { ensure(has_topology, "the peers are known"); }); });

  std::atomic<int> ticks = 0;
  if (how == "thread")
    std::thread([&] {
      for (;; ++ticks) std::this_thread::sleep_for(100ms);
    }).detach();

  node.on("echo", [&](const Message& request) {
    err_in_handler(how, node);
    // Both are true only if the simulation leaves out the thread or the system's clock.
    const bool has_stalled = how == "thread" && node.now() > 1s && ticks == 0;
    const bool is_off =
        how == "clock" && std::abs(std::time(nullptr) - node.wall_clock() / 1s) > 60;
    node.reply(request, {{"type", "echo_ok"},
                         {"echo", has_stalled || is_off ? Json() : request.body.at("echo")}});
    if (how == "throw") throw std::out_of_range("no such peer");
  });
  node.on("topology", [&](const Message& request) {
    has_topology = true;
    node.reply(request, {{"type", "topology_ok"}});
  });
  node.on("broadcast", [&](const Message& request) {
    values.insert(request.body.at("message"));
    node.reply(request, {{"type", "broadcast_ok"}});
  });
  node.on("read", [&](const Message& request) {
    node.reply(request, {{"type", "read_ok"}, {is_set ? "value" : "messages", values}});
  });
  return node.run();
}
