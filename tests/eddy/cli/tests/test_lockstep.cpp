// In virtual time, eddy runs the program that the user names, and notices what it does wrong.

#include <sys/resource.h>

#include <thread>

#include "glomers/lockstep.hpp"
#include "tests/catch.hpp"
#include "tests/eddy/cli/tests/test_command_line_runner.hpp"
#include "tests/eddy/cluster/tests/test_process_lives.hpp"
#include "tests/eddy/cluster/traced/traced_loop.hpp"
#include "tests/eddy/run/run.hpp"
#include "tests/eddy/search/seeds.hpp"

using namespace eddy;

namespace {

const std::string fuzz_careless = "fuzz --jobs 1 --seed 1 --no-shrink --bin " CARELESS_NODE " ";
const std::string test_careless =
    "test --simulate --seed 1 --no-shrink --time-limit 2 --bin " CARELESS_NODE " ";

bool has_tracer() {
  return why_not_traced(CARELESS_NODE).empty();
}

TestOptions careless(const std::string& mistake) {
  TestOptions options;
  options.workload = "echo";
  options.bin = CARELESS_NODE;
  options.simulate = true;
  options.node_arguments = {mistake};
  options.node_count = 1;
  options.time_limit_s = 2;
  return options;
}

rusage usage_of_children() {
  rusage usage = {};
  getrusage(RUSAGE_CHILDREN, &usage);
  return usage;
}

/// Returns whether the condition becomes true within a minute.
bool eventually(const std::function<bool()>& condition) {
  for (int i = 0; i < 6000 && !condition(); ++i) std::this_thread::sleep_for(10ms);
  return condition();
}

}  // namespace

