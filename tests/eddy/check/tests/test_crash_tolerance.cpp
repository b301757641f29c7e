#include "tests/catch.hpp"
#include "tests/eddy/check/results.hpp"
#include "tests/eddy/check/tests/test_findings.hpp"
#include "tests/eddy/check/tests/test_script.hpp"
#include "tests/eddy/check/text.hpp"

using namespace eddy;

namespace {

/// A test of three nodes in which n0 crashes. Process p is a client of node p.
class CrashTest {
 public:
  explicit CrashTest(std::string workload) : workload_(std::move(workload)) {}

  CrashTest& ok(int node, const std::string& f, const char* value) {
    script_.invoke(node, f, Json::parse(value)).ok(node);
    return *this;
  }

  /// n0 crashes, and the survivors return these values in the final phase.
  CrashTest& finally(const std::string& f, const char* of_n1, const char* of_n2) {
    first_final_ = std::ssize(script_.fault("crash-stop", {"n0"}).history());
    return ok(1, f, of_n1).ok(2, f, of_n2);
  }

  History history() const {
    History history = script_.history();
    for (Op& op : history) {
      if (op.process != nemesis_process) op.node = "n" + std::to_string(op.process);
      if (op.index >= first_final_) op.phase = Phase::agreement;
    }
    return history;
  }

  const std::string& workload() const { return workload_; }
  std::string as_durable() const { return judge(history()); }
  std::string as_survivors() const {
    return judge(guaranteed_history(history(), CrashTolerance::survivors));
  }

  std::string judge(const History& history) const {
    return first_finding(
        check_final_state(find_checker(workload_), history, CrashTolerance::durable));
  }

 private:
  std::string workload_;
  Script script_;
  std::int64_t first_final_ = 0;
};

}  // namespace

TEST_CASE("only a durable cluster must keep what a crashed node alone had acknowledged") {
  for (const CrashTest& test :
       {CrashTest("broadcast").ok(0, "broadcast", "7").finally("read", "[]", "[]"),
        CrashTest("g-set").ok(0, "add", "7").finally("read", "[]", "[]"),
        CrashTest("kafka")
            .ok(0, "send", R"([["send","k",[0,7]]])")
            .finally("poll", R"([["poll",{}]])", R"([["poll",{}]])"),
        CrashTest("txn-list-append")
            .ok(0, "txn", R"([["append",1,7]])")
            .finally("txn", R"([["r",1,null]])", R"([["r",1,[]]])"),
        CrashTest("txn-rw-register")
            .ok(0, "txn", R"([["w",1,7]])")
            .finally("txn", R"([["r",1,null]])", R"([["r",1,null]])"),
        CrashTest("txn-rw-register")
            .ok(1, "txn", R"([["w",1,6]])")
            .ok(0, "txn", R"([["r",1,6]])")
            .ok(0, "txn", R"([["w",1,7]])")
            .finally("txn", R"([["r",1,6]])", R"([["r",1,6]])")}) {
    INFO(to_jsonl(test.history()));
    CHECK(test.as_durable().starts_with("lost: "));
    CHECK(test.as_survivors() == "");
  }
}

TEST_CASE("what a survivor has acknowledged or read must reach every survivor") {
  const char* const polled = R"([["poll",{"k":[[0,7]]}]])";
  for (const CrashTest& test :
       {CrashTest("broadcast").ok(2, "broadcast", "7").finally("read", "[]", "[7]"),
        CrashTest("broadcast")
            .ok(0, "broadcast", "7")
            .ok(1, "read", "[7]")
            .finally("read", "[]", "[]"),
        CrashTest("kafka").ok(1, "poll", polled).finally("poll", polled, R"([["poll",{}]])"),
        CrashTest("txn-list-append")
            .ok(1, "txn", R"([["r",1,[7]]])")
            .finally("txn", R"([["r",1,[7]]])", R"([["r",1,null]])"),
        CrashTest("txn-rw-register")
            .ok(1, "txn", R"([["r",1,7]])")
            .finally("txn", R"([["r",1,null]])", R"([["r",1,null]])")}) {
    INFO(to_jsonl(test.history()));
    CHECK(
        check_final_state(find_checker(test.workload()), test.history(), CrashTolerance::survivors)
            .count("lost") > 0);
  }
}

