// The verdicts on transactions over registers. corpus_test compares far more histories with Elle.

#include "tests/catch.hpp"
#include "tests/eddy/check/checker.hpp"
#include "tests/eddy/check/tests/test_findings.hpp"
#include "tests/eddy/check/tests/test_script.hpp"
#include "tests/eddy/check/tests/test_txn_script.hpp"

using namespace eddy;

namespace {

/// A history with one anomaly, a model that forbids it, and a strong one that does not.
struct Anomaly {
  const char* name;
  const char* forbidden_by;
  const char* allowed_by;  ///< null if every model forbids it
  const char* history;
};

constexpr Anomaly anomalies[] = {
    {"G0", "read-uncommitted", nullptr, "0 txn w x 1, r y 2, w y 3 \n 1 txn r x 1, w x 4, w y 2"},
    {"G1a", "read-committed", "strong-read-uncommitted",
     "0 invoke w x 1 \n 0 fail w x 1 \n 1 txn r x 1, r y, w y 1"},
    {"G1b", "read-committed", "strong-read-uncommitted",
     "0 invoke w x 1, w x 2 \n 1 txn r x 1, r y, w y 1 \n 0 ok w x 1, w x 2"},
    {"G1c", "read-committed", "strong-read-uncommitted",
     "0 txn w x 1, r y 1 \n 1 txn w y 1, r x 1"},
    {"internal", "read-atomic", "repeatable-read",
     "0 txn w x 1, r x 2 \n 1 invoke w y 1 \n 1 info w y 1 \n 2 txn r y, w y 2"},
    {"lost-update", "cursor-stability", "causal", "0 txn r x, w x 1 \n 1 txn r x, w x 2"},
    {"G-single-item", "snapshot-isolation", "causal-cerone",
     "0 invoke w x 1, w y 1 \n 1 txn r x, r y 1 \n 0 ok w x 1, w y 1"},
    {"G-nonadjacent-item", "snapshot-isolation", "causal",
     "0 invoke w x 1 \n 1 invoke w y 1 \n 2 invoke r x, r y \n 3 invoke r x, r y \n"
     "0 ok w x 1 \n 1 ok w y 1 \n 2 ok r x 1, r y \n 3 ok r x, r y 1"},
    {"G2-item", "serializable", "strong-snapshot-isolation",
     "0 invoke r x, w y 1 \n 1 txn r y, w x 1 \n 0 ok r x, w y 1"},
    {"G0-process", "strong-session-read-uncommitted", "serializable",
     "0 txn r x 2, w x 3 \n 0 txn w x 2"},
    {"G1c-process", "strong-session-read-committed", "serializable", "0 txn r x 1 \n 0 txn w x 1"},
    {"G1c-realtime", "strong-read-committed", "strong-session-serializable",
     "0 txn r x 1 \n 1 txn w x 1"},
    {"G-single-item-process", "strong-session-serializable", "serializable",
     "0 txn w x 1 \n 0 txn r x"},
    {"G-single-item-realtime", "strict-serializable", "strong-session-serializable",
     "0 txn w x 1 \n 1 txn r x"},
    {"G2-item-process", "strong-session-serializable", "strong-snapshot-isolation",
     "1 invoke w x 1, r y \n 0 txn w y 1 \n 0 txn r x \n 1 ok w x 1, r y"},
    {"cyclic-versions", "read-uncommitted", nullptr,
     "0 invoke r x 2, w x 1 \n 1 txn r x 1, w x 2 \n 0 ok r x 2, w x 1"},
    {"empty-transaction-graph", "read-committed", nullptr, "0 txn w x 1"}};

std::string explain(const std::string& history, const std::string& model) {
  return first_finding(check_script(history, model));
}

}  // namespace

TEST_CASE("each consistency model forbids its anomalies and no others") {
  for (const Anomaly& anomaly : anomalies) {
    CAPTURE(anomaly.name);
    const CheckResult result = check_script(anomaly.history, anomaly.forbidden_by);
    CHECK(result.verdict() == Verdict::invalid);
    CHECK(result.metrics["anomaly-types"] == Json::array({anomaly.name}));
    if (anomaly.allowed_by != nullptr)
      CHECK(check_script(anomaly.history, anomaly.allowed_by).verdict() == Verdict::valid);
    else
      CHECK(check_script(anomaly.history, "read-uncommitted").verdict() == Verdict::invalid);
  }
}

TEST_CASE("a serial history satisfies every model") {
  const char* serial = R"(
    0 txn r x, w x 1
    1 txn r x 1, w y 1
    0 txn r x 1, r y 1, w x 2
    1 txn w x 3, r x 3)";
  for (const std::string& model : consistency_model_names())
    CHECK(check_script(serial, model).verdict() == Verdict::valid);
}

