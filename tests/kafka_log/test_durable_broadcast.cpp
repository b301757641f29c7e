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

TEST_CASE("a snapshot adds only the missing values to a durable broadcast") {
  TestCluster c(2, install<DurableBroadcast>());
  const std::string large(shared_log::StateMachine::min_snapshot_bytes, 'x');
  for (const int value : {1, 2}) c.request("n1", {{"type", "broadcast"}, {"message", value}});
  for (int i = 0; i < 10; ++i) c.request("n0", {{"type", "broadcast"}, {"message", large}});
  c.run_for(1s);
  CHECK(c.request("n1", {{"type", "read"}}).at("messages") == Json({1, 2, large}));
  c.request("n1", {{"type", "broadcast"}, {"message", large}});
  CHECK(c.request("n1", {{"type", "read"}}).at("messages").size() == 3);
}
