#include <set>

#include "glomers/kv_models.hpp"
#include "glomers/services.hpp"
#include "glomers/testing.hpp"
#include "tests/catch.hpp"
#include "tests/errors.hpp"

using namespace glomers;

namespace {

/// A node that has initialized, with a lin-kv that replies at once.
struct Client {
  Client() {
    t.init("n0", {"n0"});
    t.use("lin-kv", [this, service = lin_kv_model()](const Message& request) mutable {
      if (is_refusing) return std::optional(error_body(ErrorCode::temporarily_unavailable));
      return service(request);
    });
  }

  bool is_refusing = false;
  TestNode t{[](Node&) {}};
  Kv kv = lin_kv(t.node());
};

/// Stores a result where a test can look at it.
template <class T>
auto store_in(std::optional<Result<T>>& result) {
  return [&result](const Result<T>& outcome) {
    REQUIRE(!result);  // calls back once
    result = outcome;
  };
}

}  // namespace

TEST_CASE("a key-value service keeps what was written") {
  Client c;
  std::optional<RpcResult> written, exchanged, refused;
  std::optional<Result<std::int64_t>> value;
  c.kv.write("k", 1, store_in(written));
  c.kv.cas("k", 1, 2, IfMissing::fail, store_in(exchanged));
  c.kv.cas("k", 1, 3, IfMissing::create, store_in(refused));
  c.kv.read<std::int64_t>("k", store_in(value));
  c.t.advance(0s);
  CHECK(written->ok());
  CHECK(exchanged->ok());
  CHECK(refused->error->code == ErrorCode::precondition_failed);
  CHECK(value->get() == 2);
}

TEST_CASE("a key that was never written has no value, or the reader's own") {
  Client c;
  std::optional<Result<std::int64_t>> missing, fallback;
  std::optional<RpcResult> refused, created;
  c.kv.read<std::int64_t>("k", store_in(missing));
  c.kv.read_or<std::int64_t>("k", 7, store_in(fallback));
  c.kv.cas("k", 0, 1, IfMissing::fail, store_in(refused));
  c.kv.cas("k", 0, 1, IfMissing::create, store_in(created));
  c.t.advance(0s);
  CHECK(missing->error->code == ErrorCode::key_does_not_exist);
  CHECK(fallback->get() == 7);
  CHECK(refused->failed_with(ErrorCode::key_does_not_exist));
  CHECK(created->ok());
}

TEST_CASE("a value of another type is an error") {
  Client c;
  c.kv.write("k", "text", [](const RpcResult&) {});
  std::optional<Result<std::int64_t>> value;
  c.kv.read_or<std::int64_t>("k", 7, store_in(value));
  c.t.advance(0s);
  CHECK(value->error->code == ErrorCode::malformed_request);
}

TEST_CASE("a value may have any type that fits it") {
  Client c;
  const auto read_as = [&]<class T>(const Json& stored, T fallback) {
    std::optional<Result<T>> result;
    c.kv.write("k", stored, [](const RpcResult&) {});
    c.kv.read_or("k", fallback, store_in(result));
    c.t.advance(0s);
    return result->value;
  };
  CHECK(read_as(5, 0) == 5);
  CHECK(read_as(UINT64_MAX, std::uint64_t{0}) == UINT64_MAX);
  CHECK(read_as(Json{2, 1}, std::set<int>()) == std::set{1, 2});
  CHECK(read_as(Json{2, 1}, std::vector<int>()) == std::vector{2, 1});
  for (const Json& unfit : {Json(1.5), Json(std::int64_t{1} << 40), Json("5"), Json(true)})
    CHECK(!read_as(unfit, 0));
  CHECK(!read_as(-1, std::uint64_t{0}));
}

TEST_CASE("a service that refuses is an error, or is asked again") {
  Client c;
  c.is_refusing = true;
  std::optional<Result<std::int64_t>> once, patient;
  c.kv.read_or<std::int64_t>("k", 7, store_in(once));
  c.kv.read_or<std::int64_t>("k", 7, store_in(patient), {.attempts = RetryPolicy::unlimited});
  c.t.advance(10s);
  CHECK(once->error->code == ErrorCode::temporarily_unavailable);
  CHECK(!patient);
  c.is_refusing = false;
  c.t.advance(2s);
  CHECK(patient->get() == 7);
}
