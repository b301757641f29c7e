// What eddy says about a failure, and the files that it saves.

#include <sys/wait.h>

#include "tests/eddy/tests/fixture.hpp"
#include "tests/eddy/trace.hpp"
#include "tests/eddy/workloads/workload.hpp"
#include "tests/testing/catch.hpp"

using namespace eddy;

namespace {

struct Reports : Fixture {
  /// Explains the test of a shell script, which must fail. `greet` answers init.
  std::string explain_script(const std::string& script) const {
    const std::string greet =
        R"(greet() { echo '{"src":"n0","dest":"c0","body":{"type":"init_ok","in_reply_to":1}}'; };)";
    Options test = options("/bin/sh", "-w echo --node-count 1");
    test.node_arguments = {"-c", greet + script};
    return explain(run_test(test, directory));
  }

  /// Runs the program eddy, and returns its exit status. Its output is in the file `out`.
  int command(const std::string& arguments) const {
    const std::string line =
        text("cd '", directory, "' && '", BUILD, "/eddy' ", arguments, " >out 2>&1");
    const int status = std::system(line.c_str());  // NOLINT(bugprone-command-processor)
    return WEXITSTATUS(status);
  }
};

/// A write on n0, a later read on n1, and two messages from n0 to n1 in between.
struct Story {
  Story() {
    run.history = {{.f = "write", .id = 0, .node = "n0", .invoked_at = 1s, .completed_at = 2s},
                   {.f = "read", .id = 1, .node = "n1", .invoked_at = 8s, .completed_at = 9s}};
    run.messages = {{"n0", "n1", "old", "{}", 2, 0s},
                    {"n0", "n2", "other", "{}", 2, 1s},
                    {"n0", "n1", "first", "{}", 2, 3s, 4s, DeliveryStatus::delivered},
                    {"n0", "n1", "second", "{}", 2, 4s, 5s, DeliveryStatus::delivered}};
  }

  std::string sentence() const { return summary_of(finding, run); }
  MessageRecord& first() { return run.messages[2]; }

  Run run;
  Finding finding = {"stale", "It is stale", {0, 1}};
};

}  // namespace

TEST_CASE_METHOD(Story, "the sentence says what became of the messages that matter") {
  SECTION("nothing") {
    CHECK(sentence() == "It is stale; no message in between was lost or overtaken.");
    CHECK(trace_of(finding, run).messages.size() == 2);
  }
  SECTION("lost") {
    run.messages[3].type = "first";
    first().status = run.messages[3].status = DeliveryStatus::partitioned;
    CHECK(sentence() == "It is stale; n0's 'first' to n1 was lost in a partition (like 1 more).");
  }
  SECTION("overtaken") {
    first().arrived_at = 6s;
    CHECK(sentence() == "It is stale; n0's 'first' to n1 was overtaken by a later message.");
  }
  SECTION("late") {
    run.messages[3].arrived_at = 10s;
    CHECK(sentence() == "It is stale; n0's 'second' to n1 was still in flight when #1 ended.");
  }
  SECTION("a message in the other direction comes second") {
    run.messages.push_back({"n1", "n0", "ack", "{}", 2, 5s, never, DeliveryStatus::dropped});
    CHECK(sentence() == "It is stale; n1's 'ack' to n0 was lost by the network.");
    first().status = DeliveryStatus::dropped;
    CHECK(sentence() == "It is stale; n0's 'first' to n1 was lost by the network.");
    CHECK(trace_of(finding, run).messages.size() == 3);
  }
  SECTION("forgotten in a crash") {
    run.faults = {{"kill", "kill n1", 6s, 7s, {}, {"n1"}}, {"kill", "kill n2", 7s, 7s, {}, {"n2"}}};
    CHECK_THAT(sentence(), ContainsSubstring(", and n1 was killed at 6.000000 s."));
    CHECK(trace_of(finding, run).faults.size() == 1);
  }
  SECTION("never sent") {
    run.messages.resize(2);
    CHECK(sentence() == "It is stale; their nodes sent each other nothing in between.");
  }
}