TEST_CASE("all requested models must hold") {
  const History history = txn_history("0 txn w x 1 \n 0 txn r x");
  const auto valid = [&](const std::vector<std::string>& models) {
    return check(find_checker("txn-rw-register"), history, {models}).verdict() == Verdict::valid;
  };
  CHECK(valid({"serializable", "strong-session-read-committed"}));
  CHECK_FALSE(valid({"serializable", "strong-session-serializable"}));
}

TEST_CASE("a cycle is explained step by step") {
  CHECK(explain("3 invoke w x 1, w y 1 \n 4 txn r x, r y 1 \n 3 ok w x 1, w y 1",
                "snapshot-isolation") ==
        "G-single-item: T1 (process 4) read null from key \"x\", which T2 (process "
        "3) replaced with 1, and T2 wrote 1 to key \"y\", which T1 read. No order of the "
        "transactions allows this.");
  CHECK(explain("0 txn w x 1 \n 1 txn r x", "strict-serializable") ==
        "G-single-item-realtime: T1 (process 0) had ended before T2 (process 1) began, and T2 read "
        "null from key \"x\", which T1 replaced with 1. No order of the transactions "
        "allows this.");
  const CheckResult result = check_script(anomalies[0].history, "read-uncommitted");
  const Finding& cycle = result.findings.at("G0")[0];
  CHECK(cycle.symptom == Symptom::cycle);
  CHECK(cycle.sentence.key == "x");
  CHECK(cycle.sentence.value == 1);
}

TEST_CASE("other anomalies are explained in a sentence") {
  CHECK(
      explain("0 invoke w x 1 \n 0 fail w x 1 \n 1 txn r x 1", "read-committed") ==
      "G1a: process 1 read 1 from key \"x\", which process 0 wrote in a transaction that failed.");
  CHECK(explain("0 txn w x 1, w x 2 \n 1 txn r x 1", "read-committed") ==
        "G1b: process 1 read 1 from key \"x\", which process 0 wrote and replaced in the same "
        "transaction.");
  CHECK(explain("1 txn w x 2 \n 0 txn r z, w z 1, w x 1, r x 2", "read-atomic") ==
        "internal: process 0 read 2 from key \"x\" right after it had written 1 there.");
  CHECK(explain("0 txn r x, w x 1 \n 1 txn r x, w x 2", "cursor-stability") ==
        "lost-update: 2 transactions read null from key \"x\" and then wrote to it, "
        "without seeing each other's writes. Two were by process 0 and process 1.");
  CHECK(explain("0 txn r x 2, w x 1 \n 1 txn r x 1, w x 2", "read-uncommitted") ==
        "cyclic-versions: no order of the values [1,2] of key \"x\" is possible: each was read by "
        "a transaction that then wrote another one.");
}

TEST_CASE("what Elle overlooks is strict-only") {
  const auto overlooked = [](const std::string& history, const char* model = "read-committed") {
    return strict_only_kinds(check_script("9 txn r a, w a 1 \n" + history, model));
  };
  using Kinds = std::vector<std::string>;
  CHECK(overlooked("0 txn r x, w x 1, r x 1 \n 1 txn r x 1, w x 2 \n 1 txn r x 2, r y") == Kinds{});
  CHECK(overlooked("0 txn r x 7") == Kinds{"garbage-read"});
  CHECK(overlooked("0 txn r x 7, w x 7") == Kinds{"future-read"});
  CHECK(overlooked("1 txn w x 5 \n 0 txn r x, r x 5", "read-atomic") == Kinds{"internal-null"});
  CHECK(overlooked("1 txn w x 5 \n 0 txn r x, r x 5") == Kinds{});
  CHECK(overlooked("1 txn w x 5 \n 0 txn w x 6, r x 5") == Kinds{"own-write-missing"});
  CHECK(overlooked("1 txn w x 5 \n 0 txn w x 6, r x 5", "read-uncommitted") == Kinds{});
  CHECK(overlooked("0 txn w x 1 \n 0 txn r x") == Kinds{});
}

TEST_CASE("a history that Elle cannot judge is unknown") {
  CHECK(
      check_script("0 txn w x 1 \n 1 txn w x 1 \n 2 txn r x 1", "serializable").metrics["error"] ==
      "written-by-more-than-one-op");
  History history = txn_history("0 txn r x, w x 1 \n 1 txn r y");
  history.back().value[0][1] = 7;
  CHECK(check(find_checker("txn-rw-register"), history).metrics["error"] == "mixed-key-types");
}

TEST_CASE("values that are no transactions are refused") {
  for (const char* value : {"7", "[5]", R"([["r",1]])", R"([["append",1,2]])"}) {
    History history = txn_history("0 txn r x");
    history.back().value = Json::parse(value);
    CHECK_THROWS_AS(check(find_checker("txn-rw-register"), history), HistoryError);
  }
}

TEST_CASE("as in Elle, a key's only append cannot be checked while it is in flight") {
  const CheckResult result = check_script("0 invoke append x 1", "serializable");
  CHECK(result.verdict() == Verdict::unknown);
  CHECK(contains(first_finding(result), "the history has 1 for key"));
}
