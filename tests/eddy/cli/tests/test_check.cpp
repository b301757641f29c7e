// eddy check: judges a recorded history.

#include "tests/catch.hpp"
#include "tests/eddy/check/tests/test_script.hpp"
#include "tests/eddy/check/text.hpp"
#include "tests/eddy/cli/tests/test_command_line_runner.hpp"

using namespace eddy;

namespace {

std::string text_of(const Script& script) {
  return to_jsonl(script.history());
}

std::string ids(const std::vector<Json>& list) {
  Script script;
  for (const Json& id : list) script.invoke(0, "generate").ok(0, id);
  return text_of(script);
}

/// A transaction that reads nothing, after another one has written.
const char* const stale_read =
    "{:index 0, :time 1, :type :invoke, :process 0, :f :txn, :value [[:w 1 1]]}\n"
    "{:index 1, :time 2, :type :ok, :process 0, :f :txn, :value [[:w 1 1]]}\n"
    "{:index 2, :time 3, :type :invoke, :process 1, :f :txn, :value [[:r 1 nil]]}\n"
    "{:index 3, :time 4, :type :ok, :process 1, :f :txn, :value [[:r 1 nil]]}\n";

/// Runs `eddy check` with a history as its standard input.
class CheckCommand : public CommandLine {
 public:
  int check(const std::string& arguments, const std::string& history) {
    write("history", history);
    return run("check " + arguments, redirect(STDIN_FILENO, "history"));
  }
};

}  // namespace

TEST_CASE("the exit status of a check is the verdict") {
  CheckCommand eddy;
  CHECK(eddy.check("-w unique-ids", ids({1, 2})) == 0);
  CHECK(eddy.check("-w unique-ids -", ids({1, 1})) == 1);
  CHECK(eddy.check("--workload unique-ids", ids({1, "1"})) == 2);
}

TEST_CASE("results are printed as text or as JSON") {
  CheckCommand eddy;
  eddy.check("-w unique-ids", ids({1, 1}));
  CHECK(eddy.output().starts_with("verdict     INVALID\nwhy         duplicated: process 0 "));
  CHECK(contains(eddy.output(), "\n              - 0.004 s: process 0, generate -> 1\n"));
  CHECK(eddy.output().ends_with("history     standard input, checked as unique-ids\n"));
  eddy.check("-w unique-ids --json", ids({1, 1}));
  CHECK(Json::parse(eddy.output())["duplicated-count"] == 1);
}

TEST_CASE("a directory is judged by its history") {
  CommandLine eddy;
  CHECK(eddy.run("check -w unique-ids .") == 254);
  eddy.write("history.edn",
             "{:index 0, :time 1, :type :invoke, :process 0, :f :generate, :value nil}\n"
             "{:index 1, :time 2, :type :ok, :process 0, :f :generate, :value \"a\"}\n");
  CHECK(eddy.run("check -w unique-ids .") == 0);
  eddy.write("history.jsonl", ids({1, 1}));
  CHECK(eddy.run("check -w unique-ids .") == 1);
}

TEST_CASE("a test's history is judged by the consistency models of the test") {
  CommandLine eddy;
  eddy.write("history.edn", stale_read);
  CHECK(eddy.run("check -w txn-rw-register history.edn") == 1);
  eddy.write("results.json", R"({"options": {"consistency-models": ["read-committed"]}})");
  for (const std::string path : {".", "history.edn"})
    CHECK(eddy.run("check -w txn-rw-register " + path) == 0);
}

TEST_CASE("the directory of a test is judged by the test's consistency models") {
  CommandLine eddy;
  eddy.write("history.edn", stale_read);
  CHECK(eddy.run("check -w txn-rw-register .") == 1);
  SECTION("of Maelstrom") {
    eddy.write("jepsen.log", "{:rate 20.0\n :consistency-models (:serializable)\n");
  }
  SECTION("of eddy") {
    eddy.write("results.json", R"({"options": {"consistency-models": ["serializable"]}})");
  }
  CHECK(eddy.run("check -w txn-rw-register .") == 0);
  CHECK(eddy.run("check -w txn-rw-register --consistency-models strict-serializable .") == 1);
}