TEST_CASE("a file beside the program has no effect") {
  CommandLine eddy;
  fs::copy_file(BUILD "/broadcast/broadcast", eddy.directory() / "node.so");
  const std::string fuzz =
      "fuzz --jobs 1 --seed 1 --seeds 20 --no-shrink -w broadcast --bin ./node";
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

TEST_CASE("what nodes leak does not accumulate") {
  if (HAS_SANITIZERS) return;
  CommandLine eddy;
  CHECK(eddy.run(test_careless + "-w echo --node-count 1 --jobs 1 --seeds 50 -- big-table") == 0);
#ifndef __APPLE__                                  // which counts bytes
  CHECK(usage_of_children().ru_maxrss < 200'000);  // 50 tables take 400,000 KiB
#endif
}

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
    CHECK(eddy.run(fuzz_careless + "-w echo -- " + mistake) == 1);
    CHECK(contains(eddy.output(), "failed      seed 1: node n"));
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
  CHECK(eddy.run("test --simulate --seed 1 -w kafka --node-count 3 --concurrency 100n "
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

TEST_CASE("the command that repeats a traced failure says so") {
  if (!has_tracer()) return;
  CommandLine eddy;
  REQUIRE(eddy.run(fuzz_careless + "-w unique-ids --seeds 100") == 1);
  const std::string output = eddy.output();
  const std::size_t begin = output.find(" test -w", output.find("\nagain"));
  const std::string again = output.substr(begin, output.find('\n', begin) - begin);
  CHECK(contains(again, " --trace"));
  CHECK(eddy.run(again + " --no-shrink") == 1);
  CHECK(contains(eddy.output(), "duplicated"));
}

TEST_CASE("fuzz passes a correct node that relies on the system's clock") {
  if (!has_tracer()) return;
  CommandLine eddy;
  CHECK(eddy.run(test_careless + "-w echo -- clock") == 1);
  CHECK(contains(eddy.output(), "which only --trace simulates"));
  CHECK(eddy.run(fuzz_careless + "-w echo --seeds 5 -- clock") == 0);
  CHECK(contains(eddy.output(), "all tests are traced"));
}

TEST_CASE("fuzz traces its first tests even if the program imports nothing suspicious") {
  if (!has_tracer()) return;
  CommandLine eddy;
  CHECK(eddy.run("fuzz --jobs 1 --seed 1 --seeds 1 --no-shrink -w echo --bin " EDDY_BROKEN_NODE
                 " -- --bug alarm") == 1);
  CHECK_FALSE(contains(eddy.output(), "all tests are traced"));
  CHECK(contains(eddy.output(), "found with --trace"));
}

TEST_CASE("the solutions use nothing that lockstep does not simulate") {
  for (const auto& solution : fs::directory_iterator(solutions_directory()))
    CHECK(inspect_program({solution.path()}).unsimulated.empty());
}

TEST_CASE("a node is traced once it has a thread") {
  CHECK(resolve(careless("")).hosting == Hosting::lockstep);
  if (!has_tracer()) return;
  const Trial trial = run_trial(careless("thread"));
  CHECK(trial.test.options.trace);
  CHECK(trial.result.passed());
}

TEST_CASE("a power failure never spares a node's files unnoticed") {
  CommandLine eddy;
  const std::string test = test_careless + "-w echo --nemesis power-failure --nemesis-interval 0.2";
  CHECK(eddy.run(test + " --concurrency 20n -- late-file") == 254);
  CHECK(contains(eddy.output(), "needs --trace"));
  if (!has_tracer()) return;
  CHECK(eddy.run(test + " -- file") == 0);
  CHECK(contains(eddy.output(), " --trace"));
}

TEST_CASE("an exception is shown, even if it follows the reply") {
  CommandLine eddy;
  CHECK(eddy.run(fuzz_careless + "-w echo --seeds 1 -- throw") == 0);
  CHECK(contains(eddy.output(), "logged an uncaught exception while handling 'echo'"));
  CHECK(contains(eddy.output(), "no such peer"));
}

TEST_CASE("a sanitizer's report is shown") {
  if (!HAS_SANITIZERS) return;
  CommandLine eddy;
  CHECK(eddy.run(test_careless + "-w echo --node-count 1 -- overflow") == 255);
  CHECK(contains(eddy.output(), "AddressSanitizer: heap-buffer-overflow"));
}

TEST_CASE("a node's saved steps repeat its crash without eddy") {
  CommandLine eddy;
  CHECK(eddy.run(test_careless + "-w echo --node-count 1 -- abort") == 255);
  CHECK(contains(eddy.output(), "node n0 was killed by signal 6"));
  const std::string replay = fmt::format("{}=1 exec " CARELESS_NODE
                                         " abort <{}/store/latest/node-logs/n0.steps >/dev/null",
                                         glomers::lockstep::variable, eddy.directory().string());
  const int status = std::system(replay.c_str());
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
    setenv("CARELESS_WAITS", waits.c_str(), 1);
    setenv("TMPDIR", directory.path().c_str(), 1);
    signal(SIGINT, SIG_DFL);
    exec_program({EDDY, "fuzz", "-w", "echo", "--bin", CARELESS_NODE, "--", "child", name},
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
  const std::string fuzz = "fuzz -w kafka --seed 1 --seeds 6 --jobs ";
  CHECK(eddy.run(fuzz + "1") == 0);
  const std::string with_one = eddy.output().substr(eddy.output().find("tests   "));
  CHECK(eddy.run(fuzz + "3") == 0);
  CHECK(eddy.output().ends_with(with_one));
}

TEST_CASE("fuzzing is at least three times as fast in lockstep as traced", "[.slow]") {
  if (!has_tracer() || HAS_SANITIZERS) return;
  const auto children_cpu_s = [] {
    const rusage usage = usage_of_children();
    return static_cast<double>(usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) +
           static_cast<double>(usage.ru_utime.tv_usec + usage.ru_stime.tv_usec) / 1e6;
  };
  const auto cpu_s = [&](const std::string& options) {
    const double before = children_cpu_s();
    CHECK(CommandLine().run("fuzz -w broadcast --seed 1 --seeds 100 --jobs 1 " + options) == 0);
    return children_cpu_s() - before;
  };
  double ratio = 0;  // the best of several rounds, as a busy machine may slow one side
  for (int round = 0; round < 5 && ratio < 3; ++round) ratio = cpu_s("--trace") / cpu_s("");
  CHECK(ratio >= 3);
}
