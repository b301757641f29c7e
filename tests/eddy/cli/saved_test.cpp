#include "tests/eddy/cli/saved_test.hpp"

#include <fmt/format.h>

#include <iostream>

#include "tests/eddy/check/explanations.hpp"
#include "tests/eddy/cli/commands.hpp"
#include "tests/eddy/cluster/os.hpp"
#include "tests/eddy/report/progress_line.hpp"
#include "tests/eddy/report/report.hpp"
#include "tests/eddy/report/summary.hpp"
#include "tests/eddy/search/process_pool.hpp"
#include "tests/eddy/search/shrink.hpp"

namespace eddy {

void SavedTest::run(const TestOptions& options, Hooks hooks) {
  MessageLog messages;
  hooks.on_network_event = [&, next = hooks.on_network_event](const NetworkEvent& event) {
    messages.observe(event);
    if (next) next(event);
  };
  const auto save = [&] {
    store_.attempt([&] { std::filesystem::create_directories(directory_); });
    store_.write(directory_ / "history.jsonl", to_jsonl(trial_.history));
    store_.attempt([&] { write_messages(directory_, messages, trial_.began); });
    write_results();
    if (trial_.results.passed()) return;
    const Timeline events = build_timeline(trial_, messages);
    store_.write(directory_ / "timeline.txt", escape_controls(join(events.lines, "\n")) + '\n');
    excerpt_ = events.excerpt;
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
  write_results();
}

void SavedTest::write_results(const Json& extra) {
  const TestOptions& options = trial_.options;
  Json json = to_json(trial_.results);
  json["options"] = to_json(options);
  json["again"] = command_;
  json["build"] = build_text();
  if (trial_.results.error.empty()) {
    json["net"] = trial_.traffic.to_json();
    json["rate"] = {{"target", options.rate}, {"achieved", trial_.rate()}};
    if (!options.simulate)
      json["lateness"] = {{"wake-ms", glomers::to_ms(trial_.lag)}, {"matters", trial_.was_busy()}};
  }
  json.update(extra);
  store_.write(directory_ / "results.json", dump_json(json, 2) + '\n');
}

void SavedTest::show(bool shrinks) {
  const bool is_shrunk = shrinks && can_shrink(trial_) && try_shrinking();
  const bool wrote_report = store_.attempt([&] { write_report(directory_); });
  if (is_shrunk) return;  // the smallest test has been shown instead

  for (const std::string& line : excerpt_) std::cout << line << '\n';
  std::cout << "again       " << command_ << std::endl;
  if (wrote_report)
    std::cout << "report      " << directory_.string() << "/report.html (open it in a browser)"
              << std::endl;
}

/// Runs show_smallest() in a separate process, because the node may crash or hang with other seeds
/// and operations. Returns whether the smallest test was shown.
bool SavedTest::try_shrinking() {
  try {
    const JobResult job = run_job([&] {
      const bool is_shown = show_smallest();
      return Json::array({is_shown, store_.failures()});
    });
    if (job.error.empty()) {
      store_.failures() = job.value[1].get<Strings>();
      return job.value[0];
    }
    print_notes({"no smaller test was found: " + job.error});
  } catch (const Interrupted&) {
    clear_interrupt();
  }
  return false;
}

/// Shrinks the test, then saves and shows the result. Returns false if it no longer fails.
bool SavedTest::show_smallest() {
  ProgressLine progress;
  const auto show_progress = [&](const std::string& line) { progress.show(line); };
  const TestOptions test = shrink(trial_, show_progress);
  const bool was_interrupted = clear_interrupt();
  SavedTest smallest(store_, directory_ / "smallest", command_line(test));
  smallest.run(test, {.on_progress = show_progress});
  progress.clear();
  if (!smallest.trial().results.fails_like(trial_.results)) {
    print_notes({"the failure did not recur: the program depends on something besides the seed"});
    std::filesystem::remove_all(smallest.directory_);
    return false;
  }

  std::cout << (was_interrupted ? "smallest    (until the interrupt) " : "smallest    ")
            << failure_summary(smallest.trial().results) << std::endl;
  if (test.targeted && !was_interrupted)
    std::cout << "faults      "
              << (test.faults.empty() ? "none are needed" : "it needs " + join(test.faults, ", "))
              << '\n';
  smallest.show(/*shrinks=*/false);
  return true;
}

}  // namespace eddy
