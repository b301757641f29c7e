#include "glomers/shared_log/state_machine.hpp"
#include "tests/catch.hpp"

using namespace glomers;
using namespace glomers::shared_log;

namespace {

/// Each command appends to a text, and returns the text.
struct TextMachine : StateMachine {
  explicit TextMachine(const std::string& session)
      : StateMachine({.apply = [this](const Json& more) { return text += more.get<std::string>(); },
                      .check = nullptr,
                      .save = [this] { return text; },
                      .load = [this](const Json& state) { state.get_to(text); }},
                     session) {}

  LogSnapshot snapshot() { return read_field<LogSnapshot>({{"saved", save()}}, "saved"); }

  std::string text;
};

const CommandBatch a1 = {"a", 1, {"x"}}, a2 = {"a", 2, {"y"}}, b1 = {"b", 1, {"z"}};
const Segment whole_log = {0, {{a1, a1}, {b1, a1}, {a2}}};

}  // namespace

TEST_CASE("segments may arrive in any order and overlap, and each batch is applied once") {
  TextMachine m("other");
  m.learn(whole_log.from_page(1));
  CHECK(m.text.empty());
  m.learn({0, {Page{a1}}});
  CHECK(m.text == "x");
  for (const int page : {0, 2, 1, 0}) m.learn(whole_log.from_page(page));
  CHECK(m.text == "xzy");
  CHECK_THROWS_WITH(m.learn({2, {Page{b1}}}), ContainsSubstring("S1"));
}

TEST_CASE("a proposal completes when its batch is applied, which no snapshot skips") {
  TextMachine ahead("other"), m("b");
  ahead.learn(whole_log);
  Json result;
  m.propose({"z"}, [&](const auto& outcomes) { result = outcomes.at(0).result; });
  CHECK_THROWS_WITH(m.propose({}, nullptr), ContainsSubstring("S2"));
  CHECK_FALSE(m.restore(ahead.snapshot()));
  CHECK(result.is_null());
  m.learn(whole_log);
  CHECK(result == "xz");
  CHECK(!m.proposal());
}

TEST_CASE("a snapshot may end within a page, and never sets the state back") {
  TextMachine ahead("other"), m("another");
  ahead.learn({0, {{a1, a1}, {b1}}});
  CHECK(m.restore(ahead.snapshot()));
  m.learn(whole_log.from_page(1));
  CHECK_FALSE(m.restore(ahead.snapshot()));
  CHECK(m.text == "xzy");
}

TEST_CASE("recent pages are available until they are trimmed") {
  TextMachine m("other");
  m.learn(whole_log);
  CHECK(Json(m.applied_since(0)) == Json(whole_log));
  m.trim_recent_pages(to_text(whole_log.page(1)).size());
  CHECK(Json(m.applied_since(1)) == Json(whole_log.from_page(1)));
  CHECK(Json(m.applied_since(0)) == Json(whole_log.from_page(2)));
}

TEST_CASE("a lack of memory is not the outcome of a command, as other nodes may have enough") {
  const auto apply = [](const Json&) -> Json { throw std::bad_alloc(); };
  StateMachine m({apply, nullptr, [] { return 0; }, [](const Json&) {}}, "other");
  CHECK_THROWS_AS(m.learn(whole_log), std::bad_alloc);
}
