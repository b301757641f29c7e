// eddy as a program.

#include <sys/resource.h>

#include "tests/catch.hpp"
#include "tests/eddy/check/history.hpp"
#include "tests/eddy/check/text.hpp"
#include "tests/eddy/cli/tests/test_command_line_runner.hpp"
#include "tests/eddy/cluster/tests/test_tracing.hpp"

using namespace eddy;

namespace {

const std::string processes = "test --time-limit 1 --rate 50 --bin broken_node ";
const std::string simulated =
    "test --lockstep --seed 1 --node-count 1 --time-limit 2 --bin broken_node ";

Json latest_results(const CommandLine& eddy) {
  return Json::parse(eddy.text_of("store/latest/results.json"));
}

History latest_history(const CommandLine& eddy) {
  return read_history(eddy.text_of("store/latest/history.jsonl"));
}

}  // namespace

TEST_CASE("the exit status of a test is the verdict") {
  CommandLine eddy;
  CHECK(eddy.run(simulated + "-w echo") == 0);
  CHECK(eddy.run(simulated + "-w echo --rate 50 -- --bug wrong-echo") == 1);
  CHECK(eddy.run(simulated + "-w broadcast --rate 0") == 2);
  CHECK(eddy.run(simulated + "-w echo --seeds 1 -- --bug unknown-destination") == 255);
  CHECK(eddy.run(simulated + "-w echo -- --bug unknown-destination") == 255);
  CHECK(contains(eddy.output(), "unknown `dest`: 'n99'"));
}

TEST_CASE("bad arguments have a status of their own, and are named") {
  CommandLine eddy;
  const std::pair<std::string, const char*> cases[] = {
      {"", "no command given"},
      {"tets -w echo", "there is no command 'tets'"},
      {"test -w echo --rate", "--rate needs a value"},
      {"suite --jobs 1", "there is no option --jobs"},
      {"report one two", "unexpected argument 'two'"},
      {"test", "lin-kv needs two clients"},
      {"test -w ecko --simulate", "ecko"},
      {"test -w ./bank.py --simulate", "no workload './bank.py' and no such file"},
      {"test -w echo", "--bin"},
      {"check -w txn-rw-register --consistency-models ''", "must not be empty"},
      {"test -w echo --simulate --rate fast", "fast"},
      {"test -w echo --simulate --seed 18446744073709551616", "--seed"},
      {"test -w echo --seeds 5 --bin broken_node", "--simulate"},
      {simulated + "-w echo --time-limt 5", "there is no option --time-limt"},
      {"suite -- --verbose", "takes no arguments after --"},
      {"test -w echo --bin 'python3 x.py'", "put the node's arguments after --"},
      {simulated + "-w echo --rate inf", "--rate"},
      {simulated + "-w echo --test-count 0", "not in range"},
      {simulated + "-w echo --store ''", "--store: must not be empty"},
      {simulated + "-w kafka --key-count 100000000", "not in range"},
      {simulated + "-w echo --p-loss 2 --nemesis loss", "not in range"},
      {simulated + "-w echo --env NAME", "NAME=VALUE"},
      {simulated + "-w echo --operations 5,5", "--operations"},
      {simulated + "-w echo --consistency-models PRAM", "PRAM"},
      {simulated + "-w echo -- --bug no-such-bug", "no-such-bug"},
      {simulated + "-w echo -- --bgu 3", "--bgu"}};
  for (const auto& [arguments, text] : cases) {
    const int status = eddy.run(arguments);
    INFO(arguments << ": " << eddy.output());
    CHECK(status == 254);
    CHECK(contains(eddy.output(), text));
  }
  CHECK(eddy.run("--help") == 0);
  CHECK(eddy.run("test --help") == 0);
  CHECK(contains(eddy.output(), "Network and fault options:"));
  CHECK(eddy.output().find("--bin") < eddy.output().find("--test-count"));
  CHECK_FALSE(contains(eddy.output(), "} ..."));
  for (const std::string& line : split(eddy.output(), '\n')) CHECK(line.size() <= 100);
  CHECK(eddy.run("check --help") == 0);
  CHECK(contains(eddy.output(), "--consistency-models MODEL,..."));
  CHECK_FALSE(contains(eddy.output(), "--latency"));
}

TEST_CASE("the last value of an option counts, and lists grow") {
  CommandLine eddy;
  REQUIRE(eddy.run(simulated + "-w kafka --rate 3 --nemesis loss -w echo --rate 50 "
                               "--nemesis pause --availability 0 --strict --strict=false") == 0);
  const Json options = latest_results(eddy)["options"];
  CHECK(options["strict"] == false);
  CHECK(options["workload"] == "echo");
  CHECK(options["rate"] == 50);
  CHECK(options["nemesis"] == Json({"loss", "pause"}));
}

