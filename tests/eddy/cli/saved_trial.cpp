#include "tests/eddy/cli/saved_trial.hpp"

#include <fmt/format.h>

#include <iostream>

#include "tests/eddy/cli/commands.hpp"
#include "tests/eddy/cluster/os.hpp"
#include "tests/eddy/report/diagnosis.hpp"
#include "tests/eddy/report/report.hpp"
#include "tests/eddy/report/store.hpp"
#include "tests/eddy/report/terminal.hpp"
#include "tests/eddy/report/timeline.hpp"
#include "tests/eddy/search/process_pool.hpp"
#include "tests/eddy/search/shrink.hpp"

namespace eddy {
namespace {

/// Implements --log-net-send and --log-net-recv. Times are relative to `origin`.
void log_network_event(const TestOptions& options, const NetworkEvent& event, Time origin) {
  const bool sent = event.kind == NetworkEvent::Kind::sent;
  if (sent ? !options.log_net_send : !options.log_net_recv) return;
  const char* what = sent ? "send" : event.kind == NetworkEvent::Kind::lost ? "lost" : "recv";
  std::cerr << fmt::format("{:12.3f} ms {} #{} {}\n", glomers::to_ms(event.time - origin), what,
                           event.message_id, dump_json(event.message));
}

/// A trial, and the directory that stores its files.
class SavedTrial {
 public:
  SavedTrial(const Test& test, const SaveOptions& options, Store& store,
             std::filesystem::path directory)
      : test_(test), options_(options), store_(store), directory_(std::move(directory)) {
    Provenance& from = options_.provenance;
    if (from.again.empty()) from.again = command_line(test.options);
    from.options = to_json(test);
    from.build = build_text();
  }

  /// Runs the test and saves it. After an exception, saves the partial results and rethrows.
  void run() {
    MessageLog log;
    ProgressLine progress;
    TrialHooks hooks = {.on_progress = progress.callback(), .driver = options_.driver};
    hooks.on_network_event = [&](const NetworkEvent& event) {
      log.observe(event);
      log_network_event(test_.options, event, log.messages().front().sent);
    };
    const std::filesystem::path node_logs = directory_ / "node-logs";
    const bool has_logs = store_.attempt([&] { std::filesystem::create_directories(node_logs); });
    hooks.node_log = {has_logs ? node_logs.string() : "", test_.options.log_stderr};
    try {
      run_trial(test_, hooks, trial_);
    } catch (const std::exception& error) {
      trial_.result = result_of_error(test_, error);
      progress.clear();
      save(log);
      if (!store_.has_failed())
        std::cout << "the partial results are in " << directory_.string() << std::endl;
      throw;
    }
    progress.clear();
    trial_.result = diagnose(trial_, log);
    save(log);
  }

  /// Saves the results of a trial whose process has died.
  void record_error(const std::string& error) {
    trial_.result = result_of_error(test_, std::runtime_error(error));
    store_.attempt([&] { write_results(directory_, trial_, options_.provenance); });
  }

  /// Prints the results, shrinks a failure, and writes the report. Returns the exit status.
  int finish() {
    std::cout << format_summary(trial_) << std::flush;
    const bool is_shrunk = !options_.no_shrink && can_shrink(trial_) && try_shrinking();
    if (is_shrunk)
      store_.attempt([&] { write_report(directory_); });
    else
      show_details();
    // In an exploration, a schedule in which a node crashes counts like any other that fails.
    const bool has_error = !trial_.result.error.empty() && !options_.driver;
    return store_.has_failed() || has_error ? exit_error : exit_status_of(trial_.result.verdict);
  }

 private:
  void write(const std::string& name, const std::string& text) {
    store_.attempt([&] { write_file(directory_ / name, text); });
  }

  void save(const MessageLog& log) {
    write("history.jsonl", to_jsonl(trial_.history));
    write("messages.jsonl.gz", gzip(log.to_jsonl(trial_.began)));
    store_.attempt([&] { write_results(directory_, trial_, options_.provenance); });
    if (trial_.result.passed()) return;
    const Timeline timeline = build_timeline(trial_, log);
    write("timeline.txt", escape_controls(join(timeline.lines, "\n")) + '\n');
    excerpt_ = timeline.excerpt;
  }

  /// Prints the excerpt of the timeline and the command, and writes report.html.
  void show_details() {
    for (const std::string& line : excerpt_) std::cout << line << '\n';
    std::cout << labeled_line("again", options_.provenance.again) << std::flush;
    if (store_.attempt([&] { write_report(directory_); }))
      std::cout << labeled_line("report",
                                directory_.string() + "/report.html (open it in a browser)");
  }

  /// Runs show_smallest() in a separate process, because the node may crash or hang with other
  /// seeds and operations. Returns whether the smallest test was shown.
  bool try_shrinking() {
    try {
      const JobResult job = run_job([&] { return Json{show_smallest(), store_.has_failed()}; });
      if (!job.error.empty()) throw std::runtime_error(job.error);
      if (job.value[1] == true) store_.set_failed();
      return job.value[0];
    } catch (const Interrupted&) {
      clear_interrupt();
    } catch (const std::exception& error) {
      std::cout << labeled_line("note", std::string("no smaller test was found: ") + error.what());
    }
    return false;
  }

  /// Shrinks the test, then saves and shows the result. Returns false if it no longer fails.
  bool show_smallest() {
    TestOptions shrunk = shrink(trial_, ProgressLine().callback());
    shrunk.log_stderr = shrunk.log_net_send = shrunk.log_net_recv = false;
    const bool was_interrupted = clear_interrupt();
    SavedTrial smallest(resolve(shrunk), {}, store_, directory_ / "smallest");
    smallest.run();
    if (!smallest.trial_.result.fails_like(trial_.result)) {
      std::cout << labeled_line(
          "note", "the failure did not recur: the program depends on something besides the seed");
      std::filesystem::remove_all(smallest.directory_);
      return false;
    }

    const std::string prefix = was_interrupted ? "(shrinking was interrupted) " : "";
    std::cout << labeled_line("smallest", prefix + smallest.trial_.result.why());
    const std::string faults = join(fault_names(shrunk.faults), ", ");
    if (shrunk.targeted && !was_interrupted)
      std::cout << labeled_line("faults", faults.empty() ? "none required" : "required: " + faults);
    smallest.show_details();
    return true;
  }

  const Test test_;
  SaveOptions options_;
  Store& store_;
  std::filesystem::path directory_;
  Trial trial_;
  Strings excerpt_;  ///< of the timeline; empty if the trial passed
};

}  // namespace

int run_and_show(const Test& test, const SaveOptions& options) {
  Store store(options.store, test.spec->checker.name);
  SavedTrial saved(test, options, store, store.directory());
  const auto run = [&] {
    saved.run();
    return saved.finish();
  };
  if (!test.options.simulate) return run();

  // Use a separate process, because a simulated node may crash or never return from a handler.
  const JobResult job = run_job(run);
  if (job.error.empty()) return job.value;
  saved.record_error(job.error);
  return saved.finish();
}

}  // namespace eddy
