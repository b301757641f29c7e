// In virtual time, eddy runs the program that the user names, and notices what it does wrong.

#include <sys/resource.h>

#include "glomers/lockstep.hpp"
#include "tests/catch.hpp"
#include "tests/eddy/cli/tests/test_command_line_runner.hpp"
#include "tests/eddy/cluster/tests/test_process_lives.hpp"
#include "tests/eddy/cluster/tests/test_tracing.hpp"
#include "tests/eddy/run/run.hpp"
#include "tests/eddy/search/seeds.hpp"

using namespace eddy;

namespace {

const std::string fuzz_careless =
    "fuzz --lockstep --jobs 1 --seed 1 --no-shrink --bin careless_node ";
const std::string test_careless =
    "test --lockstep --seed 1 --no-shrink --time-limit 2 --bin careless_node ";

TestOptions careless(const std::string& mistake) {
  TestOptions options;
  options.workload = "echo";
  options.bin = CARELESS_NODE;
  options.lockstep = true;
  options.node_arguments = {mistake};
  options.node_count = 1;
  options.time_limit_s = 2;
  return options;
}

}  // namespace

TEST_CASE("a file beside the program has no effect") {
  CommandLine eddy;
  fs::copy_file(BUILD "/broadcast/broadcast", eddy.directory() / "node.so");
  const std::string fuzz =
      "fuzz --lockstep --jobs 1 --seed 1 --seeds 20 --no-shrink -w broadcast --bin ./node";
  CHECK(eddy.run(fuzz) == 254);
  fs::copy_file(BUILD "/broadcast/naive_broadcast", eddy.directory() / "node");
  CHECK(eddy.run(fuzz) == 1);
}

TEST_CASE("nodes do not share global variables") {
  CommandLine eddy;
  CHECK(eddy.run(test_careless + "--strict -w broadcast --node-count 1") == 0);
  CHECK(eddy.run(test_careless + "--strict -w broadcast --node-count 2") == 1);
  CHECK(contains(eddy.output(), "lost"));
}

