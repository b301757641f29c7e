// A correct node never fails. Every check that eddy adds to Maelstrom's must pass this table.

#include "tests/catch.hpp"
#include "tests/eddy/cli/tests/test_command_line_runner.hpp"

namespace eddy {
namespace {

/// Runs the most awkward node of each challenge through each kind of search.
void check_correct_nodes(int seeds, int deviations) {
  const Strings commands = {
      fmt::format(
          "test --strict --seed 1 --seeds {} --jobs 1 --no-shrink --node-count 3 --concurrency 4n "
          "--rate 20 --time-limit 12 --nemesis partition --nemesis-interval 3",
          seeds),
      fmt::format("fuzz --seed 1 --seeds {} --jobs 1 --no-shrink", 2 * seeds),
      fmt::format("explore --strict --deviations {}", deviations)};
  CommandLine eddy;
  for (const char* workload :
       {"echo", "unique-ids", "broadcast", "g-counter", "kafka", "txn-rw-register"})
    for (const std::string& command : commands) {
      const std::string arguments = fmt::format(
          "{0} --lockstep -w {1} --consistency-models read-committed --bin "
          "build/tests/eddy/awkward_node -- {1}",
          command, workload);
      const int status = eddy.run(arguments);
      INFO(arguments << '\n' << eddy.output());
      CHECK(status == 0);
    }
}

TEST_CASE("the most awkward correct nodes pass every command") {
  check_correct_nodes(/*seeds=*/2, /*deviations=*/1);
}

TEST_CASE("many empty polls in a row do not end a log") {
  CommandLine eddy;
  const int status = eddy.run(
      "test --strict --lockstep --seed 1 --no-shrink -w kafka --node-count 1 --concurrency 4 "
      "--rate 40 --time-limit 30 --bin build/tests/eddy/awkward_node -- reluctant-kafka");
  INFO(eddy.output());
  CHECK(status == 0);
}

TEST_CASE("the most awkward correct nodes pass longer searches", "[.slow]") {
  check_correct_nodes(/*seeds=*/20, /*deviations=*/2);
}

}  // namespace
}  // namespace eddy
