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
  const std::pair<const char*, const char*> nodes[] = {{"echo", "echo"},
                                                       {"unique-ids", "unique-ids"},
                                                       {"broadcast", "broadcast"},
                                                       {"g-counter", "g-counter"},
                                                       {"kafka", "kafka"},
                                                       {"kafka", "seq-kv"},
                                                       {"txn-rw-register", "txn-rw-register"},
                                                       {"txn-rw-register", "seq-kv"}};
  for (const auto& [workload, node] : nodes)
    for (const std::string& command : commands) {
      const std::string arguments = fmt::format(
          "{} --lockstep -w {} --consistency-models read-committed --bin "
          "build/tests/eddy/awkward_node -- {}",
          command, workload, node);
      const int status = eddy.run(arguments);
      INFO(arguments << '\n' << eddy.output());
      CHECK(status == 0);
    }
}

TEST_CASE("the most awkward correct nodes pass every command") {
  check_correct_nodes(/*seeds=*/2, /*deviations=*/1);
}

TEST_CASE("stale reads of seq-kv are not a disagreement") {
  CommandLine eddy;
  const int status = eddy.run(
      "test --strict --lockstep --seed 1 --seeds 30 --jobs 1 --no-shrink -w txn-rw-register "
      "--consistency-models read-committed --node-count 3 --key-count 1 --time-limit 3 --bin "
      "build/tests/eddy/awkward_node -- seq-kv");
  INFO(eddy.output());
  CHECK(status == 0);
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
