#include <map>
#include <sstream>

#include "tests/catch.hpp"
#include "tests/eddy/check/checker.hpp"
#include "tests/eddy/check/tests/test_findings.hpp"
#include "tests/eddy/check/tests/test_script.hpp"

using namespace eddy;

namespace {

/// A history of the key "k". Each operation has a list of offsets and messages:
///   0 send 5 1; 1 poll 5 1 6 2; 0 fail 7 3; 1 assign
/// "fail" is a failed send.
History log_history(const std::string& text) {
  Script script;
  std::istringstream operations(text);
  for (std::string operation; std::getline(operations, operation, ';');) {
    std::istringstream words(operation);
    std::int64_t process = 0;
    std::string f;
    words >> process >> f;
    Json records = Json::array();
    Json asked = Json::array();
    Json sent = Json::array();
    for (std::int64_t offset = 0, message = 0; words >> offset >> message;) {
      records.push_back(Json::array({offset, message}));
      asked.push_back(Json::array({"send", "k", message}));
      sent.push_back(Json::array({"send", "k", records.back()}));
    }
    if (f == "assign") script.invoke(process, f, {"k"}).ok(process);
    if (f == "send") script.invoke(process, f, asked).ok(process, sent);
    if (f == "fail") script.invoke(process, "send", asked).fail(process);
    if (f == "poll") {
      script.invoke(process, f, Json::parse(R"([["poll"]])"));
      script.ok(process, Json::array({Json::array({"poll", {{"k", records}}})}));
    }
  }
  return script.history();
}

CheckResult check_log(const std::string& text) {
  return check(find_checker("kafka"), log_history(text));
}

const std::string sent = "0 send 0 1; 0 send 1 2; 0 send 2 3;";  ///< three messages
const std::string whole_log = " 0 1 1 2 2 3";

}  // namespace

TEST_CASE("kafka's checker finds each of Maelstrom's errors") {
  using Errors = std::map<std::string, int>;
  const std::vector<std::pair<std::string, Errors>> cases = {
      {sent + "1 poll" + whole_log, {}},
      {sent + "1 poll 0 1; 1 poll 1 2 2 3", {}},
      {"0 send 0 1; 0 send 900 2; 1 poll 0 1 900 2", {}},
      {"0 fail 0 1; 1 poll 0 1; 2 poll 0 1", {{"G1a", 2}}},
      {sent + "1 poll 0 1 1 2", {{"unseen", 1}}},
      {sent + "1 poll 1 2 2 3", {{"lost-write", 1}, {"unseen", 1}}},
      {"0 send 0 1; 1 poll 0 1 1 1", {{"duplicate", 1}, {"int-nonmonotonic-poll", 1}}},
      {"0 send 0 1; 1 send 0 2; 2 poll 0 1",
       {{"inconsistent-offsets", 1}, {"lost-write", 1}, {"unseen", 1}}},
      {sent + "1 poll 0 1 2 3; 2 poll" + whole_log, {{"int-poll-skip", 1}}},
      {sent + "1 poll" + whole_log + "; 2 poll 1 2 0 1", {{"int-nonmonotonic-poll", 1}}},
      {sent + "2 poll" + whole_log + "; 1 poll 0 1; 1 poll 2 3", {{"poll-skip", 1}}},
      {sent + "1 poll" + whole_log + "; 1 assign; 1 poll" + whole_log, {{"nonmonotonic-poll", 1}}},
      {"0 send 5 1; 0 send 3 2; 1 poll 3 2 5 1", {{"nonmonotonic-send", 1}}},
      {"0 send 2 1 0 2; 1 send 1 3; 2 poll 0 2 1 3 2 1", {{"int-nonmonotonic-send", 1}}},
      {"0 send 0 1 2 2; 1 send 1 3; 2 poll 0 1 1 3 2 2", {{"int-send-skip", 1}}},
      {"1 poll 0 1; 0 send 0 1", {{"G1c-realtime", 1}, {"strong-PL-2-cycle-exists", 1}}},
      {"1 assign; 2 assign", {{"empty-transaction-graph", 1}}}};
  for (const auto& [text, errors] : cases) {
    const CheckResult result = check_log(text);
    CAPTURE(text, result.metrics["counts"]);
    Json types = Json::array();
    for (const auto& [type, count] : errors) {
      types.push_back(type);
      if (type != "unseen") CHECK(result.metrics["counts"][type] == count);
    }
    CHECK(result.metrics["error-types"] == types);
    // Maelstrom tolerates a skipped offset within a send.
    CHECK((result.verdict() == Verdict::valid) ==
          (errors.empty() || errors.count("int-send-skip") != 0));
    CHECK(result.findings.empty() == errors.empty());
  }
}

