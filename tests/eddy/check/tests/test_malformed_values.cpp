// Replies of which only the form is wrong are explained.

#include "tests/catch.hpp"
#include "tests/eddy/check/checker.hpp"
#include "tests/eddy/check/tests/test_findings.hpp"
#include "tests/eddy/check/tests/test_script.hpp"
#include "tests/eddy/check/text.hpp"

using namespace eddy;

namespace {

struct Exchange {
  const char* f;
  const char* request;  ///< as JSON
  const char* reply;
};

/// Each operation is that of another process.
CheckResult check_exchanges(const std::string& workload, const std::vector<Exchange>& exchanges) {
  Script script;
  std::int64_t process = 0;
  for (const auto& [f, request, reply] : exchanges) {
    script.invoke(process, f, Json::parse(request)).ok(process, Json::parse(reply));
    ++process;
  }
  return check(find_checker(workload), script.history(), {{"read-uncommitted"}});
}

CheckResult check_poll(const char* messages) {
  return check_exchanges("kafka", {{"send", R"([["send","9",1]])", R"([["send","9",[0,1]]])"},
                                   {"poll", R"([["poll"]])", messages}});
}

}  // namespace

TEST_CASE("a number that comes back as text is explained") {
  const CheckResult values =
      check_exchanges("broadcast", {{"broadcast", "7", "7"}, {"read", "null", R"(["7"])"}});
  CHECK(values.findings.at("never-broadcast")[0].sentence.text ==
        "process 1 read \"7\", which nobody had broadcast.");
  CHECK(contains(first_finding(check_poll(R"([["poll",{"9":[[0,"1"]]}]])")),
                 "nobody is known to have sent message \"1\""));
  const CheckResult lists =
      check_exchanges("txn-list-append", {{"txn", R"([["append",9,1]])", R"([["append",9,1]])"},
                                          {"txn", R"([["r",9,null]])", R"([["r",9,["1"]]])"}});
  CHECK(contains(first_finding(lists),
                 "the history has \"1\" for key 9, but no completed transaction"));
}

TEST_CASE("an offset that comes after its message is explained") {
  CHECK(first_finding(check_poll(R"([["poll",{"9":[[1,0]]}]])")) ==
        "no-writer-of-value: process 1 polled [1,0] from key 9, but nobody is known to have sent "
        "message 0. Polls return lists of [offset, message].");
}
