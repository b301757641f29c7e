#if __has_include(<catch2/catch_all.hpp>)
#include <catch2/catch_all.hpp>
#else
#include <catch2/catch.hpp>
#endif
#include <glomers/testing.hpp>

#include "counter.hpp"

TEST_CASE("a counter counts") {
  glomers::TestNode t;
  Counter counter(t.node());
  t.init("n0", {"n0"});
  for (int i = 0; i < 2; ++i) t.request({{"type", "add"}, {"delta", 3}});
  CHECK(t.request({{"type", "read"}}).at("value") == 6);
}
