#include <map>

#include "tests/catch.hpp"
#include "tests/eddy/check/json.hpp"
#include "tests/eddy/check/text.hpp"
#include "tests/eddy/cli/suite_rules.hpp"
#include "tests/eddy/cli/tests/test_command_line_runner.hpp"
#include "tests/eddy/cluster/os.hpp"
#include "tests/eddy/cluster/tests/test_process_lives.hpp"
#include "tests/eddy/report/store.hpp"

using namespace eddy;
namespace fs = std::filesystem;

namespace {

class SuiteRunner : public CommandLine {
 public:
  /// The rows of the table.
  Json rows(const std::string& arguments, int expected_status) {
    CHECK(run("suite --json " + arguments) == expected_status);
    INFO(output());
    const auto table = try_parse(text_of("output"));
    REQUIRE(table);
    return (*table)["rows"];
  }
};

using PartStatus = SuitePart::Status;

SuitePart part_with(const Json& results, const std::vector<PartMetric>& limits = {}) {
  SuitePart part;
  part.limits = limits;
  judge_part(results, part);
  return part;
}

}  // namespace

TEST_CASE("a metric beyond its limit means nothing if the machine was busy") {
  const Json wordy = {{"valid", true}, {"net", {{"servers", {{"bytes-per-op", 400}}}}}};
  CHECK(format_row(part_with(wordy)).ends_with(" bytes/op 400\n"));
  CHECK(part_with(wordy, {{"bytes/op", 300}}).status == PartStatus::over_limit);
  const Json slow = {{"valid", true}, {"net", {{"servers", {{"msgs-per-op", 40}}}}}};
  const auto row_with = [&](const Json& more) {
    Json results = slow;
    results.update(more);
    return part_with(results, {{"msgs/op", 30}});
  };
  CHECK(row_with(Json::object()).status == PartStatus::over_limit);
  const SuitePart busy = row_with({{"was-busy", true}});
  CHECK(busy.status == PartStatus::unknown);
  CHECK(busy.may_rerun == false);  // it is not a time limit
  Json busy_and_wordy = wordy;
  busy_and_wordy["was-busy"] = true;
  CHECK(part_with(busy_and_wordy, {{"bytes/op", 300}}).may_rerun == false);
  CHECK(busy.why == "the machine was busy, so these metrics are unreliable");
}

TEST_CASE("an operation's latencies are metrics of a table") {
  const Json results = {{"valid", true}, {"latencies", {{"read-all", {{"p99", 7}}}}}};
  CHECK(part_with(results, {{"read-all-p99-ms", 8}}).status == PartStatus::valid);
  CHECK(part_with(results, {{"read-all-p99-ms", 6}}).status == PartStatus::over_limit);
  CHECK_FALSE(find_metric("read-all-p98-ms"));
}

TEST_CASE("a test without a verdict has a row in a table") {
  CHECK(part_with({{"valid", false}, {"error", "n0 exited"}}).status == PartStatus::error);
}

TEST_CASE("a suite holds metrics against their limits, and its page links to the reports") {
  SuiteRunner eddy;
  eddy.write("table",
             "few  | -w broadcast --time-limit 5 --node-count 3 | msgs/op<10\n"
             "many | -w broadcast --time-limit 5 --node-count 3 | msgs/op<0.1\n");
  const Json rows = eddy.rows("table --lockstep", 1);
  CHECK(rows[0]["verdict"] == "valid");
  CHECK(rows[1]["verdict"] == "over limit");
  const fs::path report = "store/latest/" + rows[0]["report"].get<std::string>();
  CHECK(contains(eddy.text_of(report), "data-results"));
  CHECK(contains(eddy.text_of("store/latest/index.html"), rows[0]["report"].get<std::string>()));
  CHECK(eddy.rows("table --lockstep --only few", 0).size() == 1);
  CHECK(eddy.run("suite table --only none") == 254);
  CHECK(contains(eddy.output(), "no such part: none"));
}

TEST_CASE("a line that is no part is an error that names it") {
  SuiteRunner eddy;
  for (const std::string line :
       {"a | -w echo | max-ms=1", "a | -w echo | speed<1", "a", "a | -w echo --seeds 9"}) {
    eddy.write("table", line);
    CHECK(eddy.run("suite table") == 254);
    CHECK(contains(eddy.output(), line.ends_with("speed<1") ? "no metric 'speed'" : line));
  }
  eddy.write("table", "a b | -w echo\na c | -w echo\n");
  CHECK(eddy.run("suite table") == 254);
  CHECK(contains(eddy.output(), "two parts are named a"));
  for (const std::string name : {"../a", "a#1"}) {
    eddy.write("table", name + " | -w echo");
    CHECK(eddy.run("suite table") == 254);
    CHECK(contains(eddy.output(), "letters, digits"));
  }
  eddy.write("table", "# a comment\n");
  CHECK(eddy.run("suite table") == 254);
  CHECK(contains(eddy.output(), "table has no tests"));
}

TEST_CASE("a signal ends a suite with its tests, and the page shows what was done") {
  SuiteRunner eddy;
  const std::string marker = "suite-" + std::to_string(getpid());
  eddy.write("table",
             "fast | -w echo --lockstep\r\n"
             "slow | -w echo --node-count 1 --time-limit 1000 -- " +
                 marker + "\r\n");
  eddy.start("suite table");
  CHECK(eddy.signal_after("finished part fast", SIGTERM) == 130);
  CHECK_FALSE(process_lives(marker));
  const std::string page = eddy.text_of("store/latest/index.html");
  CHECK(contains(page, "\"verdict\":\"valid\""));
  CHECK(contains(page, "\"verdict\":\"not run\""));
}