TEST_CASE("results, history and report are in the store") {
  CommandLine eddy;
  REQUIRE(eddy.run(processes + "-w echo --node-count 1") == 0);
  CHECK(latest_results(eddy)["valid"] == true);
  CHECK(latest_history(eddy).size() ==
        2 * latest_results(eddy)["stats"]["count"].get<std::size_t>());
  CHECK(contains(eddy.text_of("store/latest/report.html"), "data-results"));
}

TEST_CASE("if the store cannot be written, the verdict is printed all the same") {
  CommandLine eddy;
  CHECK(eddy.run(simulated + "-w echo --store output/store") == 255);
  CHECK(contains(eddy.output(), "verdict     valid"));
  CHECK(contains(eddy.output(), ": Not a directory\n"));
  CHECK(eddy.run(simulated + "-w echo --rate 50 --store output/store -- --bug wrong-echo") == 255);
  CHECK(contains(eddy.output(), "verdict     INVALID\nwhy "));
  CHECK(contains(eddy.output(), "\nagain "));
  CHECK_FALSE(contains(eddy.output(), "smallest"));
  const auto limit_files = [] {
    const rlimit bytes = {8192, 8192};
    setrlimit(RLIMIT_FSIZE, &bytes);
  };
  CHECK(eddy.run(simulated + "-w echo --rate 100", limit_files) == 255);
  CHECK(contains(eddy.output(), "history.jsonl: File too large\n"));
  CHECK(latest_results(eddy)["valid"] == true);
}

TEST_CASE("a verdict that cannot be printed is a failure") {
  SKIP_UNLESS(fs::exists("/dev/full"), "this system has no /dev/full");
  CommandLine eddy;
  for (const std::string& arguments : {simulated + "-w echo", simulated + "-w echo --seeds 2",
                                       std::string("check -w echo store/latest")}) {
    CHECK(eddy.run(arguments, CommandLine::redirect(STDOUT_FILENO, "/dev/full")) == 255);
    CHECK(contains(eddy.output(), "cannot write to standard output"));
  }
}

TEST_CASE("no temporary link remains if the link to the latest trial cannot be replaced") {
  CommandLine eddy;
  eddy.write("store/latest/copied", "");
  CHECK(eddy.run(simulated + "-w echo") == 255);
  for (const auto& entry : std::filesystem::directory_iterator(eddy.directory() / "store"))
    CHECK_FALSE(entry.is_symlink());
}

TEST_CASE("a damaged results.json is named") {
  CommandLine eddy;
  REQUIRE(eddy.run(simulated + "-w echo") == 0);
  for (const char* text : {"{\"valid\": tr", "[]"}) {
    eddy.write("store/latest/results.json", text);
    for (const char* command : {"report", "check -w txn-rw-register store/latest"}) {
      CHECK(eddy.run(command) == (command == std::string("report") ? 255 : 254));
      CHECK(contains(eddy.output(), "store/latest/results.json is damaged"));
      CHECK_FALSE(contains(eddy.output(), "directory of one test"));
    }
  }
  eddy.write("store/latest/results.json", R"({"explanations": [{}]})");
  CHECK(eddy.run("report") == 0);
  CHECK(eddy.run("report store") == 254);
  CHECK(contains(eddy.output(), "store is not the directory of one test"));
}

TEST_CASE("options of Maelstrom that have no effect get a note, and leave the verdict alone") {
  CommandLine eddy;
  CHECK(eddy.run(simulated + "-w echo --topology line --nemesis-interval 3") == 0);
  CHECK(contains(eddy.output(), "--topology does nothing"));
  CHECK(contains(eddy.output(), "--nemesis-interval does nothing"));
  eddy.run(simulated + "-w echo --crash-tolerance durable");  // adds a check even without faults
  CHECK_FALSE(contains(eddy.output(), "does nothing"));
  CHECK(eddy.run(simulated +
                 "-w broadcast --topology line --nemesis partition --nemesis-interval 3") == 0);
  CHECK_FALSE(contains(eddy.output(), "does nothing"));
  CHECK(contains(eddy.output(), "--nemesis partition did nothing"));
  CHECK(eddy.run(simulated + "-w echo --node-count 2 --nemesis services,loss") == 0);
  CHECK(contains(eddy.output(), "--nemesis services, loss did nothing"));
  CHECK(eddy.run(simulated + "-w echo --node-count 2 --nemesis skew,loss --seeds 2") == 0);
  CHECK(contains(eddy.output(), "--nemesis loss did nothing: no node or message"));
}

