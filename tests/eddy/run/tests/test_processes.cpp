// Whole tests of nodes as processes. CMake defines EDDY_BROKEN_NODE as the path of a node that has
// a bug of choice.

#include "tests/catch.hpp"
#include "tests/eddy/check/text.hpp"
#include "tests/eddy/report/terminal.hpp"
#include "tests/eddy/run/run.hpp"

using namespace eddy;

namespace {

TestOptions process_options(const std::string& workload, const std::string& bug = "none") {
  TestOptions options;
  options.workload = workload;
  options.bin = EDDY_BROKEN_NODE;
  options.node_arguments = {"--bug", bug};
  options.node_count = 2;
  options.rate = 200;
  options.time_limit_s = 1;
  return options;
}

}  // namespace

TEST_CASE("good processes pass, and bad ones fail") {
  const Trial good = run_trial(process_options("echo"));
  INFO(format_trial(good));
  CHECK(good.result.passed());
  CHECK(good.result.stats.at("echo").ok > 50);
  CHECK(good.traffic.server_messages == 0);
  CHECK(run_trial(process_options("unique-ids")).result.workload.verdict() == Verdict::invalid);
}

TEST_CASE("a process that breaks the rules ends the test with the reason") {
  const auto failure = [](const std::string& bug) {
    return run_trial(process_options("echo", bug)).result.error;
  };
  const std::string exit = failure("exit");
  CHECK(contains(exit, "exited with status 3"));
  CHECK(contains(exit, "this node has had enough"));
  CHECK(contains(failure("broken-invariant"), "this node has no bug"));
  CHECK(contains(failure("garbage"), "offending output: this is no JSON"));
  CHECK(contains(failure("unknown-destination"), "unknown `dest`: 'n99'"));
  CHECK(contains(failure("refused-init"), "did not reply to init with init_ok"));
  CHECK(contains(failure("no such bug"), "exited with status 254"));
}

TEST_CASE("a simulated node that breaks an invariant ends the test with the reason") {
  TestOptions options = process_options("echo", "broken-invariant");
  options.lockstep = true;
  CHECK(contains(run_trial(options).result.error, "this node has no bug"));
}

TEST_CASE("processes are paused, killed and started again") {
  for (const char* fault : {"pause", "kill"}) {
    TestOptions options = process_options("echo");
    options.faults = faults_named({fault});
    options.nemesis_interval_s = 0.15;
    options.concurrency = "100n";  // a client of a dead node waits for longer than the test lasts
    const TrialResult results = run_trial(options).result;
    CAPTURE(fault, format_summary(results));
    CHECK(results.workload.verdict() == Verdict::valid);
    CHECK(results.stats.at("echo").ok > 10);
    if (std::string(fault) == "kill") CHECK(results.stats.at("echo").info > 0);
  }
}

TEST_CASE("the notes about a node that ends the test are kept") {
  TestOptions options = process_options("echo");
  options.bin = "/bin/sh";
  options.node_count = 1;
  const std::string reply =
      R"({"src": "n0", "dest": "c0", "body": {"type": "init_ok", "in_reply_to": 1}})";
  options.node_arguments = {"-c", "read init; echo '" + reply + " 2'; read request; exit 3"};
  const Trial trial = run_trial(options);
  CHECK(contains(trial.result.error, "exited with status 3"));
  CHECK(contains(Json(trial.result.notes).dump(), "printed more than one value on a line"));
  CHECK(trial.traffic.client_messages > 0);
}

TEST_CASE("two failures of nodes are alike if they differ only in their details") {
  const auto result = [](const std::string& node, const std::string& text,
                         FailureKind kind = FailureKind::flood) {
    return result_of_error({}, NodeFailure(node, text, kind));
  };
  const TrialResult flood = result("n0", "flooded the network: 5000 messages are queued for n1");
  CHECK(flood.fails_like(result("n1", "flooded the network: 5001 messages are queued for n2")));
  CHECK_FALSE(flood.fails_like(result("n0", "exited with status 3", FailureKind::death)));
}
