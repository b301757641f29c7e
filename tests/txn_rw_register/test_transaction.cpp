#include "tests/testing/catch.hpp"
#include "txn_rw_register/transaction.hpp"

using namespace glomers;

namespace {

/// Returns a string with exactly this footprint.
Json value_of_size(std::size_t bytes) {
  return std::string(bytes - footprint(""), 'x');
}

}  // namespace

TEST_CASE("a micro-op is an array of a kind, a key and a value") {
  CHECK_NOTHROW(parse_txn(Json::parse(R"([["r", 1, null], ["w", "k", [2]]])")));
  for (const char* txn : {R"({})", R"([["r", 1]])", R"([["r", 1, 2, 3]])", R"([["x", 1, 2]])",
                          R"([{"a": "r", "b": 1, "c": 2}])"})
    CHECK_THROWS_AS(parse_txn(Json::parse(txn)), RpcError);
}

TEST_CASE("a transaction has the same size limit as any other value") {
  const Json txn = Json::array({{"w", 1, value_of_size(max_value_bytes)}});
  CHECK_THROWS_WITH(read_txn({"c1", "n0", {{"txn", txn}}}), ContainsSubstring("exceeds the limit"));
}

TEST_CASE("a transaction sees its own writes, and returns them in order") {
  const auto [result, write_set] =
      run_txn(parse_txn({{"r", 1, nullptr}, {"w", 1, 5}, {"w", 1, 6}, {"r", 1, nullptr}}),
              [](const Json&) { return "old"; });
  CHECK(Json(result) == Json({{"r", 1, "old"}, {"w", 1, 5}, {"w", 1, 6}, {"r", 1, 6}}));
  CHECK(Json(write_set) == Json({{"w", 1, 5}, {"w", 1, 6}}));
}

TEST_CASE("a transaction may read exactly 4 MiB") {
  const Transaction txn = parse_txn({{"w", 1, 5}, {"r", 2, nullptr}});
  CHECK_NOTHROW(run_txn(txn, [](const Json&) { return value_of_size(4 << 20); }));
  CHECK_THROWS_WITH(run_txn(txn, [](const Json&) { return value_of_size((4 << 20) + 1); }),
                    ContainsSubstring("the reads exceed the limit"));
}

TEST_CASE("when a transaction reads its own write, the written value counts towards the limit") {
  const Json huge = value_of_size((4 << 20) + 1);
  const auto run = [&](const Json& txn) {
    run_txn(parse_txn(txn), [&](const Json& key) { return key == "huge" ? huge : Json(); });
  };
  CHECK_THROWS_AS(run({{"w", "k", 1}, {"r", "huge", nullptr}}), RpcError);
  CHECK_NOTHROW(run({{"w", "huge", 1}, {"r", "huge", nullptr}}));
  CHECK_THROWS_AS(run({{"w", "k", huge}, {"r", "k", nullptr}}), RpcError);
}
