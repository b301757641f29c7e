#include "tests/catch.hpp"
#include "tests/eddy/check/results.hpp"
#include "tests/eddy/check/tests/test_script.hpp"

using namespace eddy;

TEST_CASE("operations are counted by how they ended") {
  Script script;
  script.invoke(0, "read").ok(0).invoke(0, "read").fail(0).invoke(0, "write").info(0);
  const StatsByOperation stats =
      operation_stats(Checker(), script.invoke(1, "read").ok(1).fault("kill").history());
  REQUIRE(stats.size() == 2);
  CHECK(stats.at("read").ok == 2);
  CHECK(stats.at("read").fail == 1);
  CHECK(stats.at("write").info == 1);
  CHECK(sum_of(stats).count() == 4);
}

TEST_CASE("latencies are those of operations that are ok") {
  Script script;
  for (int i = 0; i < 100; ++i) script.invoke(0, "read").wait_ms(i).ok(0);
  script.invoke(0, "read").wait_ms(5000).info(0);
  const OperationStats read = operation_stats(Checker(), script.history()).at("read");
  CHECK(read.latency_ms(0.5) == 51);
  CHECK(read.latency_ms(0.95) == 96);
  CHECK(read.latency_ms(0.99) == 100);
  CHECK(read.latency_ms(1) == 100);
}
