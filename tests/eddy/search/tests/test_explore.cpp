#include <set>
#include <stdexcept>

#include "tests/catch.hpp"
#include "tests/eddy/check/text.hpp"
#include "tests/eddy/cluster/tests/test_tracing.hpp"
#include "tests/eddy/search/explore/explorer.hpp"
#include "tests/eddy/search/explore/schedule.hpp"

// CMake defines EDDY_BROKEN_NODE as the path of a node that has a bug of choice, and PROGRAMS as
// the directory of nodes in other languages.

using namespace eddy;

namespace {

ExploredTest tiny(const std::string& workload, const std::string& script, int nodes,
                  const std::vector<std::string>& faults, const char* bug = nullptr) {
  TestOptions options;
  options.workload = workload;
  options.simulate = options.lockstep = true;
  options.quiescent = true;
  options.strict = true;
  options.rate = 0;
  options.node_count = nodes;
  options.time_limit_s = 2;
  options.faults = faults_named(faults);
  if (bug != nullptr) {
    options.bin = EDDY_BROKEN_NODE;
    options.node_arguments = {"--bug", bug};
  }
  return {resolve(options), parse_script(resolve(options), script)};
}

/// Returns the test as it is after a change of its options.
ExploredTest resolved(const ExploredTest& changed) {
  return {resolve(changed.options), changed.script};
}

/// Runs all schedules with up to `left` more deviations, without looking at states. Returns whether
/// all pass.
bool all_pass(const ExploredTest& test, const Schedule& schedule, int left) {
  const ExploredTrial run = run_schedule(test, schedule);
  if (run.status == TrialResult::Status::failed) return false;
  for (const ChoicePoint& point : run.log.choice_points) {
    for (const Deviation deviation : point.offered) {
      Schedule longer = schedule;
      longer.push_back({point.number, deviation});
      if (left > 0 && !all_pass(test, longer, left - 1)) return false;
    }
  }
  return true;
}

/// The links between nodes that had messages in the first second.
std::set<std::string> links_used(const std::string& schedule_text) {
  const ExploredTest test =
      tiny("broadcast", "n0 broadcast 1; n1 broadcast 2; wait 300; n0 read", 2, {"one-way"});
  const Schedule schedule = parse_schedule(schedule_text);
  std::set<std::string> links;
  TrialHooks hooks;
  DriverLog log;
  hooks.driver = make_driver(test, schedule, log);
  hooks.on_network_event = [&](const NetworkEvent& event) {
    const std::string& src = event.message.src;
    const std::string& dest = event.message.dest;
    if (event.time < 50ms) return;  // the nodes greet each other before a fault can begin
    if (event.kind == NetworkEvent::Kind::received && event.time < 1s && src[0] == 'n' &&
        dest[0] == 'n')
      links.insert(src + " to " + dest);
  };
  run_trial(test.options, hooks);
  return links;
}

}  // namespace

TEST_CASE("schedules and scripts are written and read") {
  const Schedule schedule = {{3, Deviation::lost}, {17, Deviation::killed}};
  CHECK(to_string(schedule) == "3:lost,17:killed");
  CHECK(parse_schedule(to_string(schedule)) == schedule);
  CHECK(parse_schedule("regular").empty());
  for (const char* wrong : {"3", "3:gone", "x:lost", "3:lost,3:lost", "4:lost,3:lost"})
    CHECK_THROWS_AS(parse_schedule(wrong), UsageError);

  const std::string text = "n0 broadcast 1; wait 3000; n1 read";
  const ExploredTest test = tiny("broadcast", text, 2, {});
  CHECK(to_string(test, test.script) == text);
  const std::string semicolon = R"(n0 broadcast "a\u003bb")";
  CHECK(to_string(test, parse_script(test, semicolon)) == semicolon);
  for (const char* wrong : {"", "n7 read", "n0", "n0 broadcast {", "wait long; n0 read"})
    CHECK_THROWS_AS(parse_script(test, wrong), UsageError);
  TestOptions one_client = test.options;
  one_client.concurrency = "1";
  CHECK_THROWS_AS(parse_script(resolve(one_client), "n1 read"), UsageError);
}

