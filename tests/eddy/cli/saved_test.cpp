#include "tests/eddy/cli/saved_test.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iostream>

#include "tests/eddy/cli/commands.hpp"
#include "tests/eddy/report/diagnosis.hpp"
#include "tests/eddy/report/progress_line.hpp"
#include "tests/eddy/report/report.hpp"
#include "tests/eddy/search/process_pool.hpp"
#include "tests/eddy/search/shrink.hpp"

namespace eddy {
namespace {

/// The command that gives the node's program only the first message, and shows its reply. It fails
/// as the test did: it runs in an empty directory, its input stays open, and its output is a pipe.
std::string command_by_hand(const TestOptions& options) {
  const std::string node = node_ids(options).front();
  const Json init = {{"type", "init"}, {"msg_id", 1}, {"node_id", node}, {"node_ids", {node}}};
  const std::string line = "{\"id\":0," + glomers::to_line({"c0", node, init}).substr(1);
  std::string text = fmt::format("(cd $(mktemp -d) && (echo {}; sleep 60) | {}", shell_word(line),
                                 shell_word(std::filesystem::weakly_canonical(options.bin)));
  for (const std::string& argument : options.node_arguments) text += " " + shell_word(argument);
  return text + " | cat)";
}

/// What to try next, if there is more to say than the explanations do.
std::string what_to_try(TestOptions options, const Trial& trial) {
  if (!trial.nodes_started && (!options.simulate || is_traced(options)))
    return command_by_hand(options) +
           "  (sends the program its first message, as eddy does; Ctrl-C ends it)";
  const auto declared = declared_guarantees(options);
  const std::string promised = declared ? declared->consistency_model : "";
  if (promised.empty() || options.consistency_models != TestOptions().consistency_models) return "";
  options.consistency_models = {promised};
  return fmt::format("{}  (the node promises {}, and not Maelstrom's default)",
                     command_line(options), promised);
}

/// Where two runs of one test diverged, for the user; empty if they are the same.
std::string divergence(const History& first, const History& second) {
  const auto [a, b] = std::mismatch(
      first.begin(), first.end(), second.begin(), second.end(), [](const Op& x, const Op& y) {
        return x.time_ns == y.time_ns && x.value == y.value && x.error == y.error;
      });
  if (a == first.end() && b == second.end()) return "";
  const auto text = [](const auto& op, const History& history) {
    return op == history.end() ? "nothing" : op->f + " at " + in_seconds(op->time_ns);
  };
  return fmt::format(
      "the program depends on something besides the seed: where one run has {}, another has {}",
      text(a, first), text(b, second));
}

/// Processes that fail to start are not shrunk, nor those for which each trial would take long.
bool can_shrink(const TestOptions& options, const Trial& trial) {
  if (!is_traced(options)) return options.simulate;
  const Traffic& traffic = trial.traffic;
  const bool is_flood = trial.results.failure == "flood" ||
                        (traffic.servers.sent > 200'000 && traffic.messages_per_operation() > 200);
  return trial.nodes_started && trial.results.failure != "computes" && !is_flood;
}

/// Removes faults until the test no longer fails in the same way without any one of the rest.
/// Shrinking may have run out of work before it tried that.
void remove_needless_faults(TestOptions& test, const Results& failed, const Hooks& hooks) {
  for (std::size_t i = 0; i < test.faults.size(); ++i) {
    TestOptions fewer = test;
    std::erase(fewer.faults, test.faults[i]);
    if (!run_trial(fewer, hooks).results.fails_like(failed)) continue;
    test = fewer;
    return remove_needless_faults(test, failed, hooks);
  }
}

}  // namespace

void SavedTest::run(const TestOptions& options, Hooks hooks) {
  MessageLog messages;
  hooks.on_network_event = [&, next = hooks.on_network_event](const NetworkEvent& event) {
    messages.observe(event);
    if (next) next(event);
  };
  hooks.node_log.on_line = [&](const std::string& node, const std::string& line) {
    messages.add_line(node, line);
  };
  const auto save = [&] {
    store_.attempt([&] { std::filesystem::create_directories(directory_); });
    store_.write(directory_ / "history.jsonl", to_jsonl(trial_.history));
    store_.attempt([&] { write_messages(directory_, messages, trial_.began); });
    write_results(results_json());
    if (trial_.results.passed()) return;
    const Timeline events = timeline(trial_, messages);
    store_.write(directory_ / "timeline.txt", printable(joined(events.lines, "\n")) + '\n');
    excerpt_ = excerpt(events);
  };
  try {
    run_trial(options, hooks, trial_);
  } catch (const std::exception& error) {
    trial_.results = results_of_error(options, error.what());
    save();
    throw;
  }
  if (trial_.results.error.empty())
    add_causes(messages, trial_);
  else
    add_last_message(messages, trial_.results);
  save();
}

void SavedTest::record_error(const TestOptions& options, const std::string& error) {
  trial_.options = options;
  trial_.results = results_of_error(options, error);
  write_results(results_json());
}

void SavedTest::record_schedule(const Words& deviations) {
  Json results = results_json();
  results["schedule"] = deviations;
  write_results(results);
}

Json SavedTest::results_json() const {
  const TestOptions& options = trial_.options;
  Json json = to_json(trial_.results);
  json["options"] = to_json(options);
  json["again"] = command_;
  json["build"] = build_text();
  if (!trial_.results.error.empty()) return json;
  json["net"] = trial_.traffic.to_json();
  json["rate"] = {{"target", options.rate}, {"achieved", trial_.rate()}};
  if (!options.simulate)
    json["lateness"] = {{"wake-ms", glomers::to_ms(trial_.lag)}, {"matters", trial_.was_busy()}};
  return json;
}

void SavedTest::write_results(const Json& results) {
  store_.write(directory_ / "results.json", json_text(results, 2) + '\n');
}

void SavedTest::show_report() {
  if (store_.attempt([&] { write_report(directory_); }))
    std::cout << fmt::format("report      {}/report.html (open it in a browser)\n",
                             directory_.string());
}

void SavedTest::show() {
  for (const std::string& line : excerpt_) std::cout << line << '\n';
  std::cout << "again       " << command_ << '\n';
  show_report();
}

/// Shrinks the test. Returns whether there is a smaller one that fails in the same way, which is
/// then shown.
bool SavedTest::show_smallest() {
  const Trial& failed = trial_;
  TestOptions test = failed.options;
  ProgressLine progress;
  const auto show_progress = [&](const std::string& line) { progress.show(line); };
  const Hooks hooks = {.on_progress = show_progress};
  const auto check_repeats = [&](const History& history) {
    const std::string diverged = divergence(history, run_trial(test, hooks).history);
    if (diverged.empty()) return;
    progress.clear();
    std::cout << "note        " << diverged << '\n';
    test.remarks.push_back(diverged);
  };
  // A long test is not run again: the smallest one shows whether the program is deterministic.
  const bool is_long = failed.traffic.clients.sent + failed.traffic.servers.sent > 20'000;
  if (!is_long) check_repeats(failed.history);
  test = shrink(test, failed, show_progress);
  const bool was_interrupted = clear_interrupt();
  const bool names_faults = test.targeted && !was_interrupted;
  if (names_faults) remove_needless_faults(test, failed.results, hooks);
  if (is_long && !was_interrupted) check_repeats(run_trial(test, hooks).history);
  const std::filesystem::path directory = directory_ / "smallest";
  SavedTest smallest(store_, directory, command_line(test));
  smallest.run(test, hooks);
  progress.clear();
  if (!smallest.trial().results.fails_like(failed.results)) {
    std::filesystem::remove_all(directory);
    return false;
  }
  std::cout << (was_interrupted ? "smallest    (until the interrupt) " : "smallest    ")
            << why(smallest.trial().results) << std::endl;
  if (names_faults)
    std::cout << "faults      "
              << (test.faults.empty() ? "none are needed" : "it needs " + joined(test.faults, ", "))
              << '\n';
  smallest.show();
  return true;
}

void SavedTest::show_failure(bool shrinks) {
  bool is_shown = false;
  if (shrinks && can_shrink(trial_.options, trial_)) {
    // In a process of its own: with other seeds and operations, the node may crash or hang.
    JobResult job;
    try {
      job = run_job([&] {
        const bool found = show_smallest();
        return Json::array({found, store_.failures()});
      });
    } catch (const Interrupted&) {  // before there was a smaller test
      clear_interrupt();
      job.value = {false, store_.failures()};
    }
    if (job.error.empty()) {
      is_shown = job.value[0];
      store_.failures() = job.value[1].get<std::vector<std::string>>();
    } else {
      std::cout << "note        no smaller test was found: " << job.error << '\n';
    }
  }
  if (is_shown)
    store_.attempt([&] { write_report(directory_); });  // with a link to the smallest
  else
    show();
  if (const std::string next = what_to_try(trial_.options, trial_); !next.empty())
    std::cout << "try         " << next << '\n';
  std::cout << std::flush;
}

}  // namespace eddy