TEST_CASE("kafka's errors are explained") {
  CHECK(
      first_finding(check_log(sent + "1 poll" + whole_log + "; 1 poll 2 3")) ==
      "nonmonotonic-poll: process 1 polled message 3 of key k (offset 2) right after 3 (offset 2), "
      "but offsets must increase.");
  CHECK(first_finding(check_log("1 poll 0 1; 0 send 0 1")) ==
        "G1c-realtime: a message was polled before it could have been sent.");
  CHECK(check_log("1 poll 0 1; 0 send 0 1")
            .findings.at("G1c-realtime")[0]
            .sentence.op_indices.size() == 2);
}

TEST_CASE("a history that Maelstrom's checker cannot judge is unknown") {
  CHECK(check_log("").metrics["error"] == "null-pointer");
  CHECK(check_log("0 send 0 1; 1 poll 0 7").metrics["error"] == "no-writer-of-value");
  CHECK(check_log("0 send 0 1; 1 poll").metrics["error"] == "index-out-of-bounds");
  CHECK(check_log("0 send 9000000000 1; 1 poll 9000000000 1").metrics["error"] == "far-offsets");
}

TEST_CASE("what Maelstrom's checker for kafka overlooks is strict-only") {
  const auto overlooked = [](const std::string& text, const Json& committed = nullptr) {
    History history = log_history(text);
    history.back().extra["committed"] = committed;
    return strict_only_kinds(check(find_checker("kafka"), history));
  };
  using Kinds = std::vector<std::string>;
  CHECK(overlooked("0 send 5 1; 1 poll 5 1; 2 send 3 2; 3 poll 3 2 5 1") == Kinds{"late-insert"});
  CHECK(overlooked("0 send 0 1; 1 poll -1 1 0 1") == Kinds{"negative-offset"});

  // The last operation is an assign, whose reply has the committed offsets.
  const std::string polled = sent + "1 poll" + whole_log;
  CHECK(overlooked(polled + "; 1 assign", {{"k", 2}}) == Kinds{});
  CHECK(overlooked(polled + "; 2 poll 0 1; 1 assign", {{"k", 0}}) == Kinds{});  // another client's
  const std::string twice = sent + "1 poll 0 1 1 2; 1 poll 2 3; 1 assign";
  CHECK(overlooked(twice, {{"k", 1}}) == Kinds{"forgotten-commit"});
  // 0 and -1 may stand for no commit, which is harmless unless there was one.
  for (const int none : {0, -1}) {
    CHECK(overlooked(sent + "1 assign", {{"k", none}}) == Kinds{});
    CHECK(overlooked(polled + "; 1 assign", {{"k", none}}) == Kinds{"forgotten-commit"});
  }
  CHECK(overlooked(polled + "; 3 assign", {{"k", 3}}) == Kinds{"never-committed"});
  CHECK(overlooked(polled + "; 3 assign", Json::object()) == Kinds{});
  CHECK(overlooked(polled + "; 1 assign", Json::object()) == Kinds{"forgotten-commit"});
}

TEST_CASE("the worst lag is the longest time for which a poll missed a known message") {
  const Json lag =
      check_log("0 send 0 1; 0 send 1 2; 1 poll 0 1; 1 poll 1 2").metrics["worst-realtime-lag"];
  CHECK(lag == Json{{"lag", 0.001}});
}

TEST_CASE("a kafka operation with a malformed value is refused") {
  for (const char* value : {"7", "[7]", R"([["pull"]])", R"([["send","k"]])", R"([["poll",7]])",
                            R"([["poll",{"k":7}]])", R"([["poll",{"k":[["0",1]]}]])"}) {
    CAPTURE(value);
    CHECK_THROWS_AS(check(find_checker("kafka"),
                          Script().invoke(0, "poll").ok(0, Json::parse(value)).history()),
                    OpError);
  }
}