TEST_CASE("an unrelated results.json does not affect a check") {
  CommandLine eddy;
  eddy.write("results.json", "");
  eddy.write("history.jsonl", ids({1, 2}));
  eddy.write("other.edn", stale_read);
  CHECK(eddy.run("check -w unique-ids history.jsonl") == 0);
  CHECK(eddy.run("check -w txn-rw-register other.edn") == 1);
}

TEST_CASE("input that is no history is refused with its place") {
  CheckCommand eddy;
  const auto error = [&](const std::string& arguments, const std::string& input) {
    CHECK(eddy.check(arguments, input) == 254);
    return eddy.output();
  };
  CHECK(contains(error("-w echo no/such/file", ""), "no/such/file"));
  CHECK(contains(error("-w echo", "Dear reader,\n"), "standard input: line 1: "));
  CHECK(contains(error("-w unique-ids", ids({1, 2}) + "{\"index\": \n"), "line 5: "));
  CHECK(contains(error("-w echo", std::string(1'000'000, '[')), "line 1"));
  const Script no_list = Script().read(0, Json::array()).read(0, 5);
  CHECK(contains(error("-w broadcast", text_of(no_list)), "op 3 (ok read, process 0): "));
  CHECK(contains(error("-w bank", ids({1, 2})), "no workload 'bank'"));
  CHECK(contains(error("-w kafka --consistency-models sloppy", ids({1, 2})), "sloppy"));
}

TEST_CASE("the history of another workload is refused") {
  CheckCommand eddy;
  CHECK(eddy.check("-w g-counter", ids({1, 2})) == 254);
  CHECK(contains(eddy.output(), "not a history of g-counter, which has no operation `generate`"));
  Script kafka;
  kafka.invoke(0, "txn", Json::parse(R"([["send","1",1]])"));
  kafka.ok(0, Json::parse(R"([["send","1",[0,1]]])"));
  CHECK(eddy.check("-w txn-rw-register", text_of(kafka)) == 254);
}

TEST_CASE("several models are separated by commas, and all must hold") {
  CheckCommand eddy;
  const std::string models = "-w txn-rw-register --consistency-models ";
  CHECK(eddy.check(models + "serializable", stale_read) == 0);
  CHECK(eddy.check(models + "serializable,strict-serializable", stale_read) == 1);
}

TEST_CASE("--strict refuses replies that an acknowledged key has no value") {
  const Json no_value = Json::array({0, nullptr});
  const Script write = Script().invoke(0, "write", {0, 3}).ok(0);
  const auto refused = [](Script script, const char* f, const Json& value, const char* error) {
    History history = script.invoke(1, f, value).fail(1).history();
    history.back().error = {error, ""};
    return history;
  };
  CheckCommand eddy;
  for (const History& history : {Script(write).invoke(1, "read", no_value).ok(1).history(),
                                 refused(write, "read", no_value, "key-does-not-exist"),
                                 refused(write, "cas", {0, {3, 4}}, "key-does-not-exist")}) {
    CHECK(eddy.check("-w lin-kv", to_jsonl(history)) == 0);
    CHECK(contains(eddy.output(), "--strict would fail this test: missing-key: "));
    CHECK(eddy.check("-w lin-kv --strict", to_jsonl(history)) == 1);
    CHECK(contains(eddy.output(), "the key held 3 by then"));
    CHECK(eddy.check("-w lin-kv --strict --json", to_jsonl(history)) == 1);
    CHECK(Json::parse(eddy.output())["valid"] == false);
  }
  // The read overlaps the first write, so it may have come before it.
  const Script early = Script().invoke(1, "read", no_value).invoke(0, "write", {0, 3}).ok(0).ok(1);
  CHECK(eddy.check("-w lin-kv --strict", text_of(early)) == 0);
  eddy.check("-w lin-kv", to_jsonl(refused(write, "read", no_value, "temporarily-unavailable")));
  CHECK_FALSE(contains(eddy.output(), "missing-key"));
}