TEST_CASE_METHOD(Story, "a long trace keeps the message that the sentence names") {
  run.messages.resize(100, run.messages.back());
  run.messages.back().status = DeliveryStatus::dropped;
  const std::string trace = trace_of(finding, run).to_text(100);
  CHECK(split(trace, "\n").size() <= 25);
  CHECK_THAT(trace, ContainsSubstring("LOST by the network") && ContainsSubstring("more messages"));
}

TEST_CASE_METHOD(Reports, "fuzzing finds the bug of each naive node, and shrinks it") {
  static const std::map<std::string, std::string> causes = {
      {"unique-ids", "sent each other nothing"},
      {"broadcast", "was lost"},
      {"g-counter", "wrong-sum"},
      {"kafka", "was still in flight"},
      {"txn-rw-register", "from the middle of"}};
  const auto [workload, cause] = GENERATE(from_range(causes));
  std::string program = solution_of(workload);
  program.insert(program.find('/') + 1, "naive_");
  REQUIRE(command(text("fuzz -w ", workload, " --bin '", BUILD, '/', program, "'")) == 1);
  const Json found = from_text(read("store/eddy/latest/results.json"));
  CHECK_THAT(read("out"), ContainsSubstring(cause));
  CHECK(split(read("store/eddy/latest/trace.txt"), "\n").size() < 500);

  const std::string again = found.at("command");
  CHECK_THAT(again, ContainsSubstring("--node-count 2") || ContainsSubstring("--node-count 1"));
  REQUIRE(command(again.substr(again.find(" test "))) == 1);
  CHECK(from_text(read("store/eddy/latest/results.json")).at("findings") == found.at("findings"));
}

TEST_CASE_METHOD(Reports, "a stale reply of seq-kv is named") {
  const Options test =
      options("g_counter/naive_g_counter",
              "--lockstep -w g-counter --node-count 2 --time-limit 0.001 --seeds 50");
  CHECK_THAT(explain(Search().run(test, directory)),
             ContainsSubstring("seq-kv's reply to n") && ContainsSubstring("was stale"));
}

TEST_CASE_METHOD(Reports, "the library's error is quoted, and lockstep's rule for the time") {
  const Run failed = run("tests/eddy/tests/sample_node", "--lockstep -w broadcast -- values");
  CHECK_THAT(explain(failed), ContainsSubstring("field 'value' is missing") &&
                                  ContainsSubstring("take the time from Node"));
}

TEST_CASE_METHOD(Reports, "a crash shows its signal, its last input, and the error in its log") {
  CHECK_THAT(
      explain_script("read m; greet; read m; echo 'KeyError: 7' >&2; seq 9 >&2; kill -ABRT $$"),
      ContainsSubstring("n0 died of signal 6") && ContainsSubstring("Please echo") &&
          ContainsSubstring("KeyError: 7"));
  CHECK_THAT(explain_script("echo oops >&2; exit 3"),
             ContainsSubstring("exited with status 3") && ContainsSubstring("oops"));
}

TEST_CASE_METHOD(Reports, "a node starts in the temporary directory, which an early exit names") {
  std::ofstream(directory + "/node") << "#!/bin/sh\npwd -P >&2; echo \"[$1]\" >&2";
  std::filesystem::permissions(directory + "/node", std::filesystem::perms::owner_all);
  CHECK(command("test -w echo --node-count 1 --bin node --store here -- ./a") == 1);
  const std::filesystem::path temporary = std::filesystem::temp_directory_path();
  CHECK(read("here/latest/n0.log") == canonical(temporary).string() + "\n[./a]\n");
  CHECK_THAT(read("out"), ContainsSubstring("working directory is " + temporary.string()));

  std::ofstream(directory + "/node") << "#! /bin/nowhere -u\n";
  CHECK(command("test -w echo --bin node") == 254);
  CHECK_THAT(read("out"), ContainsSubstring("the interpreter /bin/nowhere,"));
}