#if !HAS_SANITIZERS  // which hold on to memory
TEST_CASE("what nodes leak does not accumulate") {
  CommandLine eddy;
  CHECK(eddy.run(test_careless + "-w echo --node-count 1 --jobs 1 --seeds 50 -- big-table") == 0);
  rusage usage = {};
  getrusage(RUSAGE_CHILDREN, &usage);
#ifdef __APPLE__
  usage.ru_maxrss /= 1024;  // it counts bytes
#endif
  CHECK(usage.ru_maxrss < 200'000);  // 50 tables take 400,000 KiB
}
#endif

TEST_CASE("text on standard output fails a test, with or without a newline") {
  CommandLine eddy;
  for (const std::string mistake : {"cout", "no-newline"}) {
    CHECK(eddy.run(test_careless + "-w echo -- " + mistake) == 255);
    CHECK(contains(eddy.output(), "printed a line that is not a message"));
    CHECK(contains(eddy.output(), "offending output: debug"));
  }
}

TEST_CASE("a node that ends before it runs is named") {
  CommandLine eddy;
  for (const std::string mistake : {"start-exit", "start-crash", "start-throw"}) {
    CHECK(eddy.run(fuzz_careless + "-w echo -- " + mistake) == 254);
    CHECK(contains(eddy.output(), "lockstep protocol: node n0 "));
  }
}

TEST_CASE("a blocked node is named") {
  const std::string mistake = GENERATE("future", "deadlock", "sleep");
  const TrialResult result = run_trial(careless(mistake)).result;
  CHECK(result.why().starts_with("node n0 is blocked in a handler"));
}

TEST_CASE("a node that naps or computes is not called blocked") {
  TestOptions options = careless(GENERATE("nap", "compute"));
  options.time_limit_s = 4;  // in all, its handlers take longer than one of them may
  const Trial trial = run_trial(options);
  CHECK(trial.traffic.operation_count * 300ms > 5s);
  CHECK(trial.result.passed());
}

TEST_CASE("a second of virtual time may take long", "[.slow]") {
  CommandLine eddy;
  CHECK(eddy.run("test --lockstep --seed 1 -w kafka --node-count 3 --concurrency 100n "
                 "--rate 20000 --time-limit 1") == 0);
}

TEST_CASE("a test that is running when the time is up gets its verdict") {
  const Test test = resolve(careless("deadlock"));
  const SeedSearchResult result = search_seeds({test}, {.seeds = 100, .time_s = 0.01});
  CHECK(result.failed.size() == 1);

  const SeedSearchResult stopped =
      search_seeds({test}, {.seeds = 100, .time_s = 0.01, .min_overtime_s = 0});
  CHECK(stopped.unfinished == std::set<std::uint64_t>{0});
  CHECK(stopped.passed == 0);
  CHECK(stopped.verdict == Verdict::unknown);
}

TEST_CASE("virtual time covers the threads and the system's clock of a node of the library") {
  NEEDS_TRACING();
  CommandLine eddy;
  for (const std::string habit : {"clock", "thread"})
    CHECK(eddy.run("fuzz --bin careless_node -w echo --seed 1 --seeds 2 -- " + habit) == 0);
}

TEST_CASE("only --lockstep selects lockstep, and a program that lacks it is refused") {
  CommandLine eddy;
  eddy.write("node", fmt::format("#!/bin/sh\nunset {}\nexec {}", glomers::lockstep::variable,
                                 shell_quote(CARELESS_NODE)));
  for (const std::string command : {"test", "fuzz", "explore"}) {
    CHECK(eddy.run(command + " -w echo --lockstep --bin testdata/compatibility/echo.py") == 254);
    CHECK(contains(eddy.output(), "did not answer in the lockstep protocol"));
  }
  NEEDS_TRACING();
  CHECK(eddy.run("test -w echo --bin node --simulate --time-limit 1") == 0);
}

TEST_CASE("an exception is shown, even if it follows the reply") {
  CommandLine eddy;
  CHECK(eddy.run(fuzz_careless + "-w echo --seeds 1 -- throw") == 0);
  CHECK(contains(eddy.output(), "logged: uncaught exception while handling 'echo'"));
  CHECK(contains(eddy.output(), "no such peer"));
}

#if HAS_SANITIZERS
TEST_CASE("a sanitizer's report is shown") {
  CommandLine eddy;
  CHECK(eddy.run(test_careless + "-w echo --node-count 1 -- overflow") == 255);
  CHECK(contains(eddy.output(), "AddressSanitizer: heap-buffer-overflow"));
}
#endif

TEST_CASE("a node's saved steps repeat its crash without eddy") {
  CommandLine eddy;
  CHECK(eddy.run(test_careless + "-w echo --node-count 1 -- abort") == 255);
  CHECK(contains(eddy.output(), "node n0 was killed by signal 6"));
  ChildProcess replay([&]() -> int {
    setenv(glomers::lockstep::variable, "1", 1);
    const fs::path steps = eddy.directory() / "store/latest/node-logs/n0.steps";
    const int null = open("/dev/null", O_WRONLY);
    exec_program({CARELESS_NODE, "abort"}, {open(steps.c_str(), O_RDONLY), null, null});
  });
  const int status = replay.terminate(100s);
  CHECK((WIFSIGNALED(status) && WTERMSIG(status) == SIGABRT));
}

TEST_CASE("a signal ends eddy, a node that waits, and that node's child") {
#ifdef __APPLE__
  const int signal_number = SIGINT;
#else
  const int signal_number = GENERATE(SIGINT, SIGKILL);
#endif
  const TemporaryDirectory directory;
  const std::string name = directory.path().filename();  // identifies the processes
  const fs::path waits = directory.path() / "waits";
  const int null = open("/dev/null", O_RDWR | O_CLOEXEC);
  // A plain fork(), because ChildProcess would itself end the nodes with their parent.
  const pid_t pid = fork();
  if (pid == 0) {
    setenv("TMPDIR", directory.path().c_str(), 1);
    signal(SIGINT, SIG_DFL);
    exec_program({EDDY, "fuzz", "--lockstep", "-w", "echo", "--bin", CARELESS_NODE, "--env",
                  "CARELESS_WAITS=" + waits.string(), "--", "child", name},
                 {null, null, null});
  }
  close(null);
  REQUIRE(eventually([&] { return fs::exists(waits); }));
  kill(pid, signal_number);
  const int status = wait_for_child(pid);
  if (signal_number == SIGINT) CHECK(WEXITSTATUS(status) == 130);
  CHECK(eventually([&] { return !process_lives(name); }));
}

TEST_CASE("a seed has the same result with one job and with several") {
  CommandLine eddy;
  const std::string fuzz = "fuzz --lockstep -w kafka --seed 1 --seeds 6 --jobs ";
  CHECK(eddy.run(fuzz + "1") == 0);
  const std::string with_one = eddy.text_of("output");
  CHECK(eddy.run(fuzz + "3") == 0);
  CHECK(eddy.text_of("output") == with_one);
}
