// All commands reach the same verdict, and its first line names the cause. The nodes in
// testdata/verdicts imitate mistakes and habits of published solutions.

#include <set>

#include "tests/catch.hpp"
#include "tests/eddy/check/history.hpp"
#include "tests/eddy/cli/tests/test_verdict_runner.hpp"
#include "tests/eddy/cluster/tests/test_process_lives.hpp"
#include "tests/eddy/cluster/tests/test_tracing.hpp"

using namespace eddy;
using namespace std::string_literals;

TEST_CASE("every command gives a node the same verdict, for the same reason") {
  struct Node {
    std::string options;
    std::string bug;
    std::string why;  ///< empty if the node is correct
    int status = 1;   ///< of the commands that run one test
  };
  VerdictRunner eddy;
  for (const Node& tested :
       std::vector<Node>{{"-w echo --node-count 1", "none", "", 0},
                         {"-w echo --node-count 1", "wrong-echo", "echo"},
                         {"-w echo --node-count 1", "exit", "exit", 255},
                         {"-w broadcast --node-count 1", "garbage-read", "never-broadcast"},
                         {"-w kafka --node-count 2", "none", "sent nothing to each other"},
                         {"-w txn-rw-register --node-count 2 --consistency-models read-committed",
                          "none", "sent nothing to each other"}}) {
    const int status = tested.status;
    const std::string node = ' ' + tested.options + " --bin broken_node -- --bug " + tested.bug;
    CAPTURE(node);
    const std::string test = " --strict --time-limit 5 --rate 20" + node;
    const auto expect = [&](int expected, const std::string& command) {
      eddy.expect(expected, command);
      eddy.expect_output(tested.why);
    };
    expect(status, lockstep_seed_1 + "--no-shrink" + test);
    const std::string verdict = split(eddy.output(), '\n').at(0);
    eddy.expect(status, "check store/latest");
    CHECK(split(eddy.output(), '\n').at(0) == verdict);
    eddy.write("table", "part | -w echo" + test);
    expect(status, "suite --lockstep table");
    const int of_search = status == 255 ? 1 : status;
    expect(of_search, lockstep_seed_1 + "--seeds 2 --no-shrink" + test);
    expect(of_search, fuzz_seed_1 + "--lockstep --seeds 3 --no-shrink" + node);
    expect(of_search, "explore --lockstep --strict --deviations 0 --operations 30" + node);
  }
}

TEST_CASE("every command notes what only a strict test rejects") {
  VerdictRunner eddy;
  const std::string node = "-w broadcast --node-count 1 --bin broken_node -- --bug garbage-read";
  eddy.write("table", "part | " + node);
  for (const std::string& command :
       {lockstep_seed_1 + node, "check store/latest"s, lockstep_seed_1 + "--seeds 2 " + node,
        "suite --lockstep table"s, "explore --lockstep --deviations 0 --operations 30 " + node}) {
    eddy.expect(0, command);
    eddy.expect_output("--strict would fail this test: never-broadcast");
  }
}

TEST_CASE("an empty option is an error") {
  VerdictRunner eddy;
  eddy.write("nobody", "\n");
  for (const char* command :
       {"fuzz --lockstep -w broadcast --bin ''", "test -w broadcast --lockstep --bin=",
        "explore --lockstep -w broadcast --bin ''", "fuzz --lockstep -w broadcast --nemesis ''",
        "test -w echo --lockstep --nemesis kill --nemesis ''", "test -w echo --lockstep --nodes ,",
        "test -w echo --lockstep --nodes-file nobody",
        "test -w echo --lockstep --strict=", "explore --lockstep -w echo --script ' '",
        "suite --only ''", "suite --bin-dir ''", "suite ''", "check -w echo ''", "report ''"}) {
    eddy.expect(254, command);
    eddy.expect_output("empty");
  }
}

TEST_CASE("the default program is named") {
  VerdictRunner eddy;
  for (const char* command : {"test --lockstep --time-limit 1", "fuzz --lockstep --seeds 1",
                              "explore --lockstep --deviations 0"}) {
    eddy.expect(0, command + " -w echo"s);
    eddy.expect_output("solutions/echo");
  }
}

