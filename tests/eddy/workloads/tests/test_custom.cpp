#include <poll.h>
#include <unistd.h>

#include <csignal>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <sstream>

#include "tests/catch.hpp"
#include "tests/eddy/check/tests/test_findings.hpp"
#include "tests/eddy/check/tests/test_script.hpp"
#include "tests/eddy/check/text.hpp"
#include "tests/eddy/workloads/tests/test_port.hpp"
#include "tests/eddy/workloads/workload.hpp"

// Workloads that are programs.

using namespace eddy;

namespace {

namespace fs = std::filesystem;

/// A script for the shell, which is removed after the test.
class Program {
 public:
  explicit Program(const std::string& text)
      : file_(fs::temp_directory_path() / ("tiny-" + std::to_string(getpid()) + ".sh")) {
    std::ofstream(file_) << "#!/bin/sh\n" << text;
    fs::permissions(file_, fs::perms::owner_all);
  }
  ~Program() { fs::remove(file_); }
  Program(const Program&) = delete;
  Program& operator=(const Program&) = delete;

  std::string file() const { return file_.string(); }
  Checker checker() const { return custom_workload(file()).checker; }
  Workload make() const {
    static std::uint64_t seed = 0;  // another one each time, as eddy remembers requests
    return find_workload(file()).make({.nodes = {"n0", "n1"}, .seed = ++seed, .max_operations = 3});
  }

 private:
  fs::path file_;
};

/// Why eddy does not accept the requests that this script prints.
std::string error_of(const std::string& script) {
  const Program program(script);
  try {
    program.make();
  } catch (const std::exception& error) {
    return error.what();
  }
  return "";
}

}  // namespace

TEST_CASE("the lines that a program prints are requests") {
  const Program program(R"(
    echo '{"setup": {"type": "join", "nodes": "'$3,$4'"}}'
    echo '{"final": {"type": "read"}}'
    echo '{"type": "add", "to": 3, "amount": 5}'
    while :; do echo '{"type": "read"}'; done)");
  const auto workload = program.make();
  Random random(1);
  const Invocation add = workload.next(0, random);
  CHECK(add.f == "add");
  CHECK(add.value == Json{{"to", 3}, {"amount", 5}});
  CHECK(workload.next(0, random).value == nullptr);
  CHECK(workload.next_final(0, random)->invocation.final);
  CHECK_FALSE(workload.next_final(0, random));
  CHECK(workload.next_final(1, random)->invocation.f == "read");

  const auto client = workload.client;
  FakePort port;
  port.reply({{"type", "join_ok"}});
  send_setup(port, workload.setup, [](const auto& error) { CHECK(!error); });
  port.reply({{"type", "add_ok"}, {"in_reply_to", 1}, {"sum", 8}});
  CHECK(run(client, port, add).value == Json{{"to", 3}, {"amount", 5}, {"sum", 8}});
  port.reply({{"type", "read_ok"}});
  CHECK(run(client, port, add).error[0] == "malformed-reply");
  port.fail(glomers::ErrorCode::precondition_failed, "too poor");
  CHECK(run(client, port, add).type == OpType::fail);
  CHECK(port.requests[0] == Json{{"type", "join"}, {"nodes", "n0,n1"}});
  CHECK(port.requests[1] == Json{{"type", "add"}, {"to", 3}, {"amount", 5}});
}

TEST_CASE("a reply may fill in the nulls of its request, but cannot rewrite it") {
  const Client client = Program(R"(echo '{"type": "read"}')").make().client;
  const auto end_after = [&](const char* fields) {
    FakePort port;
    Json reply = Json::parse(fields);
    reply["type"] = "pay_ok";
    port.reply(reply);
    return run(client, port, {"pay", Json::parse(R"({"amount": 5, "reads": [[1, null]]})")});
  };
  const char* const filled = R"({"amount": 5, "reads": [[1, 7]]})";
  CHECK(end_after(filled).value == Json::parse(filled));
  for (const char* rewritten : {R"({"amount": 0})", R"({"reads": [[2, 7]]})", R"({"reads": []})"})
    CHECK(end_after(rewritten).error[0] == "malformed-reply");
}

TEST_CASE("a reply may fill in a null inside an object") {
  const Client client = Program(R"(echo '{"type": "read"}')").make().client;
  const auto outcome = [&](const char* keys) {
    FakePort port;
    port.reply({{"type", "get_ok"}, {"keys", Json::parse(keys)}});
    return run(client, port, {"get", Json::parse(R"({"keys": {"a": null}})")}).type;
  };
  CHECK(outcome(R"({"a": 1})") == OpType::ok);
  for (const char* rewritten : {R"({"b": 1})", R"({"a": 1, "b": 1})", "[1]"})
    CHECK(outcome(rewritten) == OpType::info);
}

TEST_CASE("the load ends with the requests") {
  const auto workload = Program("echo '{\"type\": \"read\"}'").make();
  Random random(1);
  CHECK(workload.next(0, random).f == "read");
  CHECK(workload.next(0, random).f.empty());
}

