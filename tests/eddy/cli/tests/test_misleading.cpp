// Nodes that invite a wrong verdict, or output that points away from the bug.

#include "tests/catch.hpp"
#include "tests/eddy/cli/tests/test_verdict_runner.hpp"
#include "tests/eddy/cluster/tests/test_tracing.hpp"

using namespace eddy;

TEST_CASE("a reply can arrive before the thread that sent the request waits for it") {
  NEEDS_TRACING();
  VerdictRunner eddy;
  const std::string node =
      "-w unique-ids --no-shrink --seeds 100" + bin("id_slips.py") + "registers_late";
  eddy.expect(1, simulate_seed_1 +
                     "--jobs 1 --node-count 1 --rate 100 --time-limit 10 --availability total " +
                     node);
  eddy.expect_line("why", "timed out");
  eddy.expect(1, fuzz_seed_1 + "--nemesis pause --node-count 1 " + node);
  eddy.expect_output("no-final-read");
}

TEST_CASE("a plain test gives a node as much time after init as Maelstrom does") {
  NEEDS_TRACING();
  VerdictRunner eddy;
  const std::string test = simulate_seed_1 +
                           "--no-shrink -w unique-ids --node-count 1 --latency 5 --time-limit 1" +
                           bin("id_slips.py") + "warms_up";
  eddy.expect(0, test);
  eddy.expect(255, test + " --setup-delay 0");
}

TEST_CASE("a restarted node has a new process id, and no crash tolerance excuses a repeated id") {
  VerdictRunner eddy;
  const std::string ids = "-w unique-ids --no-shrink --node-count 1 --nemesis kill ";
  eddy.expect(1, fuzz_seed_1 + ids + "--lockstep --seeds 5 --bin broken_node");
  CHECK_FALSE(contains(eddy.output(), "survivors or none"));
  NEEDS_TRACING();
  eddy.expect(0, simulate_seed_1 + ids + "--nemesis-interval 1 --time-limit 6 --concurrency 20" +
                     bin("id_slips.py") + "pid");
}

TEST_CASE("the final polls do not hide commits that the nodes never share") {
  NEEDS_TRACING();
  VerdictRunner eddy;
  eddy.expect(1, fuzz_seed_1 + "--no-shrink -w kafka --node-count 2 --nemesis pause --seeds 5" +
                     bin("unshared_log.py"));
  eddy.expect_line("why", "the committed offset");
}

TEST_CASE("a value that arrives after the final read is late, not lost") {
  NEEDS_TRACING();
  VerdictRunner eddy;
  const std::string test = simulate_seed_1 +
                           "--strict --no-shrink --node-count 2 --rate 20 --time-limit 1" +
                           bin("slow_to_show.py");
  eddy.expect(1, test + "-w broadcast");
  eddy.expect_line("why", "  late");
  eddy.expect_line("why", " returned it at 21.0");
  eddy.expect(1, test + "counter -w g-counter");
  eddy.expect_line("why", " returned it at 21.0");
}

TEST_CASE("a fault that the user left out is neither added nor called harmless") {
  VerdictRunner eddy;
  eddy.expect(
      1,
      fuzz_seed_1 + "--lockstep -w broadcast --nemesis loss --bin build/broadcast/naive_broadcast");
  eddy.expect_line("faults", "required: loss");
  CHECK_FALSE(contains(eddy.output(), "never inject"));
}

TEST_CASE("a shortened trace keeps the lost messages") {
  VerdictRunner eddy;
  eddy.expect(1, lockstep_seed_1 +
                     "--no-shrink --seeds 20 --jobs 1 -w g-counter --node-count 2 --concurrency 20 "
                     "--rate 20 --time-limit 5 --latency 50 --nemesis loss --p-loss 0.02 --bin "
                     "broken_node -- --bug lost-update");
  eddy.expect_output("    ...\n");
  Strings losses = split(eddy.text_of("store/latest/timeline.txt"), '\n');
  std::erase_if(losses, [](const std::string& line) { return !contains(line, "LOST"); });
  REQUIRE_FALSE(losses.empty());
  for (const std::string& line : losses) eddy.expect_output(line);
}

TEST_CASE("a weaker crash tolerance is no cure for a failure that needs no crash") {
  VerdictRunner eddy;
  eddy.expect(1, fuzz_seed_1 +
                     "--lockstep -w g-counter --node-count 1 --nemesis kill --bin broken_node -- "
                     "--bug set-of-deltas");
  eddy.expect_output("this failure needs no crash");
}

TEST_CASE("shrinking does not slow the network down until another bug appears", "[.slow]") {
  NEEDS_TRACING();
  VerdictRunner eddy;
  eddy.expect(1, simulate_seed_1 +
                     "-w kafka --node-count 2 --concurrency 2n --rate 100 --time-limit 3" +
                     bin("unshared_log.py") + "messages");
  eddy.expect_line("again", "--node-count 2");
  CHECK_FALSE(contains(eddy.again(), "--latency"));
}

TEST_CASE("a fault without effect does not explain a timeout") {
  NEEDS_TRACING();
  VerdictRunner eddy;
  eddy.run(simulate_seed_1 +
           "--no-shrink -w echo --node-count 2 --time-limit 8 --nemesis partition" +
           bin("echo_slips.py") + "skips_one");
  eddy.expect_output("timed out while no fault was active");
}

TEST_CASE("options that do not do what they seem to get a note") {
  VerdictRunner eddy;
  const std::string node = " -w echo --bin build/tests/eddy/awkward_node";
  eddy.expect(0, lockstep_seed_1 + "--time-limit 1 --nemesis loss kill --p-loss 0" + node);
  eddy.expect_output("`kill` went to the node");
  eddy.expect_output("--nemesis loss does nothing with --p-loss 0");
  eddy.expect(0, fuzz_seed_1 + "--lockstep --seeds 1 --strict" + node);
  eddy.expect_output("--strict does nothing");
}

TEST_CASE("explore checks the same consistency model as fuzz") {
  VerdictRunner eddy;
  eddy.expect(0, "explore --lockstep -w txn-rw-register --deviations 0");
  eddy.expect_line("checked", "read-committed");
}

TEST_CASE("a suite leaves shrinking to the command that repeats a part") {
  VerdictRunner eddy;
  eddy.write("table", "part | -w echo --bin broken_node -- --bug wrong-echo");
  eddy.expect(1, "suite --lockstep table");
  const std::string output = eddy.text_of("store/latest/part/output.txt");
  CHECK(contains(output, "\nagain "));
  CHECK_FALSE(contains(output, "smallest"));
}

TEST_CASE("a part in place of a suite's file gets a hint") {
  VerdictRunner eddy;
  eddy.expect(254, "suite 3c");
  eddy.expect_output("use --only");
}
