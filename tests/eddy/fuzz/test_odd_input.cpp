// What nodes and users may say, however odd, is judged or refused. CMake defines EDDY_CORPUS as the
// directory of the labelled histories.

#include <fstream>
#include <stdexcept>

#include "tests/catch.hpp"
#include "tests/eddy/check/tests/test_labelled_case.hpp"
#include "tests/eddy/cli/options.hpp"
#include "tests/eddy/run/options.hpp"
#include "tests/eddy/workloads/workload.hpp"
#include "tests/fuzz/change_value.hpp"

using namespace eddy;
using glomers::Random;

TEST_CASE("a history with odd values is judged, or refused with the op that makes no sense") {
  const std::string workload = GENERATE(from_range(workload_names()));
  std::vector<Json> cases;
  std::ifstream in(EDDY_CORPUS "/" + workload + ".jsonl");
  for (std::string line; std::getline(in, line);)
    if (Json labelled = Json::parse(line); line.size() < 4'000 && !labelled["history"].empty())
      cases.push_back(std::move(labelled));
  REQUIRE(cases.size() > 10);

  constexpr int count = 200;
  Random random(1);
  int judged = 0;
  for (int i = 0; i < count; ++i) {
    Json odd = cases[random.below(cases.size())];
    Json& history = odd["history"];
    const auto any_op_value = [&]() -> Json& {
      return history[random.below(history.size())]["value"];
    };
    for (std::uint64_t left = 1 + random.below(4); left > 0; --left)
      glomers::change_value(any_op_value(), any_op_value(), random);
    INFO(odd.dump());
    try {
      const LabelledCase read = read_case(odd, workload, {});
      const CheckResult result = check(find_checker(workload), read.history, read.options);
      REQUIRE(result.count("checker-failed") == 0);
      ++judged;
    } catch (const HistoryError&) {
    }
  }
  CHECK(judged > count / 10);
}

TEST_CASE("any options are refused, or describe a test that can be repeated") {
  const std::vector<std::string> words = {
      "",        "0",       "1",     "-1",         "3",     "2n",
      "999999n", "0.5",     "nan",   "inf",        "1e9",   "1e300",
      "total",   "none",    "0-4,9", "a,b",        "a,,b",  "18446744073709551615",
      "x y",     "n0",      "it's",  "\xff",       "a=b c", "kill,loss",
      "ideal",   "uniform", "line",  "PL-2,causal"};
  Strings names = {"availability", "crash-tolerance", "operations"};  // these have no default
  const Json defaults = to_json(resolve({}));
  for (const auto& [name, value] : defaults.items()) names.push_back(name);
  Random random(1);
  int accepted = 0;
  for (int i = 0; i < 2'000; ++i) {
    TestOptions test;
    test.workload = "broadcast";
    test.bin = "/bin/sh";
    Strings given;
    for (std::uint64_t left = 1 + random.below(2); left > 0; --left) {
      given.push_back("--" + names[random.below(names.size())] + '=');
      given.back() += words[random.below(words.size())];
    }
    try {
      parse_test_options(given, test);
      validate(resolve(test));
    } catch (const std::invalid_argument&) {
      continue;
    }
    ++accepted;
    INFO(join(given, " "));
    REQUIRE_NOTHROW(dump_json(to_json(resolve(test))));
    TestOptions again;
    parse_test_options(changed_options(test), again);
    REQUIRE(to_json(resolve(again)) == to_json(resolve(test)));
  }
  CHECK(accepted > 100);
}