TEST_CASE("the result does not depend on the number of processes") {
  const ExploredTest test = tiny("broadcast", "n0 broadcast 1", 2, {"loss", "reorder"});
  const Exploration one = explore(test, {.processes = 1});
  const Exploration three = explore(test, {.processes = 3});
  CHECK(!one.failure);
  CHECK(one.run > 10);
  CHECK(one.run == three.run);
  CHECK(one.events == three.events);
}

TEST_CASE("a failing test is reduced to the operations that matter") {
  const ExploredTest test =
      tiny("broadcast", "n0 read; n0 broadcast 1; n1 read", 2, {}, "dropped-value");
  const Exploration found = explore(test, {.deviations = 1});
  REQUIRE(found.failure);
  const FailingSchedule smallest = with_fewer_operations(*found.failure, {});
  CHECK(smallest.test.script.size() == 1);
  CHECK(run_schedule(smallest.test, smallest.schedule).status == TrialResult::Status::failed);
}

TEST_CASE("a node that never returns from a handler is found") {
  const Exploration found =
      explore(tiny("echo", R"(n0 echo "a")", 1, {"loss"}, "endless"), {.deviations = 1});
  REQUIRE(found.failure);
  CHECK(found.failure->why.starts_with("node n"));
}

TEST_CASE("a history on which the checker gives up fails, as in a sweep") {
  std::string script;
  for (int i = 0; i < 20; ++i) script += "n0 generate;";
  ExploredTest test = tiny("unique-ids", script, 1, {}, "mixed-ids");
  test.options.strict = false;
  const Exploration found = explore(test, {.deviations = 0});
  REQUIRE(found.failure);
  CHECK(found.failure->why.starts_with("duplicated"));
}

TEST_CASE("an exploration in which most schedules are inconclusive does not pass") {
  CHECK(is_conclusive(5, 5));
  CHECK_FALSE(is_conclusive(4, 6));
}

TEST_CASE("a schedule that leaves nothing to judge is inconclusive") {
  const Exploration killed = explore(tiny("g-counter", "n0 add 1", 2, {"kill"}), {.deviations = 1});
  CHECK(!killed.failure);
  CHECK(killed.levels.at(1).inconclusive > 0);

  ExploredTest paused = tiny("broadcast", "n0 broadcast 1", 2, {"pause"});
  paused.options.time_limit_s = 10;
  CHECK(explore(paused, {.deviations = 1}).levels.at(1).inconclusive == 0);
  paused.fault_duration = 8s;  // longer than a client waits
  CHECK(explore(paused, {.deviations = 1}).levels.at(1).inconclusive > 0);
}

TEST_CASE("a deaf node receives nothing from others, and a mute one sends nothing") {
  CHECK(links_used("regular") == std::set<std::string>{"n0 to n1", "n1 to n0"});
  CHECK(links_used("0:deaf") != links_used("0:mute"));
  CHECK(links_used("0:deaf").size() == 1);
}

TEST_CASE("programs in any language are explored") {
  NEEDS_TRACING();
  ExploredTest test = tiny("broadcast", "n0 broadcast 1", 2, {"loss", "slow"});
  test.options.strict = false;
  test.options.bin = PROGRAMS "/node.py";
  test.options.lockstep = test.options.quiescent = false;
  test.options.node_arguments = {"none"};
  test = resolved(test);
  const Exploration passes = explore(test, {.deviations = 1, .processes = 2});
  CHECK(!passes.failure);
  CHECK(passes.run > 5);
  test.options.node_arguments = {"sends-once"};
  const Exploration fails = explore(test, {.deviations = 1});
  REQUIRE(fails.failure);
  CHECK(fails.failure->why.starts_with("lost"));
}

TEST_CASE("an exploration ends after so many events") {
  const ExploredTest test = tiny("broadcast", "n0 broadcast 1", 2, {"loss", "reorder"});
  CHECK(explore(test, {.max_events = 1}).run == 1);
}

TEST_CASE("schedules that are skipped as equivalent would pass", "[.slow]") {
  for (const ExploredTest& test :
       {tiny("broadcast", "n0 broadcast 1; n1 read", 2, {"loss", "slow", "pause"}),
        tiny("g-counter", "n0 add 1; n1 read", 2, {"loss", "kill"})}) {
    CHECK(!explore(test, {.processes = 2}).failure);
    CHECK(all_pass(test, {}, 2));
  }
}

