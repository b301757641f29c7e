#include "tests/catch.hpp"
#include "tests/eddy/check/checker.hpp"
#include "tests/eddy/check/findings.hpp"

using namespace eddy;

TEST_CASE("values are the same if value and type are equal") {
  const Json large = parse_json("18446744073709551616");
  Interner numbers;
  const std::vector<Json> different = {5,
                                       5.0,
                                       "5",
                                       0,
                                       0.0,
                                       Json::array({1}),
                                       Json::array({1.0}),
                                       large,
                                       parse_json("18446744073709551617")};
  for (std::size_t i = 0; i < different.size(); ++i) {
    CHECK(numbers.intern(different[i]) == i);
    for (std::size_t j = 0; j < different.size(); ++j)
      CHECK(same_value(different[i], different[j]) == (i == j));
  }
  CHECK(numbers.intern("5") == 2);
  CHECK(numbers.intern(-0.0) == 4);
  CHECK(numbers.intern("6") == different.size());
  CHECK(same_value({{"a", {-0.0, 1}}}, {{"a", {0.0, 1}}}));
}

TEST_CASE("values are ordered as in Clojure") {
  const auto less = [](const char* a, const char* b) {
    return compare_values(parse_json(a), parse_json(b)) < 0 &&
           compare_values(parse_json(b), parse_json(a)) > 0;
  };
  CHECK(less("1.5", "2"));
  CHECK(less("9223372036854775807", "18446744073709551616"));
  CHECK(less("-18446744073709551616", "-9223372036854775808"));
  CHECK(less("false", "true"));
  CHECK(less("null", "-7"));
  CHECK(less("[9]", "[1,1]"));
  CHECK(less(R"([1,"a"])", "[2,2]"));
  CHECK(compare_values(1, 1.0) == 0);
}

TEST_CASE("values of different types have no order, and neither have objects") {
  CHECK_THROWS_AS(compare_values(1, "1"), UncheckableHistory);
  CHECK_THROWS_AS(compare_values(true, 1), UncheckableHistory);
  CHECK_THROWS_AS(compare_values(Json::object(), Json::object()), UncheckableHistory);
  CHECK_THROWS_AS(compare_values(Json::array({1, "a"}), Json::array({1, 2})), UncheckableHistory);
}

TEST_CASE("all findings are counted, and the first ones listed") {
  CheckResult result;
  for (int i = 0; i < 11; ++i) result.add("b", "sentence " + mention_value(i));
  Op op;
  op.index = 7;
  op.node = "n0";
  result.add_strict_only("a", "other than " + client_of(op));
  CHECK(result.verdict() == Verdict::invalid);
  CHECK(result.count("b") == 11);
  CHECK(result.kinds() == std::vector<std::string>{"b"});
  const Json findings = to_json(result)["findings"];
  REQUIRE(findings.size() == 9);
  CHECK(findings[0]["strict-only"] == true);
  CHECK(findings[0]["op-indices"] == Json::array({7}));
  CHECK(findings[0]["nodes"] == Json::array({"n0"}));
  CHECK(findings[1]["text"] == "sentence 0");
  CHECK(findings[1]["value"] == 0);
  CHECK(findings[1]["count"] == 11);
  CHECK(findings[8]["count"] == 1);
}

TEST_CASE("if Maelstrom's checker gives up, what was found before is strict-only") {
  CheckResult result;
  result.add("b", "b");
  result.set_unknown("a", "a");
  CHECK(result.verdict() == Verdict::unknown);
  CHECK(result.kinds() == std::vector<std::string>{"a"});
  CHECK(result.findings.at("b")[0].strict_only);
  CHECK(to_json(result)["error"] == "a");
}
