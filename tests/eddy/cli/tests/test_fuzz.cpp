// eddy fuzz as a program.

#include "tests/catch.hpp"
#include "tests/eddy/check/text.hpp"
#include "tests/eddy/cli/tests/test_command_line_runner.hpp"
#include "tests/eddy/cluster/tests/test_tracing.hpp"

using namespace eddy;

TEST_CASE("fuzz passes correct nodes, and says what it has covered") {
  CommandLine eddy;
  for (const std::string workload : {"unique-ids", "broadcast", "g-counter", "txn-rw-register"}) {
    const int status = eddy.run("fuzz --lockstep --seed 1 --seeds 8 --jobs 1 -w " + workload);
    INFO(eddy.output());
    CHECK(status == 0);
    CHECK(contains(eddy.output(), "8 passed, 0 inconclusive, 0 failed"));
    CHECK(contains(eddy.output(), "services, kill, skew"));
  }
  CHECK(contains(eddy.output(), "checked     read-committed"));
}

TEST_CASE("fuzz shrinks a failure, names its faults, and prints a command that repeats it") {
  CommandLine eddy;
  const std::string fuzz =
      "fuzz --lockstep -w broadcast --seed 1 --jobs 1 --bin build/broadcast/naive_broadcast "
      "--nemesis duplicate,one-way";
  REQUIRE(eddy.run(fuzz) == 1);
  const std::string output = eddy.output();
  INFO(output);
  CHECK(contains(output, "smallest    lost"));
  CHECK(contains(output, "faults      required: one-way\n"));
  CHECK(eddy.run(eddy.again() + " --no-shrink") == 1);
  CHECK(contains(eddy.output(), "lost"));
  CHECK(eddy.run(fuzz + " --no-shrink") == 1);
  CHECK_FALSE(contains(eddy.output(), "smallest"));
}

TEST_CASE("fuzz uses only the listed faults, and passes arguments on to the node") {
  CommandLine eddy;
  const std::string fuzz =
      "fuzz --lockstep --seed 1 --seeds 5 --no-shrink --node-count 1 --bin broken_node";
  CHECK(eddy.run(fuzz) == 254);
  CHECK(contains(eddy.output(), "--workload is missing"));
  CHECK(eddy.run(fuzz + " -w lin-kv") == 0);
  CHECK(eddy.run(fuzz + " -w lin-kv -- --bug blind-cas") == 1);
  CHECK(eddy.run(fuzz + " -w unique-ids --nemesis default,kill") == 1);
  CHECK(contains(eddy.output(), "duplicated"));
  CHECK(eddy.run(fuzz + " -w echo --nemesis kill") == 0);
  CHECK(contains(eddy.output(), " kill\nnot covered partition"));
  CHECK(eddy.run(fuzz + " -w echo -- --bug exit") == 1);
  CHECK(eddy.run(fuzz + " -w echo --nemesis meteor") == 254);
}

TEST_CASE("a targeted test only notes a late reply") {
  CommandLine eddy;
  const std::string test =
      "test -w echo --lockstep --seed 1 --strict --targeted --no-shrink --bin broken_node";
  CHECK(eddy.run(test + " --nemesis pause -- --bug late-reply") == 0);
  CHECK(eddy.run(test + " --nemesis slow -- --bug late-reply") == 0);
  CHECK(contains(eddy.output(), "served a client that had left"));
}

TEST_CASE("fuzz does not count faults without effect as covered") {
  CommandLine eddy;
  CHECK(eddy.run("fuzz --lockstep -w echo --seed 1 --seeds 8 --nemesis partition,services,skew") ==
        0);
  CHECK(contains(eddy.output(), " skew\nnot covered partition"));
  CHECK(contains(eddy.output(), "slow, services, pause"));
}