TEST_CASE("eddy's own options also get a note if they have no effect") {
  CommandLine eddy;
  const auto check_note = [&](const std::string& command, const std::string& option) {
    const int status = eddy.run(command + option);
    INFO(option << ": " << eddy.output());
    CHECK(status == 0);
    CHECK(contains(eddy.output(), "note        " + option.substr(0, option.find(' '))));
  };
  for (const char* option :
       {"--delivery ideal --latency 0", "--p-loss 0.1", "--p-duplicate 0.9", "--jobs 1",
        "--keep-going", "--test-count 2 --seeds 2", "--log-stderr --seeds 2",
        "--nemesis crash-stop,one-way,stall,hold,duplicate",
        "--nemesis crash-stop,one-way,stall,hold,duplicate,partition --targeted"})
    check_note(simulated + "-w echo ", option);
  for (const char* option :
       {"--nemesis partition,crash-stop", "--operations 2 --script 'n0 echo 1'",
        "--deviations 3 --schedule regular"})
    check_note("explore --lockstep -w echo --node-count 1 ", option);
  check_note("fuzz --lockstep -w echo --node-count 1 --seed 1 --seeds 5 ",
             "--nemesis partition,skew");
  check_note(processes + "-w echo --node-count 1 ", "--lateness 5");
}

TEST_CASE("an option takes one word, and the node gets the others unchanged") {
  CommandLine eddy;
  REQUIRE(eddy.run(
              "test --lockstep --nemesis skew one -n a [2,3] --env A=1,2 fuzz -w echo -- ''") == 0);
  const Json options = latest_results(eddy)["options"];
  CHECK(options["node-arguments"] == Json({"one", "[2,3]", "fuzz", ""}));
  CHECK(options["env"] == Json::array({"A=1,2"}));
}

TEST_CASE("Fly.io's command for 6c, as copied, injects no partition") {
  CommandLine eddy;
  CHECK(eddy.run("test --lockstep -w txn-rw-register --node-count 2 --time-limit 2 --rate 100 "
                 "--seed 1 --consistency-models read-committed \u2013-nemesis partition") == 0);
  CHECK(contains(eddy.output(), "It injects no partition"));
  CHECK(latest_results(eddy)["options"]["nemesis"].empty());
  CHECK(latest_results(eddy)["options"]["node-arguments"] == Json({"\u2013-nemesis", "partition"}));
}

TEST_CASE("a checker's mistake is never inconclusive, whatever it is called") {
  CommandLine eddy;
  eddy.write("workload", R"(#!/bin/sh
    [ $1 = check ] && echo 'stats: they are wrong' || yes '{"type": "echo", "echo": 1}')");
  CHECK(eddy.run(simulated + "-w ./workload --nemesis skew --seeds 2 --jobs 1 --no-shrink") == 1);
  CHECK(contains(eddy.output(), "failed      seed 1: stats"));
  CHECK(contains(eddy.output(), ": they are wrong"));
}

TEST_CASE("explore and suite pass on the notes about nodes") {
  NEEDS_TRACING();
  CommandLine eddy;
  eddy.write("node", "#!/bin/sh\nhead -c 1 /proc/sys/kernel/random/uuid >&2\nexec " +
                         shell_quote(EDDY_BROKEN_NODE));
  CHECK(eddy.run("explore -w echo --bin ./node --script 'n0 echo 1' --deviations 0") == 0);
  CHECK(contains(eddy.output(), "n0 reads /proc/sys/kernel/random/uuid"));
  eddy.write("table", "a | -w echo --node-count 1 --time-limit 1 --bin ./node");
  CHECK(eddy.run("suite table --simulate") == 0);
  CHECK(contains(eddy.output(), "n0 reads /proc/sys/kernel/random/uuid"));
}

TEST_CASE("the command of a smallest test has no options of the faults that it has left out") {
  CommandLine eddy;
  CHECK(eddy.run(simulated + "-w echo --rate 50 --node-count 2 --nemesis loss,one-way --p-loss 0.5 "
                             "-- --bug wrong-echo") == 1);
  INFO(eddy.output());
  CHECK(eddy.run(eddy.again()) == 1);
}

