#if __has_include(<catch2/catch_all.hpp>)
#include <catch2/catch_all.hpp>
#else
#include <catch2/catch.hpp>
#endif
#include <glomers/testing.hpp>

#include "seats.hpp"

using namespace glomers;

TEST_CASE("a reservation survives the restart of its node") {
  TestCluster c(2, install<Seats>());
  CHECK(c.request("n0", {{"type", "reserve"}, {"seat", 1}, {"name", "Ada"}}).at("owner") == "Ada");
  c.restart("n0");
  CHECK(c.request("n0", {{"type", "reserve"}, {"seat", 1}, {"name", "Bob"}}).at("owner") == "Ada");
}

TEST_CASE("a seat that is taken keeps its owner") {
  TestNode t(install<Seats>());
  t.init("n0", {"n0"});
  const auto id = t.ask({{"type", "reserve"}, {"seat", 1}, {"name", "Bob"}});
  t.reply(t.take_sent_to("lin-kv").at(0), {{"type", "read_ok"}, {"value", "Ada"}});
  CHECK(t.reply_to(id).at("owner") == "Ada");
}

TEST_CASE("a reservation that times out has an unknown outcome, even if a conflict follows") {
  TestNode t(install<Seats>());
  t.init("n0", {"n0"});
  const auto id = t.ask({{"type", "reserve"}, {"seat", 1}, {"name", "Bob"}});
  t.reply(t.take_sent_to("lin-kv").at(0), {{"type", "read_ok"}, {"value", ""}});
  const Message cas = t.take_sent_to("lin-kv").at(0);
  t.advance(UpdatePolicy().timeout);
  t.reply(cas, RpcError(ErrorCode::precondition_failed, "the seat is taken").to_body());
  CHECK(RpcError::from_body(t.reply_to(id)).code == ErrorCode::timeout);
}