TEST_CASE("a program that prints no requests is refused, with the reason") {
  CHECK(contains(error_of(""), "n0 n1` printed no requests"));
  CHECK(contains(error_of("echo oh dear >&2; exit 3"), "` exited with status 3:\noh dear"));
  CHECK(contains(error_of("kill -9 $$"), "` was ended by a signal: Killed"));
  CHECK(contains(error_of("echo '{\"type\": \"read\"}'; echo; echo oops"),
                 "` printed non-blank line 2, oops: "));
  CHECK(contains(error_of("echo '{\"a\": 1}'"), "a request is an object with a `type`"));
  CHECK(contains(error_of("while :; do echo '{\"final\": {\"type\": \"read\"}}'; done"),
                 "no requests for the load in 10001 lines"));
  CHECK(contains(error_of("tr '\\0' x < /dev/zero"), "printed a line longer than 1 MiB"));
}

TEST_CASE("the lines that a program prints about a history are mistakes") {
  const History history = Script().read(0, 5).read(1, 6).history();
  CHECK(check(Program("cat > /dev/null").checker(), history).verdict() == Verdict::valid);
  const CheckResult wrong =
      check(Program("echo 'other: #3 read 6, not 5 as #1. See #77'").checker(), history);
  CHECK(wrong.verdict() == Verdict::invalid);
  REQUIRE(wrong.count("other") == 1);
  const Finding& found = wrong.findings.at("other")[0];
  CHECK(found.sentence.op_indices == std::vector<std::int64_t>{3, 1});
  CHECK(found.sentence.text == "process 1 read 6, not 5 as process 0. See #77.");
  CHECK(check(Program("yes").checker(), history).count("wrong") > 1000);
}

TEST_CASE("a program's request may be called txn") {
  const History history = Script().invoke(0, "txn", {{"amount", 3}}).ok(0).history();
  CHECK(check(Program("cat > /dev/null").checker(), history).findings.empty());
}

TEST_CASE("if the check fails, the verdict is unknown") {
  const CheckResult result = check(Program("echo oh dear >&2; exit 1").checker(), {});
  CHECK(result.verdict() == Verdict::unknown);
  CHECK(contains(first_finding(result), "check` exited with status 1:\noh dear"));
}

TEST_CASE("whatever a checker prints is shown") {
  const auto shown = [](const std::string& script, Verdict verdict) {
    const CheckResult result = check(Program(script).checker(), {});
    CHECK(result.verdict() == verdict);
    return first_finding(result);
  };
  CHECK(contains(shown("echo lost: 7 is gone; exit 1", Verdict::unknown), "lost: 7 is gone"));
  CHECK(contains(shown("echo '{\"valid\": true}'", Verdict::unknown), "{\"valid\": true}"));
  CHECK(contains(shown("printf '{1, 2} were lost'", Verdict::invalid), "{1, 2} were lost"));
}

TEST_CASE("blank lines are not mistakes, and do not hide any") {
  CHECK(check(Program("echo; echo ' '").checker(), {}).verdict() == Verdict::valid);
  CHECK(check(Program("yes '' | head -n 50000; echo lost: 7").checker(), {}).count("lost") == 1);
}

TEST_CASE("a checker's failure counts even if eddy's parent ignores SIGCHLD") {
  std::signal(SIGCHLD, SIG_IGN);
  CHECK(check(Program("exit 1").checker(), {}).verdict() == Verdict::unknown);
}

TEST_CASE("the children of a workload neither delay eddy nor outlive the workload") {
  // The child inherits this pipe, which therefore ends when the child does.
  int ends[2];
  REQUIRE(pipe(ends) == 0);
  CHECK(check(Program("sleep 1000 &").checker(), {}).verdict() == Verdict::valid);
  CHECK(error_of("sleep 1000 >&- & echo '{\"type\": \"read\"}'") == "");
  close(ends[1]);
  pollfd end = {ends[0], POLLIN, 0};
  CHECK(poll(&end, 1, 60'000) == 1);
  close(ends[0]);
}

TEST_CASE("eddy says that it is waiting for a slow checker", "[.slow]") {
  std::ostringstream errors;
  std::streambuf* const original = std::cerr.rdbuf(errors.rdbuf());
  check(Program("sleep 4").checker(), {});
  std::cerr.rdbuf(original);
  CHECK(contains(errors.str(), "check` to finish"));
}

TEST_CASE("many setup requests do not shorten the load") {
  const auto workload = Program(R"(
    yes '{"setup": {"type": "put"}}' | head -n 1000
    yes '{"type": "read"}')")
                            .make();
  Random random(1);
  CHECK(workload.setup.size() == 1000);
  for (int i = 0; i < 3; ++i) CHECK(workload.next(0, random).f == "read");
}

TEST_CASE("a workload's name is safe as the name of a directory in the store") {
  CHECK(custom_workload("./bank.py").checker.name == "bank");
  for (const char* const file : {"./...py", "./..py", "./latest.py"})
    CHECK(custom_workload(file).checker.name.starts_with("workload-"));
}