TEST_CASE("what happened before a node failed is stored") {
  CommandLine eddy;
  CHECK(eddy.run(processes + "-w echo -- --bug exit") == 255);
  CHECK_FALSE(latest_history(eddy).empty());
  CHECK(contains(latest_results(eddy)["error"].get<std::string>(), "exited with status 3"));
}

TEST_CASE("a signal ends a test, and what happened until then is stored") {
  CommandLine eddy;
  for (const int signal_number : {SIGINT, SIGTERM}) {
    eddy.start("test -w echo --time-limit 1000 --log-net-recv --bin broken_node");
    CHECK(eddy.signal_after("echo_ok", signal_number) == 130);
    CHECK(contains(eddy.output(), "interrupted"));
    CHECK_FALSE(latest_history(eddy).empty());
    CHECK(latest_results(eddy)["valid"] == "unknown");
  }
}

TEST_CASE("text from nodes does not control the terminal") {
  CommandLine eddy;
  eddy.write("node", R"(#!/bin/sh
    printf '\033[31mthe cause\302\233\342\200\256\233\303\251\n' >&2
    printf 'a\000b\n'
    read rest)");
  CHECK(eddy.run("test -w echo --node-count 1 --log-stderr --bin ./node") == 255);
  INFO(eddy.output());
  CHECK(contains(eddy.output(), "n0: \\x1b[31mthe cause\\u009b\\u202e\\x9b\xc3\xa9\n"));
  CHECK(contains(eddy.output(), "offending output: a\\x00b"));
  CHECK_FALSE(contains(eddy.output(), "\x1b"));
  CHECK(contains(latest_results(eddy)["error"], "the cause"));
}

TEST_CASE("a reply to a client that is not waiting is named") {
  CommandLine eddy;
  eddy.write("node", R"(#!/bin/sh
    read init
    echo '{"src": "n0", "dest": "c0", "body": {"type": "init_ok", "in_reply_to": 1}}'
    read topology
    echo '{"src": "n0", "dest": "c1", "body": {"type": "topology_ok", "in_reply_to": 1}}'
    read rest)");
  // Virtual time saves waiting for the timeout.
  CHECK(eddy.run(std::string("test -w broadcast --node-count 1 --bin ./node") +
                 (can_trace() ? " --simulate" : "")) == 255);
  CHECK(contains(eddy.output(), "n0 replied to c1, which was not waiting for a reply"));
  CHECK(latest_results(eddy)["build"].get<std::string>().starts_with("eddy "));
}

TEST_CASE("the printed command repeats the test exactly") {
  CommandLine eddy;
  REQUIRE(eddy.run(simulated + "-w echo --rate 31.0123456789 --latency 1.0987654321 "
                               "--store 'a b' -- --bug none") == 0);
  const std::string command = eddy.again();
  INFO(command);
  REQUIRE(eddy.run(command) == 0);
  CHECK(eddy.text_of("store/latest/history.jsonl") == eddy.text_of("a b/latest/history.jsonl"));
}

TEST_CASE("a simulated test that fails is shrunk, and the smallest test can be repeated") {
  CommandLine eddy;
  CHECK(eddy.run(simulated + "-w txn-rw-register --rate 50 --concurrency 3 -- --bug dirty-read") ==
        1);
  const std::string smallest = eddy.text_of("store/latest/smallest/history.jsonl");
  CHECK_FALSE(smallest.empty());
  CHECK(smallest.size() < eddy.text_of("store/latest/history.jsonl").size() / 2);
  const std::string command = eddy.again();
  INFO(eddy.output());
  CHECK(contains(command, "--operations "));
  CHECK(eddy.run(command) == 1);
  CHECK(eddy.text_of("store/latest/history.jsonl") == smallest);
}

TEST_CASE("many seeds can be run, even if each of them ends the process") {
  CommandLine eddy;
  CHECK(eddy.run(simulated + "-w echo --rate 50 --seeds 10") == 0);
  CHECK(contains(eddy.output(), "10 passed, 0 inconclusive, 0 failed"));
  CHECK(eddy.run(simulated + "-w echo --rate 50 --seeds 6 --keep-going -- --bug exit") == 1);
  CHECK(contains(eddy.output(), " 0 passed, 0 inconclusive, 6 failed"));
  CHECK(contains(eddy.output(), "seed 6: node n0 exited with status 3"));
  CHECK(contains(eddy.output(), R"(that it read, from c1: {"echo":)"));
  CHECK(eddy.run(simulated + "-w echo --rate 50 --no-shrink -- --bug wrong-echo") == 1);
  CHECK_FALSE(contains(eddy.output(), "smallest"));
}

