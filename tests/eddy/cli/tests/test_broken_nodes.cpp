// What a plain test finds, a strict test and fuzzing find too. Every change to the requests of
// strict tests must pass this table.

#include "tests/catch.hpp"
#include "tests/eddy/cli/tests/test_command_line_runner.hpp"

namespace eddy {
namespace {

TEST_CASE("a broken node fails a plain test, a strict test and fuzzing") {
  struct Broken {
    const char* workload;
    const char* bug;
    const char* finding;
  };
  const Broken nodes[] = {{"echo", "wrong-echo", "something else"},
                          {"unique-ids", "reused-id", "duplicated"},
                          {"broadcast", "dropped-value", "did not read value"},
                          {"g-set", "dropped-value", "did not read value"},
                          {"g-counter", "set-of-deltas", "final-read"},
                          {"pn-counter", "set-of-deltas", "final-read"},
                          {"kafka", "reused-offset", "inconsistent-offsets"},
                          {"kafka", "skipped-offset", "poll-skip"},
                          {"lin-kv", "stale-value", "not-linearizable"},
                          {"lin-kv", "cas-ignores-from", "not-linearizable"},
                          {"lin-kv", "cas-ignores-zero", "no order of the operations"},
                          {"lin-kv", "cas-creates", "not-linearizable"},
                          {"lin-kv", "cas-needs-key", "the key exists"},
                          {"lin-kv", "value-only-once", "not-linearizable"},
                          {"txn-rw-register", "dirty-read", "G1a"},
                          {"txn-list-append", "dirty-read", "G1a"}};
  const std::string test = "test --concurrency 2 --rate 20 --time-limit 10";
  CommandLine eddy;
  for (const auto& [workload, bug, finding] : nodes)
    for (const std::string& command : Strings{test, test + " --strict", "fuzz"}) {
      const std::string arguments = fmt::format(
          "{} -w {} --lockstep --node-count 1 --seed 1 --seeds 10 --jobs 1 --no-shrink --bin "
          "broken_node -- --bug {}",
          command, workload, bug);
      const int status = eddy.run(arguments);
      INFO(arguments << '\n' << eddy.output());
      CHECK(status == 1);
      CHECK(contains(eddy.output(), finding));
    }
}

}  // namespace
}  // namespace eddy