TEST_CASE("with crashes, fuzz checks durability unless it is told otherwise, and says so") {
  CommandLine eddy;
  const std::string fuzz =
      "fuzz --lockstep -w txn-rw-register --bin careless_node --node-count 1 --nemesis kill --seed "
      "1 --seeds 20 --jobs 1 --no-shrink ";
  CHECK(eddy.run(fuzz) == 1);
  INFO(eddy.output());
  CHECK(contains(eddy.output(), "why         lost"));
  CHECK(contains(eddy.output(), "read-committed, strict mode; crash tolerance: durable"));
  CHECK(contains(eddy.output(), "--crash-tolerance survivors or none"));
  CHECK(eddy.run(eddy.again() + " --no-shrink") == 1);
  CHECK(eddy.run(fuzz + "--crash-tolerance none") == 0);
  CHECK(contains(eddy.output(), "crash tolerance: none"));
}

TEST_CASE("fuzz varies the time from init to topology") {
  CommandLine eddy;
  const std::string node =
      " --lockstep -w broadcast --node-count 1 --seed 1 --bin careless_node early-timer";
  CHECK(eddy.run("test" + node) == 0);
  CHECK(eddy.run("fuzz --seeds 30" + node) == 1);
  CHECK(contains(eddy.again(), "--setup-delay "));
  CHECK(eddy.run(eddy.again()) == 255);
}

TEST_CASE("fuzz stops after --time, and --jobs is for many seeds") {
  CommandLine eddy;
  CHECK(eddy.run("fuzz --lockstep -w echo --seed 1 --time 0.05") == 0);
  CHECK(eddy.run("test -w echo --lockstep --time-limit 1 --seeds 2 --jobs 1") == 0);
}

TEST_CASE("a strict test does not pass nodes that stop replying, or ids that a crash repeats") {
  const std::string node = "testdata/compatibility/gives_no_answer.py";
  NEEDS_TRACING();
  CommandLine eddy;
  const std::string test =
      "test --simulate --strict --no-shrink --seed 1 --node-count 2 "
      "--concurrency 20 --time-limit 4 --bin " +
      node;
  CHECK(eddy.run(test + " -w broadcast -- only-n0") == 1);
  CHECK(contains(eddy.output(), "no-final-read"));
  // Kafka's final `assign` succeeds without a message to the node.
  CHECK(eddy.run(test + " -w kafka -- only-n0") == 1);
  CHECK(contains(eddy.output(), "no-final-read"));
  // A history does not name the nodes, so here all of them are silent.
  eddy.run("test --simulate -w broadcast --nodes n1 --time-limit 1 --no-shrink --bin " + node +
           " -- only-n0");
  CHECK(eddy.run("check --strict -w broadcast store/latest") == 1);
  CHECK(contains(eddy.output(), "no-final-read"));

  const std::string kills = " -w unique-ids --rate 20 --nemesis kill --nemesis-interval 1 ";
  CHECK(eddy.run(test + kills + "-- wedge") == 1);
  CHECK(contains(eddy.output(), "no-final-read"));
  CHECK(eddy.run(test + kills + "--crash-tolerance survivors -- reset") == 1);
  CHECK(contains(eddy.output(), "was generated"));
}

TEST_CASE("faults that could not take effect do not make a search pass") {
  CommandLine eddy;
  CHECK(eddy.run("fuzz --lockstep -w echo --seeds 1 --node-count 1") == 0);
  CHECK(eddy.run("fuzz --lockstep -w echo --seeds 1 --node-count 1 --nemesis partition") == 2);
  CHECK(eddy.run("explore --lockstep -w echo --script 'n0 echo 1; wait 5000; n0 echo 2'") == 254);
  CHECK(contains(eddy.output(), "longer --window"));
  CHECK(eddy.run("explore --lockstep -w echo --long-fault 1.5") ==
        254);  // `again` prints whole milliseconds
}

TEST_CASE("a value in a script for a custom workload must be an object") {
  CommandLine eddy;
  eddy.write("adds.sh", "#!/bin/sh\necho '{\"type\": \"add\"}'\n");
  CHECK(eddy.run("explore --lockstep -w ./adds.sh --bin build/echo/echo --script 'n0 add 1'") ==
        254);
  CHECK(contains(eddy.output(), "is not a JSON object"));
}
