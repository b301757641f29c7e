// Checkers have to stay cheap: nearly linear in the length of the history.

#include "glomers/random.hpp"
#include "tests/catch.hpp"
#include "tests/cpu_time.hpp"
#include "tests/eddy/check/checker.hpp"
#include "tests/eddy/check/tests/test_script.hpp"

using namespace eddy;

namespace {

/// How many times the CPU time of judging the small history the large one takes. Both are valid.
double cost_ratio(const std::string& workload, const History& small, const History& large,
                  const char* model = "strict-serializable") {
  const auto judge = [&](const History& history) {
    REQUIRE(check(find_checker(workload), history, {{model}}).verdict() == Verdict::valid);
  };
  return cpu_time_ratio([&] { judge(small); }, [&] { judge(large); }, 8);
}

struct TxnShape {
  int txns;
  int length;
  int keys;
  double lost = 0;  ///< the share of transactions whose outcome is unknown
};

/// Transactions of twenty clients, each of which takes effect when it ends.
History txns(const std::string& write, const TxnShape& shape) {
  struct Session {
    std::int64_t process;
    Json txn;
  };
  glomers::Random random(1);
  std::vector<Session> sessions;
  for (std::int64_t i = 0; i < 20; ++i) sessions.push_back({i, nullptr});
  std::map<Json, Json> store;
  int last_value = 0;
  Script script;
  for (int i = 0; i < 2 * shape.txns; ++i) {
    auto& [process, txn] = sessions[random.below(sessions.size())];
    if (txn.is_null()) {
      for (int j = 0; j < shape.length; ++j) {
        const std::uint64_t key = random.below(static_cast<std::uint64_t>(shape.keys));
        const bool is_write = random.chance(0.5);
        txn.push_back({is_write ? write : "r", key, is_write ? Json(++last_value) : Json()});
      }
      script.invoke(process, "txn", txn);
      continue;
    }
    const bool is_lost = random.chance(shape.lost);
    for (Json& operation : txn) {
      Json& value = store[operation[1]];
      if (operation[0] == "w") value = operation[2];
      if (operation[0] == "append") value.push_back(operation[2]);
      if (operation[0] == "r" && !is_lost) operation[2] = value;
    }
    if (is_lost) {
      script.info(process, txn);
      process += 20;
    } else {
      script.ok(process, txn);
    }
    txn = nullptr;
  }
  return script.history();
}

/// One process sends; after every ten messages ten others poll them.
History kafka_log(int messages) {
  Script script;
  Json polled = Json::array();
  for (int i = 0; i < messages; ++i) {
    const Json record = Json::array({i, i});
    polled.push_back(record);
    script.invoke(0, "send", Json::array({Json::array({"send", "k", i})}));
    script.ok(0, Json::array({Json::array({"send", "k", record})}));
    if (polled.size() < 10) continue;
    for (int process = 1; process <= 10; ++process) {
      script.invoke(process, "poll", Json::parse(R"([["poll"]])"));
      script.ok(process, Json::array({Json::array({"poll", {{"k", polled}}})}));
    }
    polled = Json::array();
  }
  return script.history();
}

/// On each key, a write and five reads at a time.
History registers(int keys, int rounds) {
  Script script;
  for (int key = 0; key < keys; ++key) {
    for (int value = 0; value < rounds; ++value) {
      script.invoke(0, "write", {key, value});
      for (int reader = 1; reader <= 5; ++reader)
        script.invoke(reader, "read", Json::array({key, nullptr}));
      script.ok(0);
      for (int reader = 1; reader <= 5; ++reader) script.ok(reader, {key, value});
    }
  }
  return script.history();
}

}  // namespace

// Four times the work takes four times as long, or 16 times if the cost is quadratic.

TEST_CASE("judging transactions takes time linear in their number and length", "[.slow]") {
  for (const char* model : {"causal", "strict-serializable"}) {
    CAPTURE(model);
    const auto ratio = [&](const TxnShape& small, const TxnShape& large) {
      return std::max(
          cost_ratio("txn-rw-register", txns("w", small), txns("w", large), model),
          cost_ratio("txn-list-append", txns("append", small), txns("append", large), model));
    };
    CHECK(ratio({4'000, 2, 400}, {16'000, 2, 1'600}) <= 8);
    CHECK(ratio({40, 500, 1'000}, {40, 2'000, 4'000}) <= 8);
    CHECK(ratio({8'000, 2, 800}, {8'000, 2, 800, 0.1}) <= 4);
  }
}

TEST_CASE("judging a kafka log takes linear time", "[.slow]") {
  CHECK(cost_ratio("kafka", kafka_log(2'000), kafka_log(8'000)) <= 8);
}

TEST_CASE("judging registers takes time linear in keys and operations", "[.slow]") {
  CHECK(cost_ratio("lin-kv", registers(50, 20), registers(200, 20)) <= 8);
  CHECK(cost_ratio("lin-kv", registers(1, 400), registers(1, 1'600)) <= 8);
}
