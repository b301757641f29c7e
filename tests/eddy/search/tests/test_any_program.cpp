// Programs in other languages, in virtual time. CMake defines PROGRAMS as the directory that has
// them.

#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "tests/catch.hpp"
#include "tests/eddy/cluster/tests/test_process_lives.hpp"
#include "tests/eddy/cluster/tests/test_tracing.hpp"
#include "tests/eddy/run/run.hpp"
#include "tests/eddy/search/process_pool.hpp"
#include "tests/eddy/search/seeds.hpp"

using namespace eddy;

namespace {

namespace fs = std::filesystem;

/// Returns whether a language's tool runs. If not, reports that the tests of it are skipped.
bool has_tool(const std::string& tool) {
  if (command_succeeds({tool, tool == "go" ? "version" : "--version"})) return true;
  report_skip(tool + " is not installed");
  return false;
}

/// Compiles a program, and returns its path.
fs::path go_node(const TemporaryDirectory& directory, const std::string& source = "node.go") {
  const fs::path node = directory.path() / "node";
  const std::string cache = "GOCACHE=" BUILD "/go-cache";
  REQUIRE(command_succeeds({cache, "go", "build", "-o", node, PROGRAMS "/" + source}));
  return node;
}

TestOptions test_of(const std::string& workload, const fs::path& bin) {
  TestOptions options;
  options.workload = workload;
  options.bin = bin;
  options.simulate = true;
  options.node_count = 1;
  options.concurrency = "4";
  options.rate = 50;
  options.time_limit_s = 10;
  options.nemesis_interval_s = 3;
  return options;
}

/// Each of the bugs must show within 50 seeds.
void find_bugs(const fs::path& bin) {
  TestOptions once = test_of("broadcast", bin);
  once.node_count = 3;
  once.faults = {FaultKind::partition};
  once.node_arguments = {"sends-once"};
  TestOptions counter = test_of("g-counter", bin);
  counter.latency_ms = 5;
  counter.node_arguments = {"reads-then-writes"};
  TestOptions early = test_of("g-set", bin);
  early.faults = {FaultKind::kill};
  early.node_arguments = {"acks-early"};
  TestOptions threads = test_of("g-counter", bin);
  threads.rate = 200;  // about every second seed finds the race; at 50, one in twenty
  threads.node_arguments = {"two-threads"};
  for (const TestOptions& test : {once, counter, early, threads}) {
    INFO(test.bin << ' ' << test.node_arguments[0]);
    const SeedSearchResult found = search_seeds({resolve(test)}, {50, false, processor_count()});
    CHECK(found.failed.size() == 1);
  }
}

/// The history of a run in a process of its own.
std::string history_of(const TestOptions& options) {
  const JobResult job = run_job([&] { return Json(to_jsonl(run_trial(options).history)); });
  CHECK(job.error == "");
  return job.value.is_string() ? job.value.get<std::string>() : "";
}

void check_repeats(TestOptions options) {
  INFO(options.bin);
  options.node_count = 2;
  options.concurrency = "10n";
  options.faults = {FaultKind::partition, FaultKind::loss, FaultKind::kill,
                    FaultKind::pause,     FaultKind::skew, FaultKind::power_failure};
  const std::string first = history_of(options);
  CHECK(first.size() > 10'000);
  CHECK(history_of(options) == first);
}

}  // namespace

TEST_CASE("classic bugs of a node in Python show within 50 seeds", "[.slow]") {
  NEEDS_TRACING();
  find_bugs(PROGRAMS "/node.py");
}

TEST_CASE("a power failure takes what was not synced", "[.slow]") {
  NEEDS_TRACING();
  // For SQLite this is what its documentation says
  // (https://sqlite.org/pragma.html#pragma_synchronous).
  const std::pair<std::string, bool> loses_values[] = {
      {"log", false},
      {"unsynced-log", true},
      {"failed-sync-log", true},
      {"other-sync-log", true},
      {"rename", false},
      {"unsynced-rename", true},
      {"sqlite delete extra", false},
      {"sqlite delete full", true},
      {"sqlite truncate full", false},
      {"sqlite wal full", false},
      {"sqlite wal normal", true},
  };
  for (const auto& [how, loses] : loses_values)
    for (const char* const fault : {"kill", "power-failure"}) {
      INFO(how << ' ' << fault);
      TestOptions options = test_of("broadcast", PROGRAMS "/files.py");
      options.concurrency = "20";
      options.rate = 20;
      options.faults = faults_named({fault});
      std::istringstream words(how);
      for (std::string word; words >> word;) options.node_arguments.push_back(word);
      const SeedSearchResult found =
          search_seeds({resolve(options)}, {20, false, processor_count()});
      // In some seeds the only node is dead for most of the load.
      const bool has_failed = std::ranges::any_of(
          found.failed, [](const auto& seed) { return !seed.second.starts_with("inconclusive"); });
      CHECK(has_failed == (loses && options.faults[0] == FaultKind::power_failure));
      if (!has_failed) CHECK(found.passed >= 10);
    }
}

TEST_CASE("classic bugs of a node in Go show within 50 seeds", "[.slow]") {
  NEEDS_TRACING();
  const TemporaryDirectory directory;
  if (has_tool("go")) find_bugs(go_node(directory));
}

TEST_CASE("a seed gives the same history in every language", "[.slow]") {
  NEEDS_REPEATABLE_TRACING();
  const TemporaryDirectory directory;
  TestOptions python = test_of("broadcast", PROGRAMS "/node.py");
  python.node_arguments = {"none"};
  check_repeats(python);
  TestOptions files = test_of("broadcast", PROGRAMS "/files.py");
  files.node_arguments = {"rename"};
  check_repeats(files);
  if (has_tool("go")) {
    python.bin = go_node(directory);
    check_repeats(python);
  }
  if (has_tool("node")) check_repeats(test_of("echo", PROGRAMS "/echo.js"));
  if (has_tool("ruby")) check_repeats(test_of("echo", PROGRAMS "/echo.rb"));
  if (has_tool("javac")) {
    REQUIRE(command_succeeds({"javac", "-d", directory.path(), PROGRAMS "/Echo.java"}));
    const fs::path script = directory.path() / "java";
    std::ofstream(script) << "#!/bin/sh\nexec java -cp " << shell_quote(directory.path())
                          << " Echo\n";
    fs::permissions(script, fs::perms::owner_all);
    check_repeats(test_of("echo", script));
  }
}

TEST_CASE("the variables of the shell do not decide the run of a Go node", "[.slow]") {
  NEEDS_REPEATABLE_TRACING();
  const TemporaryDirectory directory;
  if (!has_tool("go")) return;
  TestOptions options = test_of("broadcast", go_node(directory));
  options.rate = 200;  // enough to collect garbage
  options.node_arguments = {"none"};
  const std::string first = history_of(options);
  setenv("ANDROID_HOME", std::string(50'000, 'x').c_str(), 1);
  CHECK((history_of(options) == first));
  unsetenv("ANDROID_HOME");
}

TEST_CASE("a Go node that busy-waits passes, with a note", "[.slow]") {
  NEEDS_TRACING();
  const TemporaryDirectory directory;
  if (!has_tool("go")) return;
  TestOptions options = test_of("echo", go_node(directory, "busy.go"));
  options.rate = 5;
  options.availability = 1;
  const TrialResult results = run_trial(options).result;
  CHECK(results.passed());
  CHECK(contains(Json(results.notes).dump(), "n0 was preempted"));
}

TEST_CASE("a sweep that passes says if its seeds may not repeat") {
  NEEDS_TRACING();
  TestOptions options = test_of("broadcast", "/bin/sh");
  options.time_limit_s = 1;
  options.node_arguments = {"-c", "head /proc/sys/kernel/random/uuid >&2; exec \"$0\"",
                            PROGRAMS "/node.py"};
  const SeedSearchResult found = search_seeds({resolve(options)}, {2});
  CHECK(found.passed == 2);
  CHECK(found.notes.size() == 1 + option_notes(resolve(options)).size());
}

TEST_CASE("a seed's verdict does not depend on its place in a search") {
  NEEDS_TRACING();
  TestOptions options = test_of("lin-kv", PROGRAMS "/exits_when_idle.py");
  const SeedTests tests = {resolve(options), SearchKind::fuzz, 1};
  CHECK(search_seeds(tests, {.seeds = 3, .keep_going = true}).failed.size() == 3);
}

TEST_CASE("replies of nodes with the same data may have different ids") {
  NEEDS_TRACING();
  const TemporaryDirectory directory;
  const fs::path node = directory.path() / "node.py";
  std::ofstream(node) << R"py(#!/usr/bin/env python3
import json, os, sys
msg_id = os.getpid()
for line in sys.stdin:
    request = json.loads(line)
    body = request["body"]
    me = body.get("node_id", request["dest"])
    msg_id += 1
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], "msg_id": msg_id}
    if "txn" in body:
        reply["txn"] = body["txn"]
    print(json.dumps({"src": me, "dest": request["src"], "body": reply}), flush=True)
)py";
  fs::permissions(node, fs::perms::owner_all);
  TestOptions options = test_of("txn-rw-register", node);
  options.node_count = 2;
  options.time_limit_s = 1;
  options.strict = true;
  CHECK(run_trial(options).result.other_checks.at("final-state").count("disagreement") == 0);
}