TEST_CASE("what was not tested is not called tested") {
  VerdictRunner eddy;
  const std::string naive =
      " -w broadcast --bin build/broadcast/naive_broadcast --nemesis services";
  eddy.expect(2, fuzz_seed_1 + "--lockstep --seeds 5" + naive);
  eddy.expect_line("verdict", "--nemesis services had no effect");
  eddy.expect(0, lockstep_seed_1 + "--time-limit 2" + naive);
  eddy.expect_line("note", "--nemesis services did nothing");
  eddy.expect(0, "explore --lockstep -w echo --nemesis loss --bin build/echo/echo");
  eddy.expect_line("note", "--nemesis loss did nothing");

  eddy.expect(0, fuzz_seed_1 + "--lockstep -w echo --time 0.001");
  eddy.expect_output("only 1 test fitted into the time");
  eddy.expect(0, fuzz_seed_1 + "--lockstep -w echo --time 1000 --seeds 2");
  CHECK_FALSE(contains(eddy.output(), "fitted"));
}

TEST_CASE("the report of a race detector fails a strict test") {
  VerdictRunner eddy;
  const std::string test =
      "test -w echo --node-count 1 --time-limit 0.5" + bin("echo_slips.py") + "race";
  eddy.expect(0, test);
  eddy.expect_output("--strict would fail this test: sanitizer");
  eddy.expect(1, test + " --strict");
  eddy.expect_line("why", "n0 logged WARNING: DATA RACE");
}

TEST_CASE("shrinking keeps the invariant that it started with") {
  VerdictRunner eddy;
  eddy.expect(255,
              lockstep_seed_1 +
                  "-w echo --node-count 2 --time-limit 2 --bin careless_node -- two-invariants");
  for (const char* label : {"error", "smallest"}) eddy.expect_line(label, "invariant 1");
}

TEST_CASE("shrinking keeps the crash that it started with", "[.slow]") {
  NEEDS_TRACING();
  VerdictRunner eddy;
  eddy.expect(255, simulate_seed_1 + "-w echo --node-count 2 --time-limit 2" +
                       bin("echo_slips.py") + "two_crashes");
  for (const char* label : {"error", "smallest"}) eddy.expect_line(label, "KeyError: 'typo'");
}

TEST_CASE("a value that the naive broadcast loses shrinks to one operation") {
  VerdictRunner eddy;
  for (const char* seed : {"100", "400", "700", "1200"}) {
    eddy.expect(
        1, "fuzz --lockstep --jobs 1 -w broadcast --bin build/broadcast/naive_broadcast --seed "s +
               seed);
    eddy.expect_line("failed", ", and was lost");  // only the messages show that
    eddy.expect_line("faults", "required: partition");
    CHECK_FALSE(contains(eddy.output(), "never inject"));
    const Strings lines = split(eddy.text_of("store/latest/smallest/history.jsonl"), '\n');
    CHECK(std::ranges::count_if(lines, [](const std::string& line) {
            return contains(line, "invoke") && !contains(line, "final");
          }) == 1);
  }
}

TEST_CASE("closing a socket wakes its peer at a time that the seed decides") {
  NEEDS_REPEATABLE_TRACING();
  VerdictRunner eddy;
  std::set<std::string> runs;
  for (int i = 0; i < 3; ++i) {
    eddy.expect(0, simulate_seed_1 + "-w echo --node-count 1 --rate 20 --time-limit 1" +
                       bin("closes_sockets.py"));
    runs.insert(eddy.text_of("store/latest/node-logs/n0.log") +
                eddy.text_of("store/latest/history.jsonl"));
  }
  CHECK(runs.size() == 1);
}

#ifdef __linux__
TEST_CASE("a daemon that a node starts ends with the test") {
  VerdictRunner eddy;
  const std::string marker = "daemon-" + std::to_string(getpid());
  eddy.expect(0, "test -w echo --node-count 1 --time-limit 0.5" + bin("echo_slips.py") + "daemon " +
                     marker);
  CHECK_FALSE(process_lives(marker));
  eddy.expect(0, lockstep_seed_1 + "-w echo --time-limit 1 --bin careless_node daemon " + marker);
  CHECK_FALSE(process_lives(marker));
}
#endif

