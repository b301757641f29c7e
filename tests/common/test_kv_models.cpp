#include <map>
#include <set>

#include "glomers/kv_models.hpp"
#include "tests/common/kv_requests.hpp"
#include "tests/testing/catch.hpp"
#include "tests/testing/errors.hpp"

namespace glomers::kv_requests {

TEST_CASE("lin-kv returns the last value, or Maelstrom's errors") {
  Service kv = lin_kv_model();
  const Json missing = ask(kv, "n0", read("k"));
  CHECK(error_code(missing) == ErrorCode::key_does_not_exist);
  CHECK(missing["text"] == "key does not exist");
  CHECK(ask(kv, "n0", write("k", 5)) == Json{{"type", "write_ok"}});
  CHECK(ask(kv, "n1", read("k")) == Json{{"type", "read_ok"}, {"value", 5}});
  const Json mismatch = ask(kv, "n0", cas("k", 1, 2));
  CHECK(error_code(mismatch) == ErrorCode::precondition_failed);
  CHECK(mismatch["text"] == "current value 5 is not 1");
  CHECK(ask(kv, "n0", cas("k", 5, 6))["type"] == "cas_ok");
  CHECK(ask(kv, "n0", read("k"))["value"] == 6);
}

TEST_CASE("cas creates a missing key only with create_if_not_exists") {
  Service kv = lin_kv_model();
  CHECK(error_code(ask(kv, "n0", cas("k", 0, 1))) == ErrorCode::key_does_not_exist);
  CHECK(ask(kv, "n0", cas("k", 0, 1, true))["type"] == "cas_ok");
}

TEST_CASE("keys and values may be any JSON, and values of different types are never equal") {
  Service kv = lin_kv_model();
  ask(kv, "n0", write(1, 1));
  ask(kv, "n0", write("1", "string"));
  ask(kv, "n0", write({{"a", 1}}, Json::array({1, nullptr})));
  CHECK(ask(kv, "n0", read("1"))["value"] == "string");
  CHECK(ask(kv, "n0", read({{"a", 1}}))["value"] == Json::array({1, nullptr}));
  CHECK(error_code(ask(kv, "n0", read(1.0))) == ErrorCode::key_does_not_exist);
  CHECK(error_code(ask(kv, "n0", cas(1, 1.0, 2))) == ErrorCode::precondition_failed);
}

TEST_CASE("a missing field counts as null") {
  Service kv = lin_kv_model();
  CHECK(ask(kv, "n0", {{"type", "write"}, {"key", "k"}})["type"] == "write_ok");
  CHECK(ask(kv, "n0", {{"type", "cas"}, {"key", "k"}, {"to", 3}})["type"] == "cas_ok");
  CHECK(ask(kv, "n0", read("k"))["value"] == 3);
}

TEST_CASE("seq-kv shows a client its own writes") {
  Service kv = seq_kv_model(Random(3));
  for (int i = 0; i < 100; ++i) {
    ask(kv, "n0", write("a", i));
    ask(kv, "n1", write("b", i));
    REQUIRE(ask(kv, "n0", read("a"))["value"] == i);
  }
}

TEST_CASE("seq-kv may return stale values, but a client's reads are monotonic") {
  Service kv = seq_kv_model(Random(3));
  std::set<int> lags;
  int last = -1;
  for (int i = 0; i <= 300; ++i) {
    ask(kv, "writer", write("k", i));
    const int seen = value_of_k(kv, "reader");
    REQUIRE(seen >= last);
    last = seen;
    lags.insert(i - seen);
  }
  CHECK(lags.size() > 3);
  CHECK(lags.count(0) == 1);
  for (int i = 0; i < 20; ++i) value_of_k(kv, "reader");
  CHECK(value_of_k(kv, "reader") == 300);
}

TEST_CASE("seq-kv chooses each allowed state with the same probability") {
  std::map<int, int> seen;
  for (std::uint64_t seed = 0; seed < 3000; ++seed) {
    Service kv = seq_kv_model(Random(seed));
    for (int i = 0; i < 3; ++i) ask(kv, "writer", write("k", i));
    ++seen[value_of_k(kv, "reader")];
  }
  REQUIRE(seen.size() == 4);  // the first state has no k
  for (const auto& [value, count] : seen) CHECK((count > 600 && count < 900));
}

TEST_CASE("a cas in seq-kv applies to the newest state") {
  Service kv = seq_kv_model(Random(3));
  for (int i = 0; i < 100; ++i) ask(kv, "n0", write("k", i));
  // Each of these clients could be shown the state in which k is 90.
  for (int i = 0; i < 100; ++i)
    REQUIRE(error_code(ask(kv, "m" + std::to_string(i), cas("k", 90, 91))));
}

TEST_CASE("the replicas of lww-kv never converge, so half of all reads miss a write") {
  Service kv = lww_kv_model(Random(3));
  ask(kv, "n0", write("k", 1));
  int misses = 0;
  for (int i = 0; i < 1000; ++i) misses += value_of_k(kv, "n0") != 1;
  CHECK((misses > 400 && misses < 600));
}

}  // namespace glomers::kv_requests
