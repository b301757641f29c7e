// Every labelled history of tests/eddy/corpus must get the result that Maelstrom's checker gave it,
// and be recognized as one of its workload.

#include <algorithm>
#include <cmath>
#include <fstream>
#include <map>
#include <regex>
#include <set>

#include "tests/catch.hpp"
#include "tests/eddy/check/checker.hpp"
#include "tests/eddy/check/tests/test_labelled_case.hpp"

using namespace eddy;

namespace {

std::vector<LabelledCase> read_corpus(const std::string& workload) {
  std::ifstream in(std::string(EDDY_CORPUS) + "/" + workload + ".jsonl");
  REQUIRE(in);
  std::vector<LabelledCase> cases;
  for (std::string line; std::getline(in, line);) {
    cases.push_back(read_case(Json::parse(line), "", {}));
  }
  return cases;
}

std::size_t words_of(const std::string& text) {
  return static_cast<std::size_t>(std::count(text.begin(), text.end(), ' ')) + 1;
}

/// The text of a finding is a sentence for people: which client did what. Indices and times are
/// separate data.
void check_texts(const History& history, const Json& result) {
  static const std::regex details("\\bop \\d|\\bat \\d+\\.\\d+ s"), named("\\bprocess (\\d+)\\b");
  for (const Json& finding : result.value("findings", Json::array())) {
    const auto text = finding["text"].get<std::string>();
    INFO(finding.dump());
    CHECK_FALSE(std::regex_search(text, details));
    CHECK(words_of(text) <= 60);
    if (finding.contains("cycle")) {  // the page labels the nth operation Tn
      const std::size_t steps = finding["op-indices"].size();
      CHECK(steps > 0);
      CHECK_FALSE(contains(text, fmt::format("T{} (", steps + 1)));
    }
    std::set<std::int64_t> processes;
    const auto operations = finding["op-indices"].get<std::set<std::int64_t>>();
    for (const Op& op : history)
      if (operations.count(op.index) != 0) processes.insert(op.process);
    for (std::sregex_iterator at(text.begin(), text.end(), named), end; at != end; ++at)
      CHECK(processes.count(std::stoll((*at)[1])) == 1);
  }
}

/// Our result in the form that the labels have.
Json as_label(const LabelledCase& labelled, Json result) {
  const std::string& workload = labelled.workload;
  if (workload == "pn-counter" && result.contains("errors"))
    for (Json& read : result["errors"]) read = Json::array({read["index"], read["value"]});
  if (workload == "lin-kv" && result.contains("keys")) {
    Json keys = Json::array();
    for (const Json& expected : labelled.expected.value("keys", Json::array())) {
      if (!expected.is_object()) continue;
      Json found = {{"key", expected["key"]}, {"valid", true}};  // not in our result
      for (const Json& key : result["keys"])
        if (key["key"].dump() == expected["key"].dump()) found = key;
      Json& compared = keys.emplace_back(Json::object());
      for (const auto& [field, value] : expected.items())
        compared[field] = field == "exception" ? value : found.value(field, Json());
    }
    result["keys"] = keys;
  }
  if (workload == "kafka" && result.contains("worst-realtime-lag")) {
    const double lag = result["worst-realtime-lag"]["lag"].get<double>();
    const Json& expected = labelled.expected.value("worst-realtime-lag", Json());
    const bool same = expected.is_number() && std::abs(lag - expected.get<double>()) < 1e-9;
    result["worst-realtime-lag"] = same ? expected : Json(lag);
  }
  return result;
}

/// Anomalies whose names do not depend on the order in which a search finds cycles.
bool is_cycle(const Json& anomaly) {
  static const std::set<std::string> others = {"internal",
                                               "G1a",
                                               "G1b",
                                               "lost-update",
                                               "cyclic-versions",
                                               "dirty-update",
                                               "future-read",
                                               "incompatible-order",
                                               "duplicate-elements",
                                               "empty-transaction-graph"};
  return others.count(anomaly.get<std::string>()) == 0;
}

/// What the label of transactions says about one model.
void compare_model(const LabelledCase& labelled, const std::string& model, const Json& expected,
                   std::vector<std::string>& differences) {
  // The order of the appends is arbitrary there, and this model considers nothing else.
  const bool is_ambiguous = labelled.expected.value("order-ambiguous", false);
  if (is_ambiguous && model.ends_with("read-uncommitted")) return;
  CheckOptions options = labelled.options;
  options.consistency_models = {model};
  const Json found = to_json(check(find_checker(labelled.workload), labelled.history, options));
  for (const char* field : {"valid", "error"})
    if (expected.contains(field) && expected[field] != found.value(field, Json()))
      differences.push_back(model + ": " + field);
  if (expected.contains("timeout") || is_ambiguous) return;
  if (!expected.contains("anomaly-types") && expected["valid"] == "unknown") return;
  const auto split = [](const Json& result) {
    std::set<std::string> others;
    bool has_cycle = false;
    for (const Json& anomaly : result.value("anomaly-types", Json::array())) {
      if (is_cycle(anomaly))
        has_cycle = true;
      else
        others.insert(anomaly.get<std::string>());
    }
    return std::pair(others, has_cycle);
  };
  const auto [expected_others, expected_cycle] = split(expected);
  const auto [found_others, found_cycle] = split(found);
  if (expected_others != found_others) differences.push_back(model + ": anomaly-types");
  // The real checker omits cycles if other anomalies rule out the model already.
  if (expected_cycle && !found_cycle) differences.push_back(model + ": no cycle");
}

/// The fields of the label with which our result disagrees.
std::vector<std::string> label_differences(const LabelledCase& labelled, const Json& result) {
  std::set<std::string> ignored = {"model", "models", "exception", "uncaught", "order-ambiguous"};
  // The names of these errors are our own.
  if (labelled.workload == "g-set" || labelled.workload == "pn-counter") ignored.insert("error");
  if (labelled.expected.value("order-ambiguous", false))
    ignored.insert({"error-types", "bad-error-types", "counts"});
  const Json found = as_label(labelled, result);
  std::vector<std::string> differences;
  for (const auto& [field, expected] : labelled.expected.items())
    if (ignored.count(field) == 0 && expected.dump() != found.value(field, Json()).dump())
      differences.push_back(field);
  const Json models = labelled.expected.value("models", Json::object());
  for (const auto& [model, expected] : models.items())
    compare_model(labelled, model, expected, differences);
  return differences;
}

void check_case(const LabelledCase& labelled) {
  REQUIRE(labelled.expected.contains("valid"));
  const Json result =
      to_json(check(find_checker(labelled.workload), labelled.history, labelled.options));
  INFO(labelled.name);
  CHECK(label_differences(labelled, result) == std::vector<std::string>{});
  CHECK_NOTHROW(require_workload(find_checker(labelled.workload), labelled.history));
  check_texts(labelled.history, result);
  // Every verdict other than valid has an explanation.
  CHECK((result["valid"] == true || result.contains("findings")));
}

bool is_valid(const LabelledCase& labelled, const std::string& model) {
  CheckOptions options;
  options.consistency_models = {model};
  return check(find_checker(labelled.workload), labelled.history, options).verdict() ==
         Verdict::valid;
}

}  // namespace