TEST_CASE("words that are not options go to the node, as in Maelstrom") {
  VerdictRunner eddy;
  eddy.expect(0,
              "test -w echo" + bin("needs_argument.py") + "echo --node-count 1 --time-limit 0.1");
}

TEST_CASE("after the faults, a strict test requires every node to accept a write") {
  NEEDS_TRACING();
  VerdictRunner eddy;
  const std::string counter = simulate_seed_1 +
                              "--no-shrink -w g-counter --node-count 2 --concurrency 2n --latency "
                              "50 --time-limit 8 --nemesis-interval 3" +
                              bin("spin_lock_counter.py");
  eddy.expect(1, counter + "--strict --nemesis loss");
  eddy.expect_line("why", ": n0 no longer accepts writes");
  eddy.write("copy", eddy.text_of("store/latest/history.jsonl"));
  eddy.expect(1, "check --strict -w g-counter copy");
  eddy.expect(0, counter + "--nemesis loss");

  eddy.expect(1, simulate_seed_1 +
                     "--no-shrink --strict -w txn-rw-register --node-count 1 --max-txn-length 1 "
                     "--time-limit 2" +
                     bin("locked_key.py"));
  eddy.expect_line("why", "no-final-write");
}

TEST_CASE("final operations are retried, unless the test is Maelstrom's") {
  NEEDS_TRACING();
  VerdictRunner eddy;
  eddy.expect(0, simulate_seed_1 +
                     "--strict -w lin-kv --node-count 1 --concurrency 2n --time-limit 3" +
                     bin("brief_outage.py"));
  eddy.expect(0, simulate_seed_1 + "--strict -w kafka --node-count 1 --time-limit 3 --rate 20" +
                     bin("log_slips.py") + "misses_final_poll");
  eddy.expect(1, simulate_seed_1 + "--no-shrink -w kafka --node-count 1 --time-limit 3 --rate 20" +
                     bin("log_slips.py") + "misses_final_poll");
}

TEST_CASE("a write that timed out may take effect between two final reads") {
  NEEDS_TRACING();
  VerdictRunner eddy;
  eddy.expect(0, simulate_seed_1 +
                     "--strict -w txn-rw-register --node-count 2 --concurrency 4n --time-limit 3 "
                     "--key-count 1 --max-txn-length 1" +
                     bin("late_write.py"));
  // The nodes differ in three rounds of reads, and agree in the fourth.
  const History history = read_history(eddy.text_of("store/latest/history.jsonl"));
  CHECK(std::ranges::count(history, Phase::agreement, &Op::phase) == 4 * 2 * 2);
  eddy.expect(0, "check store/latest");
}