TEST_CASE_METHOD(Reports, "a node that breaks the protocol ends the test") {
  CHECK_THAT(explain_script("echo hello; cat"), ContainsSubstring("the line: hello"));
  CHECK_THAT(explain_script(R"(echo '{"src":"n0","dest":"n7","body":{}}'; cat)"),
             ContainsSubstring("'n7', which does not exist"));
  CHECK_THAT(explain_script("read m; greet; read m; greet; cat"),
             ContainsSubstring("'c0', which has left") && ContainsSubstring("init_ok"));
}

TEST_CASE_METHOD(Reports, "a failed cas quotes a fraction as the node wrote it") {
  const std::string cas =
      R"(echo '{"src":"n0","dest":"lin-kv","body":{"type":"cas","key":1,"from":0,"to":1.5,)"
      R"("create_if_not_exists":true}}'; read m;)";
  CHECK_THAT(explain_script("read m;" + cas + cas),
             ContainsSubstring(R"("text":"current value 1.5 is not 0")"));
}

TEST_CASE_METHOD(Reports, "a node that does not flush its output is told so") {
  CHECK_THAT(explain(run("echo/naive_echo", "-w echo --node-count 1")),
             ContainsSubstring("it printed no output") && ContainsSubstring("flush"));
}

TEST_CASE_METHOD(Reports, "an interrupted test leaves no node behind") {
  // The node inherits the pipe to cat, so the command ends only once the node has.
  std::ofstream(directory + "/node") << "read init; kill $PPID; sleep 100; echo survived >&3";
  command("test -w echo --node-count 1 --bin /bin/sh \"$PWD/node\" 3>&1 | cat");
  CHECK(read("out").empty());
}

TEST_CASE_METHOD(Reports, "the exit status is the verdict, and each run has its own directory") {
  CHECK(command("test -w broadcast --lockstep --time-limit 0.001") == 2);
  CHECK(command("test -w echo --lockstep --limits 'ops<1'") == 1);
  CHECK(command("test -w echo --lockstep") == 0);
  CHECK_THAT(read("out"), ContainsSubstring("ms until the reply"));
  CHECK(from_text(read("store/eddy/latest/results.json")).at("verdict") == "valid");
  CHECK(command("test -w nothing") == 254);
  const std::filesystem::directory_iterator runs(directory + "/store/eddy");
  CHECK(std::distance(runs, {}) == 4);
}

TEST_CASE_METHOD(Reports, "each run in real time has a new seed, unless one is given") {
  const auto command_after = [this](const std::string& options) {
    command("test -w echo --bin /usr/bin/false " + options);
    return to_text(from_text(read("store/eddy/latest/results.json")).at("command"));
  };
  CHECK(std::set{command_after(""), command_after(""), command_after("")}.size() > 1);
  CHECK_THAT(command_after("--seed 1"), ContainsSubstring("--seed 1\""));
  CHECK_THAT(read("out"), ContainsSubstring("real time, with seed 1\n"));
}

TEST_CASE_METHOD(Reports, "fuzzing falls back to real time, unless lockstep is demanded",
                 "[.slow]") {
  const std::string fuzz = text("fuzz -w unique-ids --rate 50 --time-limit 0.5 --bin /usr/bin/env");
  const std::string node = text(" -- -i '", BUILD, "/unique_ids/naive_unique_ids'");
  CHECK(command(fuzz + " --lockstep -- false") == 254);
  CHECK(command(fuzz + node) == 1);
  CHECK_THAT(read("out"),
             ContainsSubstring("mode    real time") && ContainsSubstring("both got the id"));
}

TEST_CASE_METHOD(Reports, "the report has the verdict and both diagrams, and no script") {
  Run failed = run("broadcast/naive_broadcast", "--lockstep -w broadcast --nemesis partition");
  failed.verdict.errors.at(0).problem = "<script>";
  save(failed, "eddy");
  CHECK_THAT(read("report.html"),
             ContainsSubstring(">invalid<") && ContainsSubstring(read("diagram.svg")) &&
                 ContainsSubstring("shaded: faults") && !ContainsSubstring("<script"));
  CHECK_THAT(read("diagram.svg"), ContainsSubstring("LOST in a partition"));
}