TEST_CASE("a suite finds programs with other names") {
  SuiteRunner eddy;
  for (const char* name :
       {"maelstrom-counter", "unique_ids.py", "kafka", "broadcast-3e", "broadcast", "txn.js"})
    eddy.write(fs::path("programs") / name, std::string("#!/bin/sh\necho I am ") + name + " >&2\n");
  const Json rows = eddy.rows("--bin-dir programs --only 2,3a,4,5a,6a", 255);
  CHECK(rows[0]["verdict"] == "failed");
  for (const auto& [part, name] : std::map<std::string, std::string>{{"2", "unique_ids.py"},
                                                                     {"3a", "broadcast"},
                                                                     {"4", "maelstrom-counter"},
                                                                     {"5a", "kafka"},
                                                                     {"6a", "txn.js"}})
    CHECK(contains(eddy.text_of("store/latest/" + part + "/output.txt"), "I am " + name + "\n"));
  CHECK(eddy.run("suite --bin-dir programs --only 2") == 255);
  CHECK(contains(eddy.output(), "/2/output.txt\n"));
}

TEST_CASE("a suite runs no program whose name is not that of a workload") {
  SuiteRunner eddy;
  for (const char* name : {"clean-logs.sh", "generate.sh", "broadcast-efficiency-part-1.sh",
                           "broadcast-efficiency-part-2.sh", "echo.py", "echo.js"})
    eddy.write(fs::path("programs") / name, "#!/bin/sh\n");
  const Json rows = eddy.rows("--bin-dir programs --only 1,2,3e,5a", 2);
  CHECK(rows.size() == 4);
  for (const Json& row : rows) {
    CHECK(row["verdict"] == "not run");
    CHECK(contains(row["why"], "--program"));
  }
}

TEST_CASE("a suite does not mistake the node's arguments for its own options") {
  SuiteRunner eddy;
  eddy.write("programs/echo", "#!/bin/sh\n");
  eddy.write("table", "mine | -w echo --node-count 1 -- --binary --seeds-file x\n");
  CHECK(eddy.rows("table --bin-dir programs", 255)[0]["program"] == "echo");
}

TEST_CASE("the user may name a part's program, and a part without one is not run") {
  SuiteRunner eddy;
  const std::string parts = "--lockstep --quick --only 1,2,3a --program ";
  const Json rows = eddy.rows(parts + "1=broken_node,3=broken_node", 2);
  CHECK(rows[0]["program"] == "broken_node");
  CHECK(rows[1]["verdict"] == "not run");
  CHECK(contains(rows[1]["why"], "--program 2=FILE"));
  CHECK(rows[2]["verdict"] == "valid");
  for (const char* wrong : {"7=broken_node", "1=nothing", "broken_node"})
    CHECK(eddy.run("suite " + parts + wrong) == 254);
}

TEST_CASE("on a busy machine, a part runs again if it was unavailable, but not if it was wrong") {
  SuiteRunner eddy;
  // The first time it stops the bench for a while, and makes the mistake that it is told to.
  eddy.write("programs/echo.py", R"py(#!/usr/bin/env python3
import json, os, signal, sys, time
mark = os.path.join(os.path.dirname(__file__), sys.argv[1])
is_first_run = not os.path.exists(mark)
open(mark, "w").close()
for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if body["type"] == "echo":
        reply["echo"] = body["echo"]
        if is_first_run:
            is_first_run = False
            reply.update({"echo": "nonsense"} if sys.argv[1] == "wrong" else {"type": "error", "code": 13})
            os.kill(os.getppid(), signal.SIGSTOP)
            time.sleep(0.2)
            os.kill(os.getppid(), signal.SIGCONT)
    print(json.dumps({"src": "n0", "dest": message["src"], "body": reply}), flush=True)
)py");
  eddy.write(
      "table",
      "a | -w echo --node-count 1 --time-limit 1 --rate 50 --availability total -- unavailable\n"
      "wrong | -w echo --node-count 1 --time-limit 1 --rate 50 --availability total -- wrong\n"
      "b | -w g-counter --node-count 1 --time-limit 1\n");
  const Json rows = eddy.rows("table --bin-dir programs", 1);
  CHECK(rows[0]["verdict"] == "valid");
  CHECK(contains(rows[0]["why"], "rerun because"));
  CHECK(rows[1]["verdict"] == "invalid");
  CHECK(rows[2]["verdict"] == "not run");
}

TEST_CASE("a suite ends with one table, in the order of its parts") {
  SuiteRunner eddy;
  eddy.write("table",
             "long | -w echo --rate 100\nshort | -w echo --time-limit 1 -- --bug chatter\nabsent | "
             "-w kafka");
  CHECK(eddy.run("suite table --lockstep --quiescent --program echo=broken_node") == 1);
  Strings labels;
  for (const std::string& line : split(eddy.text_of("output"), '\n'))
    if (line[0] != ' ') labels.push_back(line.substr(0, line.find(' ')));
  CHECK(labels == Strings{"long", "short", "absent", "table:", "page"});
  CHECK(contains(eddy.output(), "1 of 3 parts pass, judged by eddy in virtual time"));
  CHECK(contains(eddy.output(), "quiescence"));
}