TEST_CASE("a strict check needs a final read, and any check a complete history") {
  VerdictRunner eddy;
  eddy.write("counter.edn",
             "{:time 1, :type :invoke, :process 0, :f :add, :value 3}\n"
             "{:time 2, :type :ok, :process 0, :f :add, :value 3}\n");
  eddy.expect(0, "check -w g-counter counter.edn");
  eddy.expect(1, "check -w g-counter counter.edn --strict");
  eddy.expect_line("why", "no-final-read");

  // Maelstrom 0.2.3 leaves out the results of its final polls.
  eddy.write("maelstrom/jepsen.log", "{:workload :kafka}");
  eddy.write("maelstrom/results.edn", "{:workload {:valid? true}, :valid? true}");
  eddy.write("maelstrom/history.edn", R"(
{:time 1, :type :invoke, :process 0, :f :send, :value [[:send "1" 7]]}
{:time 2, :type :ok, :process 0, :f :send, :value [[:send "1" [0 7]]]}
{:time 3, :type :info, :process :nemesis, :f :start-partition, :value [:isolated {"n0" #{}}]}
{:time 4, :type :info, :process :nemesis, :f :stop-partition, :value :network-healed}
{:time 30000000000, :type :invoke, :process 0, :f :poll, :value [[:poll]]}
{:time 30000000001, :type :ok, :process 0, :f :poll, :value [[:poll]]}
)");
  eddy.expect(0, "report maelstrom");
  CHECK(contains(eddy.text_of("maelstrom/report.html"), "data-results"));
  eddy.expect(2, "check maelstrom");
  eddy.expect_line("why", "the history is incomplete");
}

TEST_CASE("a harmless habit is a note, and hides no bug") {
  NEEDS_TRACING();
  VerdictRunner eddy;
  const std::string log =
      simulate_seed_1 + "--strict -w kafka --node-count 1 --rate 20" + bin("log_slips.py");
  eddy.expect(0, log + "lists_0 null_lists --time-limit 5");
  for (const char* note : {"offset 0 for key", "polled null instead of a list", "only empty lists"})
    eddy.expect_output(note);
  eddy.expect(1, log + "lists_0 drops_commits --time-limit 5 --no-shrink");
  eddy.expect_line("why", "forgotten-commit");
}

TEST_CASE("fuzzing and shrinking look past a harmless habit", "[.slow]") {
  NEEDS_TRACING();
  VerdictRunner eddy;
  eddy.expect(1, fuzz_seed_1 + "-w kafka --node-count 1 --nemesis pause --seeds 4" +
                     bin("log_slips.py") + "drops_commit_of_0");
  eddy.expect_line("smallest", "forgotten-commit");
  eddy.expect_output("]]}]], commit_offsets {");
  eddy.expect_output("list_committed_offsets -> {}\n");

  eddy.expect(1, "fuzz --jobs 1 --seed 2 --no-shrink -w kafka --node-count 2" +
                     bin("zero_for_no_commit.py"));
  eddy.expect_line("failed", "duplicate");
}

TEST_CASE("the first line has the facts, and the trace has the operations") {
  NEEDS_TRACING();
  VerdictRunner eddy;
  eddy.expect(1,
              fuzz_seed_1 + "--no-shrink -w txn-rw-register --node-count 2" + bin("lonely_txn.py"));
  eddy.expect_line("failed", "disagreement");
  for (const std::string node : {"n0", "n1"})
    eddy.expect_output("of " + node + ": ok txn [[\"r\",");

  eddy.expect(1,
              "test --simulate --seed 1 --seeds 100 --jobs 1 --no-shrink -w g-counter "
              "--node-count 3 --concurrency 3n --time-limit 1 --rate 10" +
                  bin("counter_per_node.py"));
  eddy.expect_line("why", " a stale read");

  eddy.expect(1,
              simulate_seed_1 +
                  "--no-shrink -w kafka --node-count 2 --concurrency 2n --time-limit 2 --rate 100" +
                  bin("log_own_offsets.py"));
  eddy.expect_line("why", "and skipped");
  CHECK_FALSE(contains(Json::parse(eddy.text_of("store/latest/results.json"))["why"], "lin-kv"));
}

TEST_CASE("the mistakes of published solutions are found, and the output has the facts") {
  struct Case {
    std::string mistake;
    std::string command;
    Strings facts;
    int status = 1;
  };
  const std::string fuzz = fuzz_seed_1 + "--seeds 50 ";
  const std::string counter =
      "test --seed 1 -w g-counter --node-count 3 --rate 100 --time-limit 3 ";
  const std::string log =
      "test --seed 1 --no-shrink --strict -w kafka --node-count 1 --rate 50 --time-limit 5";
  const std::vector<Case> cases = {
      {"cached-cas", fuzz + "-w lin-kv --no-shrink", {"wrong-refusal"}},
      {"cached-cas",
       "explore -w lin-kv --strict --schedule regular --script 'n0 write [0,1]; n1 cas [0,[1,2]]; "
       "n0 cas [0,[2,3]]'",
       {"was refused a cas from 2"}},
      {"forgetful",
       "test --seed 1 --seeds 20 --no-shrink -w lin-kv --strict --node-count 3 --concurrency 2n "
       "--rate 50 --time-limit 30 --nemesis kill",
       {"no-final-read"}},
      {"forgetful",
       fuzz + "-w lin-kv --nemesis crash-stop --node-count 3",
       {"required: crash-stop", "--node-count 3"}},
      {"first-commit", log, {"forgotten-commit"}},
      {"no-commits", log, {"no-final-write", "cannot commit"}},
      {"buffered-writes",
       fuzz + "-w txn-rw-register --node-count 1 --no-shrink",
       {"own-write-missing"}},
      {"relayed-twice", fuzz + "-w kafka", {"required: duplicate\n", "never inject: duplicate\n"}},
      {"rounded-ids", "test --seed 1 --no-shrink -w unique-ids --time-limit 2", {"exceeds 2^53"}},
      {"overwrite", counter + "--latency 5", {"smallest    final-read", "write_ok"}},
      {"ignored-cas", counter + "--latency 5", {"smallest    final-read", R"({"code":22)"}},
      {"repeated-cas", fuzz + "-w g-counter --nemesis loss", {R"("cas_ok"}, LOST)"}},
      {"lazy-batch",
       "test --seed 1 --seeds 9 -w broadcast --time-limit 3",
       {"was sent at 13.000 s."}},
      {"repeated-cas",
       "explore -w g-counter --nemesis loss,partition --script 'n0 add 1'",
       {"LOST"}},
      {"spinning-cas",
       counter + "--message-budget 0.1",
       {"why         message-budget", R"("type":"cas"}, lin-kv -> n)"},
       2},
      {"circling-add",
       fuzz + "-w g-counter --no-shrink --nemesis pause --node-count 2",
       {"why         impossible-read", R"("type":"add"}, n)"}}};
  VerdictRunner eddy;
  for (const auto& [mistake, command, facts, status] : cases) {
    eddy.expect(status, command + " --lockstep --bin build/tests/eddy/cluster_node -- " + mistake);
    for (const std::string& fact : facts) eddy.expect_output(fact);
    eddy.expect(status, "check store/latest");
  }
}

TEST_CASE("a node that fails to start, or dies, is described by what it read, sent and logged") {
  NEEDS_TRACING();
  VerdictRunner eddy;
  const std::string test = simulate_seed_1 + "--no-shrink --node-count 1 --time-limit 1 ";
  const std::string echo = test + "-w echo" + bin("echo_slips.py");
  eddy.expect(255, echo + "waits_in_init");
  for (const char* fact : {"seq-kv", "input that it has not read"}) eddy.expect_line("error", fact);
  eddy.expect(255, echo + "slow_start");
  eddy.expect_line("error", "printed no complete line, and has input that it has not read");
  eddy.expect(255, echo + "small_buffer");
  eddy.expect_line("error", "buffer is full (its last input had a body of ");
  eddy.expect(1, test + "-w unique-ids" + bin("echo_slips.py") + "thread_dies");
  eddy.expect_output("n0 logged: KeyError: 'neighbours'");
  eddy.expect(0, echo + "noisy");
  eddy.expect_output("queue.Empty (echo_slips.py, line 10, in <lambda>)");
  eddy.expect(255, echo + "dies_slowly --concurrency 4");
  const History history = read_history(eddy.text_of("store/latest/history.jsonl"));
  REQUIRE(history.size() > 1);
  eddy.expect_output("the last message that it read, from " + history[0].client);
  eddy.expect(255, lockstep_seed_1 + "--no-shrink -w broadcast --bin build/echo/echo");
  eddy.expect_line("error", "it replied to `topology` with");
}

TEST_CASE("a node for another workload is told so, whatever the faults") {
  VerdictRunner eddy;
  eddy.expect(1, fuzz_seed_1 + "--lockstep --no-shrink -w kafka --bin build/broadcast/broadcast");
  eddy.expect_line("failed", "seed 1: not-supported");
}

TEST_CASE("a suite runs the program that is named, and no shell") {
  VerdictRunner eddy;
  for (const std::string file : {"mine", "bin/mine"})
    eddy.write(file, "#!/bin/sh\necho I am ./" + file + " \"$1|$2|$3|$4\" >&2\n");
  eddy.write("table", "1 | -w echo --node-count 1 -- $(touch ran) >notes 'a b'\n");
  eddy.expect(255, "suite table --bin-dir bin --program 1=./mine");
  eddy.expect_output("I am ./mine $(touch|ran)|>notes|a b");
  eddy.expect(255, "suite table --bin-dir bin --program 1=mine");
  eddy.expect_output("I am ./bin/mine");
}

TEST_CASE("a file in the place of the link to the latest test is not replaced") {
  VerdictRunner eddy;
  eddy.write("store/latest", "notes");
  eddy.expect(255, lockstep_seed_1 + "-w echo --time-limit 1");
  eddy.expect_output("cannot write store/latest");
  CHECK(eddy.text_of("store/latest") == "notes");
}
