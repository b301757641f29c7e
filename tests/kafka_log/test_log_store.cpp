#include "glomers/kv_models.hpp"
#include "glomers/shared_log/log_store.hpp"
#include "tests/catch.hpp"

using namespace glomers;
using namespace glomers::shared_log;

namespace {

struct StoreUser : TestNode {
  explicit StoreUser(Service& kv) {
    use("lin-kv", std::ref(kv));
    init("n0", {"n0"});
  }

  /// Appends a batch that fills a page.
  bool append(std::int64_t number) {
    std::optional<bool> succeeded;
    store.append({{"s", number, {std::string(page_bytes, 'x')}}}, [&](bool ok) { succeeded = ok; });
    advance(5s);
    return succeeded.value();
  }

  /// Returns the numbers of all batches in the log.
  Json read_log() {
    Json numbers = Json::array();
    const auto collect = [&](const Segment& segment) {
      for (const Page& page : segment.pages)
        for (const CommandBatch& batch : page) numbers.push_back(batch.number);
    };
    store.read_tail([&] {
      if (store.tail().first_page > 0) store.read_pages(0, store.tail().first_page, collect);
    });
    advance(0s);
    collect(store.tail());
    return numbers;
  }

  LogStore store{node(), [](const Page&) {}};
};

}  // namespace

TEST_CASE("an append to an outdated tail fails, and changes nothing") {
  TestNode::Service kv = lin_kv_model();
  StoreUser a(kv), b(kv);
  for (const int number : {1, 2, 3}) CHECK(a.append(number));
  CHECK_FALSE(b.append(4));
  CHECK(b.read_log() == Json({1, 2, 3}));
  CHECK(b.append(5));
  CHECK(a.read_log() == Json({1, 2, 3, 5}));
}

TEST_CASE("an append whose reply is lost takes effect once") {
  int requests = 0;
  TestNode::Service kv = [&, model = lin_kv_model()](const Message& request) {
    const std::optional<Json> reply = model(request);
    return ++requests == 1 ? std::nullopt : reply;
  };
  StoreUser a(kv);
  CHECK_FALSE(a.append(1));
  CHECK(a.read_log() == Json::array({1}));
}

TEST_CASE("a node stops if lin-kv loses a part of the log") {
  const std::string lost = GENERATE("tail", "0");
  TestNode::Service kv = [&, model = lin_kv_model()](Message request) {
    if (request.type() == "read" && request.body["key"] == log_key_prefix + lost)
      request.body["key"] = "nowhere";
    return model(request);
  };
  StoreUser a(kv);
  for (const int number : {1, 2}) a.append(number);
  CHECK_THROWS_WITH(a.read_log(), ContainsSubstring(lost == "tail" ? "L1" : "L2"));
}
