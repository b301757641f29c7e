#include "glomers/testing.hpp"
#include "tests/examples/durable_broadcast/durable_broadcast.hpp"
#include "tests/testing/catch.hpp"

using namespace glomers;

TEST_CASE("the values of a durable broadcast survive a crash of all nodes") {
  TestCluster c(3, install<DurableBroadcast>());
  const Json values = {-1, UINT64_MAX, {-1}, {UINT64_MAX}, 0, 1, "1"};
  for (std::size_t i = 0; i < 2 * values.size(); ++i) {
    const Json request = {{"type", "broadcast"}, {"message", values[i / 2]}};
    CHECK(c.request(c.ids()[i % 3], request).at("type") == "broadcast_ok");
  }
  c.restart_all();
  for (const std::string& id : c.ids())
    CHECK(to_text(c.request(id, {{"type", "read"}}).at("messages")) == to_text(values));
}