TEST_CASE("a script may only have the operations of its workload") {
  CHECK_THROWS_WITH(tiny("broadcast", "n0 raed", 2, {}),
                    "--script: broadcast has no operation 'raed'\n"
                    "An example for broadcast: --script 'n0 broadcast 0; n1 broadcast 1; n0 read'");
  for (const char* wrong : {"n0 send 1", R"(n0 send [["send",1,1]])", "n0 poll", "n0 assign [1]"})
    CHECK_THROWS_AS(tiny("kafka", wrong, 2, {}), UsageError);
  CHECK_THROWS_AS(tiny("g-counter", "n0 add", 2, {}), UsageError);
  CHECK_NOTHROW(tiny("kafka", R"(n0 assign ["1"]; n0 crash)", 2, {}));
}

TEST_CASE("a node may crash for good, even when it is idle") {
  ExploredTest test = tiny("broadcast", "n0 broadcast 1; n1 broadcast 2", 2, {"crash-stop"});
  test.options.crash_tolerance = CrashTolerance::survivors;
  test = resolved(test);
  CHECK(!explore(test, {.deviations = 2}).failure);
  test.options.crash_tolerance = CrashTolerance::durable;
  test = resolved(test);
  const Exploration found = explore(test, {.deviations = 1});
  CHECK(found.failure.value().why.starts_with("lost"));
  CHECK(found.failure.value().schedule.at(0).deviation == Deviation::crash_stopped);
  // A late operation, a crash before the request, and one of each node at the end of the window.
  const ExploredTest idle = tiny("echo", "n0 echo 1", 2, {"crash-stop"}, "none");
  CHECK(explore(idle, {.deviations = 1}).levels.at(1).total == 4);
}

TEST_CASE("drawn scripts and examples are valid scripts of their workloads") {
  for (const std::string& workload : workload_names()) {
    TestOptions options = tiny("echo", "n0 echo 1", 2, {}).options;
    options.workload = workload;
    options.concurrency = "2n";
    const Test test = resolve(options);
    for (const ClientScript& script : {generate_script(test, 30), example_script(test)}) {
      const std::string text = to_string(test, script);
      const ClientScript parsed = parse_script(test, text);
      CHECK(to_string(test, parsed) == text);
      REQUIRE(parsed.size() == script.size());
      for (std::size_t i = 0; i < script.size(); ++i) CHECK(parsed[i].worker == script[i].worker);
    }
  }
}

TEST_CASE("a script names a client whose turn it is not, and adds up consecutive waits") {
  TestOptions options = tiny("echo", "n0 echo 1", 2, {}).options;
  options.concurrency = "3";
  const Test test = resolve(options);
  const std::string text = to_string(test, generate_script(test, 3));
  CHECK(contains(text, "; n0/1 echo"));
  CHECK(parse_script(test, text).at(2).worker == 2);
  for (const char* wrong : {"n1/1 echo 1", "n0/ echo 1", "n0/x echo 1", "n0/-1 echo 1"})
    CHECK_THROWS_AS(parse_script(test, wrong), UsageError);
  CHECK(parse_script(test, "wait 100; wait 200; n0 echo 1").at(0).wait == 300ms);
}

TEST_CASE("each naive node fails with the script of every seed") {
  for (const auto& [workload, node] :
       {std::pair("unique-ids", "unique_ids"), std::pair("broadcast", "broadcast"),
        std::pair("g-counter", "g_counter"), std::pair("kafka", "kafka_log"),
        std::pair("txn-rw-register", "txn_rw_register")}) {
    ExploredTest test = tiny("echo", "n0 echo 1", 2, {"loss"});
    TestOptions& options = test.options;
    options.workload = workload;
    options.bin = fmt::format(BUILD "/{0}/naive_{0}", node);
    options.strict = false;
    options.consistency_models = {"read-committed"};
    test = resolved(test);
    for (options.seed = 0; options.seed < 10; ++options.seed) {
      test.script = generate_script(test, 3);
      INFO(workload << ": " << to_string(test, test.script));
      CHECK(explore(test, {}).failure);
    }
  }
}
