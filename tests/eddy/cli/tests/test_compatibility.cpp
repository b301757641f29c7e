#include <algorithm>
#include <string>
#include <vector>

#include "tests/catch.hpp"
#include "tests/eddy/check/text.hpp"
#include "tests/eddy/cli/tests/test_command_line_runner.hpp"
#include "tests/eddy/cluster/tests/test_process_lives.hpp"
#include "tests/eddy/cluster/tests/test_tracing.hpp"

namespace eddy {
namespace {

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
      {"passes_on.py", echo_test + "--strict", valid},
      {"field_order.sh", echo_test, valid},
      {"no_first_line", echo_test, valid},
      {"windows_line_ends.py", echo_test, refused, {"Windows line endings: sed -i"}},
      {"no_interpreter.py", echo_test, failed, {"is its #! line wrong"}},
      {"garbage_line.py",
       echo_test,
       failed,
       {"offending output: starting up", "print other text to standard error",
        "Maelstrom would silently"}},
      {"relative_path.sh", echo_test, failed, {"can't open file"}},
      {"slips.py", slip_test + "no_flush", failed, {"printed no complete line"}},
      {"slips.py", slip_test + "two_on_a_line", valid, {"more than one value on a line"}},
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
       {"was discarded: `commit_offsets`: no handler"}},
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
      {"bugs.py", counter + " -- sends_nothing", invalid, {"why         final-read"}},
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
      {"slips.py", slip_test + "init_ok_twice", valid, {"note        n0 replied to `init` twice"}},
      {"slips.py",
       slip_test + "init_ok_twice_late",
       invalid,
       {"why         silenced: n0 replied to `init` a second time", "only once"}},
      {"slips.py",
       slip_test + "empty_line",
       valid,
       {"note        n0 printed an empty line, so it was ignored from then on, as in Maelstrom"}},
  };
  return all;
}

/// The node gets this as an argument, by which processes that outlive the test can be found.
std::string marker_of(const CommandLine& eddy) {
  return eddy.directory().filename();
}

void start_test(CommandLine& eddy, const Stranger& stranger, const std::string& options) {
  eddy.start(fmt::format("test --seed 1 {} --bin testdata/compatibility/{} {} {}", options,
                         stranger.program, stranger.test, marker_of(eddy)),
             [] { unsetenv("PYTHONUNBUFFERED"); });
}

/// An interpreter may take longer to start on a busy machine than eddy or its clients wait.
bool started_too_late(const std::string& output) {
  return contains(output, "did not reply to init within 10 s") ||
         contains(output, "operations succeeded: ");
}

/// Leaves out the note that only systems with restrictions get.
std::string first_lines(const std::string& text, int count) {
  const std::string restriction = why_not_repeatable();
  std::string lines;
  for (const std::string& line : split(text, '\n'))
    if ((restriction.empty() || !contains(line, restriction)) && count-- > 0) lines += line + '\n';
  return lines;
}

/// Waits for the test. Returns what it should have done, and has not.
Strings unmet_expectations(CommandLine& eddy, const Stranger& stranger, int lines) {
  Strings unmet;
  if (eddy.wait() != stranger.status) unmet.push_back(fmt::format("status {}", stranger.status));
  for (const std::string& text : stranger.says)
    if (!contains(first_lines(eddy.output(), lines), text)) unmet.push_back(text);
  return unmet;
}

/// What eddy has to say must stand in so many of its first lines.
void check_all(const std::vector<Stranger>& all, const std::string& options, int lines) {
  const std::int64_t at_once = 12;  // they mostly wait
  std::vector<CommandLine> runs(all.size());
  for (std::size_t i = 0; i < all.size(); ++i) {
    eventually([&] { return std::ranges::count_if(runs, &CommandLine::is_running) < at_once; });
    // This takes longer on a busy machine, and so keeps the nodes from all starting at once.
    REQUIRE(command_succeeds({"python3", "-c", "import json, threading, uuid"}));
    start_test(runs[i], all[i], options);
  }
  for (CommandLine& eddy : runs) eddy.wait();
  for (std::size_t i = 0; i < all.size(); ++i) {
    CommandLine& eddy = runs[i];
    if (!unmet_expectations(eddy, all[i], lines).empty() && started_too_late(eddy.output()))
      start_test(eddy, all[i], options);  // this time alone
    const Strings unmet = unmet_expectations(eddy, all[i], lines);
    INFO(all[i].program << " " << all[i].test << "\n" << eddy.output());
    CHECK(unmet == Strings{});
    CHECK(eventually([&] { return !process_lives(marker_of(eddy)); }));
  }
}

TEST_CASE("programs in other languages get the verdict that Maelstrom gives them") {
  check_all(strangers(), "", 100);
}

TEST_CASE("the first lines of the output name the bug") {
  NEEDS_TRACING();
  check_all(bugs(), "--simulate --no-shrink", 3);
}

}  // namespace
}  // namespace eddy
