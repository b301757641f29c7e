#include <stdexcept>

#include "tests/catch.hpp"
#include "tests/eddy/check/text.hpp"
#include "tests/eddy/cli/options.hpp"
#include "tests/eddy/run/options.hpp"

using namespace eddy;

namespace {

TestOptions simulation_options(const std::string& workload) {
  TestOptions options;
  options.workload = workload;
  options.simulate = true;
  return options;
}

/// Why the options are refused; empty if they are not.
std::string error_of(const TestOptions& options) {
  try {
    validate(resolve(options));
  } catch (const UsageError& invalid) {
    return invalid.what();
  }
  return "";
}

}  // namespace

TEST_CASE("invalid options are refused with the reason") {
  const auto error = [](const auto& change) {
    TestOptions options = simulation_options("echo");
    options.simulate = false;
    options.bin = EDDY_BROKEN_NODE;
    change(options);
    return error_of(options);
  };
  CHECK(error([](TestOptions&) {}) == "");
  CHECK(contains(error([](TestOptions& o) { o.workload = "ecko"; }), "no workload 'ecko'"));
  CHECK(contains(error([](TestOptions& o) { o.bin = ""; }), "--bin"));
  CHECK(contains(error([](TestOptions& o) { o.bin = "/nowhere"; }), "/nowhere"));
  CHECK(contains(error([](TestOptions& o) { o.bin = "/etc/passwd"; }), "chmod +x /etc/passwd"));
  CHECK(contains(error([](TestOptions& o) { o.faults = {FaultKind::skew}; }), "--simulate"));
  CHECK(contains(error([](TestOptions& o) { o.concurrency = "2x"; }), "--concurrency"));
  CHECK(contains(error([](TestOptions& o) {
                   o.node_count = 1;
                   o.node_names = {"a/b"};  // its log would be in a directory that does not exist
                 }),
                 "slash"));
}

TEST_CASE("the numbers of operations are written as ranges") {
  TestOptions options;
  for (const std::string text : {"7", "none", "0-2,9,17-18"}) {
    parse_test_options({"--operations", text}, options);
    CHECK(changed_options(options) == Strings{"--operations", text});
  }
  CHECK(options.selected_operations == OperationNumbers{0, 1, 2, 9, 17, 18});
  for (const char* text : {"", "1,", "-", "1-", "a", "1.5", "2-1", "3,3", "1 2", "999999999999"})
    CHECK_THROWS_AS(parse_test_options({"--operations", text}, options), UsageError);
}

TEST_CASE("the values of a repeated list are concatenated") {
  TestOptions options;
  parse_test_options({"--nemesis=kill", "--nemesis=loss, pause,kill"}, options);
  CHECK(options.faults == FaultKinds{FaultKind::kill, FaultKind::loss, FaultKind::pause});
}

TEST_CASE("numbers are decimal") {
  TestOptions options;
  parse_test_options({"--node-count", "010"}, options);
  CHECK(options.node_count == 10);
  for (const char* word : {"--rate=nan", "--node-count=true", "--seed=-1", "--seed=0x10"})
    CHECK_THROWS_AS(parse_test_options({word}, options), UsageError);
}

TEST_CASE("a flag is true or false") {
  TestOptions options;
  parse_test_options({"--strict", "--simulate=false"}, options);
  CHECK((options.strict && !options.simulate));
  CHECK_THROWS_AS(parse_test_options({"--strict=maybe"}, options), UsageError);
}

TEST_CASE("the words of a flag name the values of its enum") {
  TestOptions options;
  parse_test_options(
      {"--latency-dist=uniform", "--delivery=ideal", "--crash-tolerance=survivors", "--latency=1"},
      options);
  CHECK(options.latency_distribution == Latency::Distribution::uniform);
  CHECK(options.delivery == Network::Delivery::ideal);
  CHECK(options.crash_tolerance == CrashTolerance::survivors);
  CHECK(contains(command_line(options),
                 "--latency-dist uniform --delivery ideal --crash-tolerance survivors"));
}

TEST_CASE("concurrency is a number of clients, or of clients per node") {
  TestOptions options;
  options.node_count = 3;
  options.concurrency = "4";
  CHECK(resolve(options).worker_count == 4);
  options.concurrency = "2n";
  CHECK(resolve(options).worker_count == 6);
  options.concurrency = "999999n";
  CHECK_THROWS_AS(resolve(options), UsageError);
}

TEST_CASE("the command that repeats a test leaves out defaults") {
  TestOptions options = simulation_options("echo");
  options.seed = 9;
  options.node_count = 3;
  options.rate = 0.5;
  options.faults = {FaultKind::partition, FaultKind::kill};
  options.node_arguments = {"--flag", "it's"};
  const std::string command = command_line(options);
  CHECK(command.substr(command.find(" test ")) ==
        " test -w echo --seed 9 --simulate --node-count 3 --rate 0.5 --nemesis partition,kill "
        "-- --flag 'it'\\''s'");
}

TEST_CASE("the command line names every node if the test names some") {
  TestOptions options;
  options.node_names = {"a"};
  options.node_count = 2;
  CHECK(contains(command_line(options), "--nodes a,n1"));
}
