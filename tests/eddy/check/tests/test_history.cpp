#include "tests/catch.hpp"
#include "tests/eddy/check/findings.hpp"
#include "tests/eddy/check/history.hpp"
#include "tests/eddy/check/tests/test_script.hpp"
#include "tests/eddy/check/text.hpp"

using namespace eddy;

namespace {

/// Why the text is no history; empty if it is one.
std::string reading_error(const std::string& text) {
  try {
    read_history(text);
  } catch (const HistoryError& error) {
    return error.what();
  }
  return "";
}

std::string pairing_error(const History& history) {
  try {
    pair_ops(history);
  } catch (const OpError& error) {
    return error.what();
  }
  return "";
}

const std::string good_line =
    R"({"index":0,"time":5,"type":"invoke","process":1,"f":"read","value":null})";

}  // namespace

TEST_CASE("a history is the same after writing and reading") {
  History history =
      Script().invoke(0, "read").ok(0, {1, "a", {{"k", 2.5}}}).final().fault("kill").history();
  history[0].extra["seek-to-beginning"] = true;
  history[0].value = parse_json("[1800000000000000000001]");
  history[1].extra["unrequested"] = {"j"};
  history[2].error = {"e", 1};
  const std::string text = to_jsonl(history);
  CHECK(contains(text, "[1800000000000000000001]"));
  const History again = read_history(text);
  REQUIRE(again.size() == 3);
  for (std::size_t i = 0; i < 3; ++i) CHECK(to_json(again[i]) == to_json(history[i]));
}

TEST_CASE("a malformed history is refused with line and field") {
  CHECK(reading_error(good_line + "\n") == "");
  CHECK(contains(reading_error(good_line + "\n{"), "line 2: not valid JSON"));
  CHECK(contains(reading_error("7"), "line 1: not a JSON object"));
  for (const std::string field : {"index", "time", "type", "process", "f"}) {
    Json op = Json::parse(good_line);
    op[field] = Json::array();
    CHECK(contains(reading_error(op.dump()), "line 1: field `" + field + "`"));
    op.erase(field);
    CHECK(contains(reading_error(op.dump()), "line 1: field `" + field + "` is missing"));
  }
  Json op = Json::parse(good_line);
  op["time"] = INT64_MAX;  // the difference of two times must fit into 64 bits
  CHECK(contains(reading_error(op.dump()), "field `time` must be less than 146 years from 0"));
}

TEST_CASE("invocations and completions are paired") {
  const Script script =
      Script().invoke(0, "read").invoke(1, "read").fault("kill").ok(1).ok(0).invoke(0, "read");
  std::vector<std::int64_t> partners;
  for (const auto& [op, partner] : pair_ops(script.history()))
    partners.push_back(partner ? partner->index : -1);
  CHECK(partners == std::vector<std::int64_t>{4, 3, -1, 1, 0, -1});
}

TEST_CASE("a history whose operations do not fit together is refused with the op") {
  CHECK(contains(pairing_error(Script().ok(4, 1).history()),
                 "process 4): completes an operation that never"));
  CHECK(contains(pairing_error(Script().invoke(0, "a").invoke(0, "a").history()),
                 "op 1 (invoke a, process 0): begins before"));
  History history = Script().invoke(0, "a").ok(0).history();
  history[1].f = "b";
  CHECK(contains(pairing_error(history), "completes an operation that began as `a`"));
  history[1].index = 0;
  CHECK(contains(pairing_error(history), "must have a higher index"));
}

TEST_CASE("a sentence lists the operations that it names") {
  const auto op = [](std::int64_t index, const std::string& node) {
    Op result;
    result.index = index;
    result.process = 3;
    result.client = "c4";
    result.node = node;
    return result;
  };
  const Sentence sentence = "First " + client_of(op(17, "n0")) + ", then " + client_of(op(2, "")) +
                            ", and " + client_of(op(17, "n0")) + "." + mention(op(5, "n1"), "");
  CHECK(sentence.text == "First c4 of n0, then process 3, and c4 of n0.");
  CHECK(sentence.op_indices == std::vector<std::int64_t>{17, 2, 5});
}

TEST_CASE("a quotation has at most 200 bytes and ends with a whole character") {
  CHECK(abbreviate(std::string(200, 'a')) == std::string(200, 'a'));
  CHECK(abbreviate(std::string(201, 'a')) == std::string(197, 'a') + "...");
  std::string umlauts;
  for (int i = 0; i < 150; ++i) umlauts += "\u00e4";
  CHECK(abbreviate(umlauts) == umlauts.substr(0, 196) + "...");
  CHECK(short_json(Json("\xff")) == "\"\ufffd\"");
}