TEST_CASE("an exploration that is interrupted says what it has covered") {
  CommandLine eddy;
  eddy.start(
      "explore --lockstep -w echo --operations 30 --deviations 5 --nemesis loss,pause --bin "
      "broken_node");
  CHECK(eddy.signal_after("schedules run", SIGINT) == 130);  // its progress
  CHECK(contains(eddy.text_of("output"), "schedules run"));
}

TEST_CASE("a single schedule can be run") {
  CommandLine eddy;
  // The network is whole only when the last of two cuts has ended.
  CHECK(eddy.run("explore --lockstep -w broadcast --strict --nemesis partition --node-count 2 "
                 "--window 12000 "
                 "--long-fault 5000 --script 'n0 broadcast 1; wait 4500; n1 read; wait 3000; n1 "
                 "read' --schedule 2:cut,5:cut") == 0);

  const std::string one = "explore --lockstep -w echo --bin broken_node --script 'n0 echo 1' ";
  CHECK(eddy.run(one + "--schedule regular -- --bug exit") == 1);
  CHECK(contains(eddy.output(), "exited with status 3"));
  CHECK(eddy.run(one + "--nemesis loss --schedule 0:lost") == 254);
}

TEST_CASE("a program is tested as a workload like any other") {
  CommandLine eddy;
  eddy.write("tiny.sh", R"(#!/bin/sh
    test $1 = check && sed -n 's/.*"index":\([0-9]*\).*"ok".*"echo":[^n].*/other: #\1 is wrong/p'
    while test $1 = requests; do echo '{"type": "echo", "echo": null}'; done)");
  const std::string tiny = simulated + "-w ./tiny.sh --rate 50 ";
  CHECK(eddy.run(tiny) == 0);
  CHECK(contains(eddy.output(), "store/tiny/"));
  CHECK(eddy.run("check -w ./tiny.sh store/latest") == 0);
  CHECK(eddy.run(tiny + "--seeds 5") == 0);
  CHECK(eddy.run("explore --lockstep -w ./tiny.sh --operations 2 --bin broken_node") == 0);
  CHECK(eddy.run(tiny + "-- --bug wrong-echo") == 1);
  INFO(eddy.output());
  CHECK(contains(eddy.output(), "other: c1 of n0 is wrong"));
  CHECK(eddy.run(eddy.again()) == 1);
  // A finding may have the name of a built-in one, without its details.
  eddy.write("tiny.sh", R"(#!/bin/sh
    test $1 = check && echo 'poll-skip: so it seems' || echo '{"type": "echo", "echo": 7}')");
  CHECK(eddy.run(tiny + "--no-shrink") == 1);
  eddy.write("tiny.sh", "#!/bin/sh\nexit 3");
  CHECK(eddy.run(tiny) == 254);
  CHECK(contains(eddy.output(), "n0` exited with status 3"));
}

TEST_CASE("each naive node fails as the README of its challenge shows", "[.slow]") {
  struct Naive {
    std::string directory;
    std::string failing_options;
    std::string anomaly;
    std::string passing_options;
  };
  CommandLine eddy;
  for (const Naive& node :
       {Naive{"unique_ids", "-w unique-ids --node-count 3", "duplicated",
              "-w unique-ids --node-count 1"},
        Naive{"broadcast", "-w broadcast --nemesis partition", "lost", "-w broadcast"},
        Naive{"g_counter", "-w g-counter --node-count 3 --rate 20", "seq-kv gave n0 a stale read",
              "-w g-counter --node-count 1 --concurrency 1 --rate 20"},
        Naive{"kafka_log", "-w kafka --node-count 2 --rate 100 --latency 50",
              "inconsistent-offsets", "-w kafka --node-count 1 --rate 50"},
        Naive{"txn_rw_register",
              "-w txn-rw-register --node-count 2 --rate 50 --latency 20 "
              "--latency-dist exponential --consistency-models read-committed",
              "G1b",
              "-w txn-rw-register --node-count 1 --rate 50 --consistency-models read-committed"}}) {
    const std::string test = "test --lockstep --seed 1 --time-limit 10 --bin build/" +
                             node.directory + "/naive_" + node.directory + " ";
    CHECK(eddy.run(test + node.failing_options) == 1);
    INFO(node.directory << ": " << eddy.output());
    CHECK(contains(eddy.output(), node.anomaly));
    CHECK(eddy.run(test + node.passing_options) == 0);
  }
  CHECK(eddy.run("test -w echo --node-count 1 --bin build/echo/naive_echo") == 255);
  CHECK(contains(eddy.output(), "must be flushed"));
}
