#include "tests/catch.hpp"
#include "tests/eddy/check/history.hpp"
#include "tests/eddy/check/text.hpp"

using namespace eddy;

namespace {

template <class F>
std::string history_error(const F& read) {
  try {
    read();
  } catch (const std::exception& error) {
    return error.what();
  }
  return "";
}

History read_edn_history(const std::string& edn) {
  return read_history(edn_to_jsonl(edn));
}

}  // namespace

TEST_CASE("EDN is read as the JSON that eddy would write") {
  const std::vector<std::pair<const char*, const char*>> cases = {
      {"nil", "null"},
      {"true", "true"},
      {"12N", "12"},
      {"340282366920938463463374607431768211455N", "340282366920938463463374607431768211455"},
      {"1.5E-4", "0.00015"},
      {"3.5M", "3.5"},
      {"##NaN", "null"},
      {":valid?", "\"valid\""},
      {":a.b/c", "\"a.b/c\""},
      {R"("a\"b\n")", R"("a\"b\n")"},
      {"[1 (2, 3) #{4} []]", "[1,[2,3],[4],[]]"},
      {"{:valid? true, 0.5 7, nil 1, [1] 2}", R"({"0.5":7,"[1]":2,"null":1,"valid":true})"},
      {"; first\n #tag{:f :read #_ignored, :at #inst \"2024\"}", R"({"at":"2024","f":"read"})"}};
  for (const auto& [edn, json] : cases) {
    CAPTURE(edn);
    CHECK(read_edn(edn) == parse_json(json));
  }
}

TEST_CASE("text that is not EDN is refused with the place of the error") {
  const auto error = [](const std::string& text) { return history_error([&] { read_edn(text); }); };
  CHECK(error("") == "a value is missing at byte 1");
  CHECK(error("[1 2") == "missing closing ] at byte 5");
  CHECK(error("{:a}") == "unexpected } at byte 4");
  CHECK(error("[a\xa0z]") == "not valid UTF-8 at byte 1");
  CHECK(error("1 2") == "unexpected text after the value at byte 3");
  CHECK(contains(error(std::string(1'000'000, '[')), "nested too deeply"));
}

TEST_CASE("Maelstrom's history.edn is read as a history") {
  const History history = read_edn_history(R"(
{:type :invoke, :f :read, :value nil, :time 3, :process 0, :index 0, :final? true}
#jepsen.history.Op{:index 1, :time 4, :type :ok, :process 0, :f :read, :value [3 4], :clock 17}
{:index 2, :time 5, :type :info, :process :nemesis, :f :kill, :value {"n0" #{1}}, :error [:oh "no"]}
)");
  REQUIRE(history.size() == 3);
  CHECK(history[0].final);
  CHECK(to_json(history[1]) ==
        Json::parse(R"({"index":1,"time":4,"type":"ok","process":0,"f":"read","value":[3,4],
                        "clock":17})"));
  CHECK(history[2].process == nemesis_process);
  CHECK(history[2].value == Json::parse(R"({"n0":[1]})"));
  CHECK(history[2].error == Json({"oh", "no"}));

  // A vector of ops without indices.
  CHECK(read_edn_history("[{:type :invoke, :f :txn, :value [[:r 8 nil]], :time 1, :process 0}"
                         " {:type :ok, :f :txn, :value [[:r 8 1]], :time 2, :process 0}]")
            .at(1)
            .index == 1);
}

TEST_CASE("an EDN history is recognized by how it begins") {
  for (const char* edn : {"{:index 0}", " [{:index 0}]", "#jepsen.history.Op{}", "; note\n{}"})
    CHECK(is_edn_history(edn));
  for (const char* other : {"{\"index\":0}", "[]", "", "Dear reader", "[{\"f\":\":a\"}]"})
    CHECK(!is_edn_history(other));
}

TEST_CASE("an EDN text that is not a history is refused") {
  CHECK(history_error([] { edn_to_jsonl("{:f :read} :oh"); }) == "an op must be a map, not \"oh\"");
  CHECK(contains(history_error([] { edn_to_jsonl("{:f :read} {:f 1"); }), " at byte "));
}
