// Tracing and lockstep give a node the same world.

#include "tests/catch.hpp"
#include "tests/eddy/cli/tests/test_command_line_runner.hpp"
#include "tests/eddy/cluster/tests/test_tracing.hpp"

using namespace eddy;

namespace {

/// Runs the command on one careless node, in lockstep and traced.
void check_both_ways(const std::string& command, int status, const std::string& text = "",
                     const CommandLine::Prepare& prepare = nullptr) {
  for (const std::string mode : {"--lockstep", "--simulate"}) {
    if (mode == "--simulate") NEEDS_TRACING();
    CommandLine eddy;
    const int actual = eddy.run(
        command + " --bin careless_node --node-count 1 --seed 1 --no-shrink " + mode, prepare);
    INFO(command << ' ' << mode << '\n' << eddy.output());
    CHECK(actual == status);
    CHECK(contains(eddy.output(), text));
  }
}

}  // namespace

TEST_CASE("a node's $TMPDIR survives its restarts, but no other test sees it") {
  check_both_ways("fuzz -w g-set --nemesis kill --seeds 4 journal", 0);
}

TEST_CASE("a power failure takes unsynced writes and no others") {
  const std::string fuzz = "fuzz -w g-set --nemesis power-failure --seeds 5 ";
  if (!can_trace()) return check_both_ways(fuzz, 254, "has to trace the nodes' writes");
  check_both_ways(fuzz + "journal", 0);
  check_both_ways(fuzz + "unsynced-journal", 1, "lost");
}

TEST_CASE("a node gets the variables of --env, and not those of the shell") {
  for (const std::string command : {"test -w echo --time-limit 1", "fuzz -w echo --seeds 2"}) {
    check_both_ways(command, 0, "", [] { setenv("CARELESS_FAILS", "yes", 1); });
    check_both_ways(command + " --env 'CARELESS_FAILS=a, b'", 1, " --env 'CARELESS_FAILS=a, b'");
  }
  CHECK(CommandLine().run(
            "test -w echo --time-limit 0.1 --bin careless_node --env CARELESS_FAILS=") == 1);
}

TEST_CASE("a node's clock starts again after a restart") {
  check_both_ways("fuzz -w unique-ids --nemesis kill --seeds 20", 1, "duplicated");
}

TEST_CASE("the date is later than an epoch that a program's author may have chosen") {
  check_both_ways("test -w echo --time-limit 1 recent-epoch", 0);
}

TEST_CASE("a request that arrives during a short pause does not look old to an idle node") {
  check_both_ways(
      "test -w echo --nemesis pause --nemesis-interval 0.3 --rate 0.2 --availability total", 0);
}

TEST_CASE("the seed decides the system's random numbers for a traced node of the library") {
  NEEDS_TRACING();
  CommandLine eddy;
  const auto logged_numbers = [&] {
    CHECK(eddy.run("test -w echo --simulate --seed 1 --node-count 1 --bin careless_node random") ==
          0);
    return eddy.text_of("store/latest/node-logs/n0.log");
  };
  const std::string first = logged_numbers();
  CHECK_FALSE(first.empty());
  CHECK(contains(eddy.output(), "std::random_device"));
  NEEDS_REPEATABLE_TRACING();
  CHECK(logged_numbers() == first);
}

TEST_CASE("a suite in virtual time traces a node of the library") {
  NEEDS_TRACING();
  CommandLine eddy;
  eddy.write("table", "part | -w echo --time-limit 1 --bin careless_node -- clock");
  CHECK(eddy.run("suite table --simulate") == 0);
}