TEST_CASE("survivors must agree, but either of two concurrent writes may win") {
  CHECK(
      CrashTest("pn-counter").finally("read", "2", "3").as_survivors().starts_with("disagreement"));
  CHECK(CrashTest("pn-counter").ok(1, "read", "3").finally("read", "2", "2").as_durable() == "");
  const CrashTest writes =
      CrashTest("txn-rw-register").ok(1, "txn", R"([["w",1,6]])").ok(0, "txn", R"([["w",1,7]])");
  const char* const six = R"([["r",1,6]])";
  const char* const seven = R"([["r",1,7]])";
  CHECK(CrashTest(writes).finally("txn", six, six).as_durable() == "");
  CHECK(CrashTest(writes).finally("txn", seven, seven).as_durable() == "");
  CHECK(CrashTest(writes).finally("txn", six, seven).as_durable().starts_with("disagreement"));
}

TEST_CASE("each survivor must answer final reads, and must know the keys of lin-kv") {
  const CrashTest test =
      CrashTest("lin-kv").ok(0, "write", "[1,7]").finally("read", "[1,7]", "[1,7]");
  CHECK(test.as_durable() == "");
  History history = test.history();
  history.back().type = OpType::fail;
  history.back().error = "net-timeout";
  const auto first_anomaly = [&](CrashTolerance tolerance) {
    return check_history(find_checker("lin-kv"), history, {}, false, TrialFacts{tolerance})
        .first_anomaly();
  };
  CHECK(first_anomaly(CrashTolerance::survivors) == "no-final-read");
  CHECK(first_anomaly(CrashTolerance::none) == "");
  history.back().error = {"key-does-not-exist", "no such key"};
  CHECK(contains(test.judge(history), "did not find key 1"));
  CHECK(test.judge(guaranteed_history(history, CrashTolerance::survivors)) == "");
}

TEST_CASE("a written key of lin-kv is lost if a final read returns null") {
  const CrashTest test = CrashTest("lin-kv").ok(0, "write", "[1,7]");
  CHECK(CrashTest(test).finally("read", "[1,7]", "[1,null]").as_durable().starts_with("lost: "));
  CHECK(CrashTest(test).finally("read", "[2,null]", "[2,null]").as_durable() == "");
}

TEST_CASE("a counter must keep what a protected read has counted") {
  const auto anomaly = [](int reader, CrashTolerance tolerance) {
    History history = CrashTest("g-counter")
                          .ok(0, "add", "3")
                          .ok(reader, "read", "3")
                          .finally("read", "0", "0")
                          .history();
    history[1].type = OpType::info;
    for (Op& op : history) op.final = op.phase != Phase::main;
    return check_history(find_checker("g-counter"), history, {}, false, TrialFacts{tolerance})
        .anomalies()
        .count("lost-add");
  };
  CHECK(anomaly(0, CrashTolerance::durable) == 1);
  CHECK(anomaly(0, CrashTolerance::survivors) == 0);
  CHECK(anomaly(1, CrashTolerance::survivors) == 1);
}

TEST_CASE("with the tolerance none, a crash excuses lost data but not invented data") {
  const auto anomaly = [](const char* read) {
    const History history =
        CrashTest("broadcast").ok(1, "broadcast", "7").finally("read", read, "[]").history();
    return check_history(find_checker("broadcast"), history, {}, true,
                         TrialFacts{CrashTolerance::none})
        .first_anomaly();
  };
  CHECK(anomaly("[]") == "");
  CHECK(anomaly("[7]") == "");
  CHECK(anomaly("[8]") == "never-broadcast");
}

TEST_CASE("a difference is a new one if either node has changed") {
  const auto differences = [](const char* of_n1, const char* of_n2) {
    const History history = CrashTest("g-counter").finally("read", of_n1, of_n2).history();
    return check_final_state(find_checker("g-counter"), history, {}).metrics.at("differences");
  };
  CHECK(differences("2", "1") != differences("2", "3"));
  CHECK(differences("1", "2") != differences("3", "2"));
}
