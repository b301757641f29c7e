// What eddy's documents say must be true. CMake defines SOURCE as the project's directory.

#include <filesystem>

#include "tests/catch.hpp"
#include "tests/eddy/check/json.hpp"
#include "tests/eddy/check/text.hpp"
#include "tests/eddy/cli/tests/test_command_line_runner.hpp"
#include "tests/eddy/workloads/workload.hpp"

using namespace eddy;

namespace {

/// The blocks of code in this language.
std::vector<std::string> code_blocks(const std::string& document, const std::string& language) {
  const std::string opening = "\n```" + language + "\n";
  std::vector<std::string> blocks;
  for (std::size_t at = 0; (at = document.find(opening, at)) != std::string::npos;) {
    at += opening.size();
    blocks.push_back(document.substr(at, document.find("```", at) - at));
  }
  return blocks;
}

}  // namespace

TEST_CASE("Maelstrom's options work, do nothing and say so, or are refused") {
  CommandLine eddy;
  eddy.write("NAMES", "n7\nn8\n");
  const std::string test = "test --lockstep --seed 1 --time-limit 1 -w echo ";
  for (const std::string options : {"--bin broken_node",
                                    "--node-count 3",
                                    "--nodes 'a, b'",
                                    "-n a -n b",
                                    "--nodes-file NAMES",
                                    "--concurrency 2n",
                                    "--time-limit 1",
                                    "--rate 10",
                                    "--latency 10",
                                    "--latency-dist uniform",
                                    "--topology tree4",
                                    "--nemesis 'partition, kill'",
                                    "--nemesis-interval 5",
                                    "--availability 0.9",
                                    "--consistency-models 'PL-2, strict-serializable'",
                                    "--key-count 5",
                                    "--max-txn-length 2",
                                    "--max-writes-per-key 8",
                                    "--log-stderr",
                                    "--log-net-send",
                                    "--log-net-recv",
                                    "--test-count 2",
                                    "--help"}) {
    INFO(options);
    CHECK(eddy.run(test + options) == 0);
    CHECK_FALSE(contains(eddy.output(), "does nothing here"));
  }
  for (const std::string options :
       {"--leave-db-running", "--logging-json", "--username root", "--password root",
        "--strict-host-key-checking", "--no-ssh", "--ssh-private-key FILE"}) {
    INFO(options);
    CHECK(eddy.run(test + options) == 0);
    CHECK(contains(eddy.output(), "does nothing here"));
    eddy.run("test --help");
    CHECK(contains(eddy.output(), " " + options.substr(0, options.find(' '))));
  }
  for (const std::string unsupported :
       {"serve", "demo", "doc", "test -w txn-rw-register --consistency-models linearizable"}) {
    INFO(unsupported);
    CHECK(eddy.run(unsupported) == 254);
  }
}

TEST_CASE("the examples of history-format.md are valid histories") {
  CommandLine eddy;
  const std::string text = eddy.text_of(SOURCE "/tests/eddy/docs/history-format.md");
  for (const std::string& workload : workload_names()) {
    const std::size_t heading = text.find("\n## " + workload + "\n");
    REQUIRE(heading != std::string::npos);
    const std::string example = code_blocks(text.substr(heading), "json").at(0);
    INFO(example);
    eddy.write("history", example);
    REQUIRE(eddy.run("check --json -w " + workload + " history") == 0);
    CHECK_FALSE(Json::parse(eddy.output()).contains("explanations"));
  }
}

TEST_CASE("the code of custom-workloads.md is that of the example") {
  const CommandLine eddy;
  const std::string example = eddy.text_of(SOURCE "/tests/eddy/examples/python/bank.py");
  const auto blocks =
      code_blocks(eddy.text_of(SOURCE "/tests/eddy/docs/custom-workloads.md"), "python");
  CHECK(blocks.size() == 1);
  for (const std::string& block : blocks) CHECK(block == example);
}
