// The seed alone determines a run of traced nodes, whatever the machine is doing.

#include "tests/catch.hpp"
#include "tests/eddy/check/text.hpp"
#include "tests/eddy/cluster/os.hpp"
#include "tests/eddy/cluster/tests/test_traced_nodes.hpp"

using namespace eddy;
using glomers::Json;

TEST_CASE("the same seed gives the same run, and another one another") {
  NEEDS_REPEATABLE_TRACING();
  const std::string program =
      "import random\n"
      "say([os.listdir(), os.listdir(os.environ['TMPDIR']), list(os.environ)])\n"
      "open(os.environ['TMPDIR'] + '/file', 'w').close()\n"
      "urandom = open('/dev/urandom', 'rb')\n"
      "while True:\n"
      "  time.sleep(random.random())\n"
      "  say([random.random(), urandom.read(8).hex(), hash('a'), os.getpid(), id(say), "
      "time.time()])";
  const auto log = [&](std::uint64_t seed, const std::string& variable) {
    setenv("EDDY_TEST", variable.c_str(), 1);
    TracedNodes nodes({program, program}, seed);
    nodes.run_for(20s);
    return nodes.log;
  };
  const std::string first = log(1, "");
  CHECK(contains(first, "n1"));
  CHECK(log(1, std::string(9000, 'x')) == first);
  CHECK(log(2, "") != first);
}

TEST_CASE("a read that sleeps in the kernel returns the first message alone in each run") {
  NEEDS_TRACING();
  // Deno reads a duplicate of its standard input, so the tracer does not emulate the wait.
  TracedNodes nodes({"file = os.dup(0)\nwhile True: say(os.read(file, 65536).count(b'\\n'))"});
  nodes.run_for(1s);
  for (int round = 0; round < 50; ++round) {
    nodes.said.clear();
    for (int i = 0; i < 3; ++i) nodes.hosts[0]->deliver({"c1", "n0", {}});
    nodes.run_for(100ms);
    REQUIRE(nodes.said == std::vector<Json>{1, 2});
  }
}

TEST_CASE("a run stays the same if a thread enters a call just before the tracer interrupts it") {
  NEEDS_TRACING();
  const auto log = [](Time stall) {
    TracedNodes nodes({"while True: sum(range(3_000_000)); select.poll().poll(200); say(0)"});
    nodes.run_for(100ms);
    nodes.loop->on_busy = [stall](const auto&...) { std::this_thread::sleep_for(stall); };
    nodes.run_for(600ms);
    REQUIRE(nodes.said.size() == 3);
    return nodes.log;
  };
  CHECK(log(500ms) == log(0ms));
}

TEST_CASE("a run stays the same however soon a thread refills its output pipe") {
  NEEDS_TRACING();
  for (const std::string print :
       {"os.write(1, line * 3)",                                    // a long write blocks
        "os.write(1, line * 2); say(time.time()); time.time()"}) {  // a short one does
    const auto log = [&](Time stall) {
      const std::string program = R"(
line = json.dumps({'src': 'n0', 'dest': 'c1', 'body': 0}).ljust(32767).encode() + b'\n'
os.sched_setscheduler(0, os.SCHED_BATCH, os.sched_param(0))  # so it does not preempt the tracer
for _ in sys.stdin: )" + print;
      TracedNodes nodes({program, program, program});
      nodes.stall_per_message = stall;
      for (int round = 0; round < 20; ++round) {
        for (const auto& host : nodes.hosts) host->deliver({"c1", "n0", {}});
        nodes.run_for(1s);
      }
      REQUIRE(nodes.said.size() == 180);
      return nodes.log;
    };
    INFO(print);
    CHECK(log(1ms) == log(0ms));
  }
}

TEST_CASE("nodes need not measure the frequency of the cycle counter") {
  NEEDS_REPEATABLE_TRACING();
  SKIP_UNLESS(fs::exists("/sys/devices/system/cpu/cpu0"), "/sys is not mounted");
  TracedNodes nodes(
      {"say(open('/sys/devices/system/cpu/cpu0/tsc_freq_khz').read()); time.sleep(1e9)"});
  nodes.run_for(1s);
  CHECK(nodes.said == std::vector<Json>{"3000000\n"});
}

TEST_CASE("what a thread changes while it spins looks the same in each run") {
  NEEDS_TRACING();
  const auto log = [] {
    TracedNodes nodes({"os.execv('" SPINNING_PROGRAM "', ['spin'])"});
    nodes.run_for(400ms);
    return nodes.log;
  };
  const std::string first = log();
  CHECK(contains(first, "n0"));
  for (int run = 0; run < 3; ++run) CHECK(log() == first);
}

TEST_CASE("the files of the system do not decide a run") {
  NEEDS_TRACING();
  const auto log = [](const std::string& reads) {
    TracedNodes nodes(
        {"file = os.open('/proc/self/mountinfo', os.O_RDONLY)\n"
         "for _ in range(" +
         reads +
         "): os.read(file, 10)\n"
         "say(time.time()); time.sleep(1e9)"});
    nodes.run_for(1s);
    REQUIRE(nodes.said.size() == 1);
    return nodes.log;
  };
  CHECK(log("1") == log("9"));
}

TEST_CASE("a note names what the seed does not decide") {
  NEEDS_TRACING();
  for (const auto& [program, note] : {
           std::pair("open('/proc/sys/kernel/random/uuid').read()", "random/uuid"),
           std::pair("timer = ctypes.c_void_p()\n"
                     "libc.timer_create(1, None, ctypes.byref(timer))\n"
                     "libc.timer_settime(timer, 0, (ctypes.c_long * 4)(0, 0, 3600, 0), None)",
                     "timer_create"),
           std::pair("os.execv('" SPINNING_PROGRAM "', ['spin'])", "busy-waited"),
       }) {
    TracedNodes nodes({program + std::string("\ntime.sleep(1e9)")});
    nodes.run_for(200ms);
    CHECK(contains(nodes.hosts[0]->note(), note));
  }
}
