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
  CHECK_NOTHROW(validate_txn(Json::parse(R"([["r", 1, null], ["w", "k", [2]]])")));
  for (const char* txn : {R"({})", R"([["r", 1]])", R"([["r", 1, 2, 3]])", R"([["x", 1, 2]])",
                          R"([{"a": "r", "b": 1, "c": 2}])"})
    CHECK_THROWS_AS(validate_txn(Json::parse(txn)), RpcError);
}

TEST_CASE("a transaction has the same size limit as any other value") {
  const Json txn = Json::array({{"w", 1, value_of_size(max_value_bytes)}});
  CHECK_THROWS_WITH(read_txn({"c1", "n0", {{"txn", txn}}}), ContainsSubstring("exceeds the limit"));
}

TEST_CASE("a transaction may read exactly 4 MiB, and writes nothing if it reads more") {
  const std::size_t excess = GENERATE(0, 1);
  const auto read = [&](const Json&) { return value_of_size((4 << 20) + excess); };
  int writes = 0;
  const auto write = [&](const Json&, const Json&) { ++writes; };
  const Json txn = {{"w", 1, 5}, {"r", 2, nullptr}};
  if (excess == 0)
    CHECK_NOTHROW(run_txn(txn, read, write));
  else
    CHECK_THROWS_WITH(run_txn(txn, read, write), ContainsSubstring("the reads exceed the limit"));
  CHECK(writes == (excess == 0 ? 1 : 0));
}

TEST_CASE("when a transaction reads its own write, the written value counts towards the limit") {
  const Json huge = value_of_size((4 << 20) + 1);
  const auto read = [&](const Json& key) { return key == "huge" ? huge : Json(); };
  CHECK_THROWS_AS(check_read_size({{"w", "k", 1}, {"r", "huge", nullptr}}, read), RpcError);
  CHECK_NOTHROW(check_read_size({{"w", "huge", 1}, {"r", "huge", nullptr}}, read));
  CHECK_THROWS_AS(check_read_size({{"w", "k", huge}, {"r", "k", nullptr}}, read), RpcError);
}
