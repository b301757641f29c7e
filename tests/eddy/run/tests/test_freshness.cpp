// How soon writes must become visible on this project's nodes.

#include "tests/eddy/run/tests/test_freshness.hpp"

#include "tests/catch.hpp"
#include "tests/eddy/check/tests/test_findings.hpp"
#include "tests/eddy/check/tests/test_script.hpp"
#include "tests/eddy/check/text.hpp"

using namespace eddy;

namespace {

using Links = std::vector<std::pair<const char*, const char*>>;

const Links n0_is_cut_off = {{"n0", "n1"}, {"n1", "n0"}, {"n0", "n2"}, {"n2", "n0"}};
const Links one_way_ring = {{"n0", "n2"}, {"n1", "n0"}, {"n2", "n1"}};

/// Judges a test of three nodes. Process p talks to node p modulo 3.
CheckResult check_propagation(const std::string& workload, const Script& script,
                              Time latency = 0ms) {
  History history = script.history();
  for (Op& op : history) {
    if (op.process == nemesis_process) continue;
    op.client = "c" + std::to_string(op.process);
    op.node = "n" + std::to_string(op.process % 3);
  }
  return eddy::check_propagation(workload, history,
                                 {.nodes = {"n0", "n1", "n2"}, .latency = latency});
}

int stale_reads(const std::string& workload, const Script& script, Time latency = 0ms) {
  return static_cast<int>(check_propagation(workload, script, latency).count("stale-read"));
}

Script cut(const Links& links) {
  return Script().at_ms(1).fault("start-partition", {{"cut", links}});
}

/// Process 0 does something that is acknowledged after one second.
Script after(Script script, const std::string& f, const Json& value) {
  return script.at_ms(999).invoke(0, f, value).ok(0);
}

Script read_at(Script script, int time_ms, const Json& value, int process = 1) {
  return script.at_ms(time_ms).read(process, value);
}

}  // namespace

TEST_CASE("a broadcast value must be everywhere after 2 s, and after 5 s in a partition") {
  const auto stale = [](const Script& before, int time_ms, const Json& read, int process = 1) {
    return stale_reads("broadcast", read_at(after(before, "broadcast", 7), time_ms, read, process));
  };
  const Json none = Json::array();
  CHECK(stale({}, 2900, none) == 0);
  CHECK(stale({}, 3000, none) == 1);
  CHECK(stale({}, 3000, {7}) == 0);
  CHECK(stale(cut(n0_is_cut_off), 30'000, none) == 0);
  CHECK(stale(cut(n0_is_cut_off), 30'000, none, 15) == 1);  // from n0 itself
  const Links detour = {{"n0", "n1"}, {"n1", "n0"}};
  CHECK(stale(cut(detour), 5900, none, 2) == 0);
  CHECK(stale(cut(detour), 6000, none, 2) == 1);
  CHECK(stale(cut(detour), 9900, none) == 0);  // n2 must relay it
  CHECK(stale(cut(detour), 10'000, none) == 1);
}

TEST_CASE("the time counts from the last change of the links") {
  const Script healed =
      after(cut(n0_is_cut_off), "broadcast", 7).at_ms(20'000).fault("stop-partition");
  CHECK(stale_reads("broadcast", read_at(healed, 21'900, Json::array())) == 0);
  CHECK(stale_reads("broadcast", read_at(healed, 22'000, Json::array())) == 1);
}

TEST_CASE("twenty latencies are added to the time") {
  const Script script = after({}, "broadcast", 7);
  CHECK(stale_reads("broadcast", read_at(script, 4900, Json::array()), 100ms) == 0);
  CHECK(stale_reads("broadcast", read_at(script, 5000, Json::array()), 100ms) == 1);
}

TEST_CASE("a stale read is explained") {
  const Script script = read_at(after({}, "broadcast", 7), 3000, Json::array());
  CHECK(first_finding(check_propagation("broadcast", script))
            .starts_with(
                "stale-read: c1 of n1 did not read value 7, which n0 had acknowledged at 1.000 s"));
}

TEST_CASE("a counter must include adds after 5 s") {
  const auto stale = [](const Script& before, int time_ms, int read) {
    return stale_reads("g-counter", read_at(after(before, "add", 3), time_ms, read));
  };
  CHECK(stale({}, 5900, 2) == 0);
  CHECK(stale({}, 6000, 2) == 1);
  CHECK(stale({}, 6000, 3) == 0);
  CHECK(stale(cut(one_way_ring), 6000, 2) == 0);
}

TEST_CASE("a register must have a value 5 s after its first write") {
  const auto stale = [](int time_ms, const Json& read) {
    Script script = after({}, "txn", Json::parse(R"([["w",7,1]])"));
    script.at_ms(time_ms).invoke(1, "txn", Json::parse(R"([["r",7,null]])"));
    return stale_reads("txn-rw-register", script.ok(1, Json::array({Json::array({"r", 7, read})})));
  };
  CHECK(stale(5900, nullptr) == 0);
  CHECK(stale(6000, nullptr) == 1);
  CHECK(stale(6000, 1) == 0);
}

TEST_CASE("a poll must return something of a key after 3 s, also over one-way links") {
  const auto stale = [](const Links& links, int time_ms, const char* polled) {
    Script script = cut(links);
    script.invoke(1, "assign", {"k"}).ok(1);
    script.at_ms(999).invoke(0, "send", Json::parse(R"([["send","k",7]])"));
    script.ok(0, Json::parse(R"([["send","k",[1,7]]])"));
    script.at_ms(time_ms).invoke(1, "poll", Json::parse(R"([["poll"]])"));
    return stale_reads("kafka", script.ok(1, Json::parse(polled)));
  };
  const char* nothing = R"([["poll",{"k":[]}]])";
  CHECK(stale({}, 3900, nothing) == 0);
  CHECK(stale({}, 4000, nothing) == 1);
  CHECK(stale({}, 4000, R"([["poll",{"k":[[1,7]]}]])") == 0);
  CHECK(stale(one_way_ring, 4500, nothing) == 0);
  CHECK(stale({{"n0", "n1"}}, 4500, nothing) == 1);  // by way of n2
  CHECK(stale(n0_is_cut_off, 4500, nothing) == 0);
}