TEST_CASE("every checker agrees with Maelstrom's") {
  const std::map<std::string, std::size_t> counts = {
      {"echo", 56},   {"unique-ids", 106},      {"broadcast", 259}, {"g-counter", 167},
      {"kafka", 385}, {"txn-rw-register", 706}, {"lin-kv", 290},    {"txn-list-append", 427},
      {"g-set", 156}, {"pn-counter", 158}};
  for (const auto& [workload, count] : counts) {
    const std::vector<LabelledCase> cases = read_corpus(workload);
    REQUIRE(cases.size() == count);
    for (const LabelledCase& labelled : cases) {
      REQUIRE(labelled.workload == workload);
      check_case(labelled);
    }
  }
}

TEST_CASE("the checkers agree with Maelstrom's where re-implementations differed") {
  const std::vector<LabelledCase> cases = read_corpus("differential");
  REQUIRE(cases.size() == 419);
  for (const LabelledCase& labelled : cases) check_case(labelled);
}

TEST_CASE("strong-session-read-committed lies between its neighbours") {
  // This model has no labels. It is stronger than read-committed and weaker than
  // strong-session-serializable, except for histories whose only dependencies come from sessions.
  for (const LabelledCase& labelled : read_corpus("txn-rw-register")) {
    if (!labelled.expected.contains("models")) continue;
    const Json types = labelled.expected["models"]["read-committed"].value("anomaly-types", Json());
    if (types == Json::array({"empty-transaction-graph"})) continue;
    INFO(labelled.name);
    const bool session = is_valid(labelled, "strong-session-read-committed");
    CHECK((!session || is_valid(labelled, "read-committed")));
    CHECK((session || !is_valid(labelled, "strong-session-serializable")));
  }
}
