#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <functional>
#include <future>
#include <sstream>
#include <string>
#include <thread>
#include <vector>

#include "tests/catch.hpp"
#include "tests/eddy/check/text.hpp"
#include "tests/eddy/cluster/os.hpp"
#include "tests/eddy/cluster/tests/test_process_lives.hpp"
#include "tests/eddy/cluster/traced/traced_loop.hpp"

// CMake defines EDDY as the path of the program, and COMPATIBILITY_PROGRAMS as that of this
// directory.

namespace eddy {
namespace {

namespace fs = std::filesystem;

/// A program in another language, with the exit status that the real Maelstrom gives it, and what
/// eddy has to print.
struct Stranger {
  std::string program;
  std::string test;
  int status;
  std::vector<std::string> says = {};
};

constexpr int valid = 0;
constexpr int invalid = 1;
constexpr int unknown = 2;
constexpr int refused = 254;
constexpr int failed = 255;

const std::string short_test = " --time-limit 2 --rate 20 ";
const std::string echo_test = "-w echo --node-count 2" + short_test;
const std::string slip_test = "-w echo --node-count 1" + short_test + "-- ";
const std::string counter_test = "-w g-counter --node-count 3 --time-limit 3 --rate 20";
/// Long enough that a client whose node died gets its reply after the 5 s that it waits, and each
/// life long enough for an interpreter that starts on a busy machine.
const std::string deadly_test =
    "-w echo --node-count 2 --time-limit 8 --rate 40 --concurrency 100 --nemesis-interval 2 ";
const std::string register_txn_test =
    "-w txn-rw-register --node-count 1 --consistency-models read-uncommitted" + short_test;
const std::string kafka_slip_test = "-w kafka --node-count 1 --concurrency 2n" + short_test + "-- ";
const std::string register_test =
    "-w lin-kv --node-count 2 --concurrency 4n --rate 40 --time-limit 4 ";

const std::vector<Stranger>& strangers() {
  static const std::vector<Stranger> all = {
      // The longest first: their clients wait 10 s before the final reads.
      {"sends_whole_set.py", "-w g-set --node-count 3" + short_test, valid},
      {"merges_counters.py", "-w pn-counter --node-count 3" + short_test, valid},
      {"null_fields.py", "-w broadcast --node-count 3" + short_test, valid},
      {"needs_topology.py", "-w broadcast --node-count 5 --concurrency 2" + short_test, valid},
      {"needs_topology.py", "-w broadcast --node-count 2 --concurrency 4n" + short_test, valid},
      {"uuid_ids.py", counter_test, valid},
      {"polls_all_keys.py", counter_test, valid},
      {"init_after_store.py", deadly_test + "--nemesis kill", valid},
      {"wrapper.sh", deadly_test + "--nemesis kill,pause", valid},
      {"hands_to_store.py", register_test, valid},
      {"hands_to_store.py", register_test + "-- lww-kv", invalid, {"not-linearizable"}},
      {"leader_replies.py", register_test, valid},
      {"hands_to_store.py", register_test + "-- late", valid},
      {"lists_in_stores.py", "-w txn-list-append --node-count 2" + short_test, valid},
      {"long_ids.py", "-w unique-ids --node-count 2" + short_test, valid},
      {"echo.py", echo_test, valid},
      {"init_after_store.py", echo_test, valid},
      {"passes_on.py", echo_test, valid},
      {"passes_on.py",
       echo_test + "--strict",
       invalid,
       {"spoofed-senders (2 total): n0 sent a message with a spoofed `src`"}},
      {"no_first_line", echo_test, valid},
      {"windows_line_ends.py", echo_test, refused, {"Windows line endings: sed -i"}},
      {"no_interpreter.py", echo_test, failed, {"is its #! line wrong"}},
      {"garbage_line.py",
       echo_test,
       failed,
       {"offending output: starting up", "print other text to standard error",
        "Maelstrom would silently"}},
      {"relative_path.sh", echo_test, failed, {"can't open file"}},
      {"slips.py", slip_test + "no_flush", failed, {"does it flush"}},
      {"slips.py", slip_test + "two_on_a_line", valid, {"are two threads printing at once?"}},
      {"slips.py",
       "-w echo --node-count 1 --time-limit 8 --rate 2 -- late",
       valid,
       {"verdict     valid\nnote        n0 replied to c", "Reply to each request within 5 s"}},
      {"slips.py",
       "-w broadcast --node-count 1" + short_test + "-- no_final_read",
       valid,
       {"n0's final state was not checked"}},
      {"slips.py",
       slip_test + "text_id",
       invalid,
       {"replied to `echo` with `in_reply_to: \"1\"`; expected the number 1."}},
      {"slips.py", slip_test + "no_id", invalid, {"n0 replied to `echo` without `in_reply_to`;"}},
      {"slips.py", slip_test + "null_field", invalid, {"Maelstrom would call this test valid"}},
      {"slips.py",
       "-w broadcast --node-count 1" + short_test + "-- no_topology_ok",
       failed,
       {"no reply to `topology`", R"({"in_reply_to":1,"type":"topology_ok"})"}},
      {"slips.py",
       kafka_slip_test + "no_commits",
       unknown,
       {"was discarded: `commit_offsets` returned an error: no handler"}},
      {"retries_too_soon.py", "-w broadcast --node-count 3 --latency 100" + short_test, valid},
      {"long_reply.py", echo_test, invalid, {"unexpected field 'debug' in echo_ok"}},
      {"swapped_txn.py", register_txn_test, valid},
      {"slips.py",
       register_txn_test + "-- zero_reads",
       valid,
       {"--strict would fail this test: garbage-read ", "read 0 from key "}},
      {"slips.py",
       kafka_slip_test + "text_messages",
       unknown,
       {"why         no-writer-of-value", "nobody is known to have sent message \""}},
  };
  return all;
}

/// Programs with a bug that the first three lines have to name, and not only what followed from it.
const std::vector<Stranger>& bugs() {
  const std::string counter = "-w g-counter --node-count 3 --time-limit 5 --rate 50";
  static const std::vector<Stranger> all = {
      {"bugs.py",
       counter + " -- waits_for_itself",
       invalid,
       {"why         unanswered: ", " `add` operations timed out while no fault was active"}},
      {"bugs.py",
       counter + " -- sends_nothing",
       invalid,
       {"why         final-read", "The nodes sent nothing to each other or to services"}},
      {"bugs.py",
       counter + " -- throws",
       invalid,
       {"why         unanswered: ", "see the log of n"}},
      {"bugs.py",
       counter + " --time-limit 8 -- holds_lock",
       invalid,
       {"why         silenced (3 total): ", "Reply to each request within 5 s"}},
      {"bugs.py",
       kafka_slip_test + "empty_polls",
       unknown,
       {"polls returned only empty lists for key ",
        ", although messages to it had been acknowledged"}},
      {"bugs.py",
       kafka_slip_test + "no_news",
       valid,
       {"note        2 of 4 `poll` operations timed out while no fault was active; see the log of "
        "n0.\noperations"}},
      {"bugs.py",
       kafka_slip_test + "far_offsets",
       unknown,
       {"Maelstrom's checker gives up, because it allocates an array of that length"}},
      {"bugs.py",
       register_txn_test + "-- leaves_writes_out",
       invalid,
       {R"(requested [["w",7,1]] and received [].)"}},
      {"bugs.py",
       slip_test + "long_trace",
       failed,
       {"error       node n0 exited with status 1; it wrote to stderr: error: NoHandlerForInit\n"}},
      {"slips.py",
       slip_test + "init_ok_twice",
       valid,
       {"note        n0 replied to `init` twice", "Remove the `init_ok` from your own handler"}},
      {"slips.py",
       slip_test + "init_ok_twice_late",
       invalid,
       {"why         silenced: n0 replied to `init` a second time", "Remove the `init_ok`"}},
      {"slips.py",
       slip_test + "empty_line",
       valid,
       {"note        n0 printed an empty line, so it was ignored from then on, as in Maelstrom"}},
  };
  return all;
}

struct StrangerRun {
  int status;
  std::string output;
};

/// The marker is an argument of the node, by which processes that outlive the test can be found.
StrangerRun outcome_of(const Stranger& stranger, const std::string& options,
                       const fs::path& directory, const std::string& marker) {
  fs::create_directories(directory);
  const std::string command = "cd " + directory.string() + " && env -u PYTHONUNBUFFERED " + EDDY +
                              " test --seed 1 " + options + " --bin " + COMPATIBILITY_PROGRAMS +
                              "/" + stranger.program + " " + stranger.test +
                              (contains(stranger.test, " -- ") ? " " : " -- ") + marker +
                              " > output 2> errors; status=$?; cat errors >> output; exit $status";
  const int status = std::system(command.c_str());
  std::ostringstream output;
  output << std::ifstream(directory / "output").rdbuf();
  return {WIFEXITED(status) ? WEXITSTATUS(status) : -1, output.str()};
}

/// Waits until no process with the marker is left.
bool ends(const std::string& marker) {
  for (int tries = 0; tries < 10'000; ++tries) {
    if (!process_lives(marker)) return true;
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  return false;
}

/// An interpreter may take longer to start on a busy machine than eddy or its clients wait.
bool started_too_late(const StrangerRun& result) {
  return contains(result.output, "did not reply to init within 10 s") ||
         contains(result.output, "operations succeeded: ");
}

/// Runs several at a time, as each of them mostly waits.
std::vector<StrangerRun> run_all(std::size_t count,
                                 const std::function<StrangerRun(std::size_t)>& run) {
  const std::size_t at_once = 8 * std::max(1U, std::thread::hardware_concurrency());
  std::vector<StrangerRun> outcomes(count);
  std::atomic<std::size_t> next = 0;
  std::vector<std::future<void>> runners;
  for (std::size_t i = 0; i < at_once; ++i)
    runners.push_back(std::async(std::launch::async, [&] {
      for (std::size_t mine = next++; mine < count; mine = next++) outcomes[mine] = run(mine);
    }));
  for (std::future<void>& each : runners) each.get();
  return outcomes;
}

std::string first_lines(const std::string& text, int count) {
  std::size_t end = 0;
  while (count-- > 0 && end < text.size())
    end = std::min(text.find('\n', end), text.size() - 1) + 1;
  return text.substr(0, end);
}

/// What eddy has to say must stand in so many of its first lines.
void check_all(const std::vector<Stranger>& all, const std::string& options, int lines) {
  const fs::path directory = fs::temp_directory_path() / ("strangers-" + std::to_string(getpid()));
  const auto marker = [&](std::size_t i) {
    return directory.filename().string() + "-" + std::to_string(i) + "-";
  };
  const auto run = [&](std::size_t i) {
    return outcome_of(all[i], options, directory / std::to_string(i), marker(i));
  };
  const std::vector<StrangerRun> outcomes = run_all(all.size(), run);
  for (std::size_t i = 0; i < all.size(); ++i) {
    const bool may_be_busy = outcomes[i].status != all[i].status && started_too_late(outcomes[i]);
    const StrangerRun result = may_be_busy ? run(i) : outcomes[i];
    INFO(all[i].program << " " << all[i].test << "\n" << result.output);
    CHECK(result.status == all[i].status);
    for (const std::string& text : all[i].says)
      CHECK(contains(first_lines(result.output, lines), text));
    CHECK(ends(marker(i)));
  }
  fs::remove_all(directory);
}

bool has_python() {
  if (std::system("python3 -c '' 2>/dev/null") == 0) return true;
  WARN("python3 is missing: this test is left out (scripts/setup.sh installs it)");
  return false;
}

TEST_CASE("programs in other languages get the verdict that Maelstrom gives them") {
  if (has_python()) check_all(strangers(), "", 100);
}

TEST_CASE("the first lines of the output name the bug") {
  if (const std::string obstacle = why_not_traced("/bin/sh"); !obstacle.empty())
    WARN("left out: " << obstacle);
  else if (has_python())
    check_all(bugs(), "--simulate --no-shrink", 3);
}

}  // namespace
}  // namespace eddy
