// Runs a trial for the user: saves its files, prints its results, and shrinks a failure.

#include <fmt/format.h>

#include <iostream>

#include "tests/eddy/cli/commands.hpp"
#include "tests/eddy/cluster/os.hpp"
#include "tests/eddy/report/diagnosis.hpp"
#include "tests/eddy/report/store.hpp"
#include "tests/eddy/report/terminal.hpp"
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

/// Returns the faults that the workload's challenges inject, or nothing if it has no challenge.
std::optional<FaultKinds> challenge_faults(const std::string& workload) {
  if (contains(Strings{"unique-ids", "broadcast", "g-counter", "txn-rw-register"}, workload))
    return FaultKinds{FaultKind::partition};
  if (workload == "echo" || workload == "kafka") return FaultKinds();
  return std::nullopt;
}

/// Returns the names of the faults that affected the trial, but that its challenges never inject.
Strings extra_faults(const Trial& trial) {
  const std::optional<FaultKinds> usual = challenge_faults(trial.test.options.workload);
  Strings names;
  for (const auto& [fault, count] : count_effective_faults(trial))
    if (usual && !contains(*usual, fault)) names.push_back(fault_spec(fault).name);
  return names;
}

/// A trial, and the directory that stores its files.
class SavedTrial {
 public:
  /// Creates the directory: the given one, or else a new one in the store.
  SavedTrial(const Test& test, const SaveOptions& options, std::filesystem::path directory = {})
      : test_(test), options_(options), directory_(std::move(directory)) {
    if (options_.again.empty()) options_.again = command_line(test.options);
    try {
      if (directory_.empty())
        directory_ = create_store_directory(options.store, test.spec->checker.name);
      std::filesystem::create_directories(directory_ / "node-logs");
    } catch (const std::system_error&) {
      directory_error_ = std::current_exception();
    }
  }

  /// Runs the test. After an exception, saves the partial results and rethrows.
  void run() {
    ProgressLine progress;
    TrialHooks hooks = {.on_progress = progress.callback(), .driver = options_.driver};
    hooks.on_network_event = [&](const NetworkEvent& event) {
      log_.observe(event);
      log_network_event(test_.options, event, log_.messages().front().sent);
    };
    hooks.node_log = {directory_error_ ? "" : (directory_ / "node-logs").string(),
                      test_.options.log_stderr};
    try {
      run_trial(test_, hooks, trial_);
    } catch (const std::exception& error) {
      trial_.result = result_of_error(test_, error);
      trial_.result.verdict = Verdict::unknown;  // no exception is the node's fault
      progress.clear();
      save();
      std::cout << "the partial results are in " << directory_.string() << std::endl;
      throw;
    }
    trial_.result = diagnose(trial_, log_);
  }

  /// Prints and saves the results, and shrinks a failure. Returns the exit status.
  int finish() {
    options_.before_verdict(trial_.result);
    std::cout << format_trial(trial_) << std::flush;
    save();
    const bool is_shrunk = !options_.no_shrink && can_shrink(trial_) && try_shrinking();
    if (!is_shrunk) show_details();
    // In an exploration, a schedule in which a node crashes counts like any other that fails.
    return options_.driver ? exit_status_of(trial_.result.verdict) : exit_status_of(trial_.result);
  }

 private:
  /// Writes all files. If it cannot, prints the command that repeats the trial, and throws.
  void save() try {
    if (directory_error_) std::rethrow_exception(directory_error_);
    Json provenance = {
        {"options", to_json(test_)}, {"again", options_.again}, {"build", build_text()}};
    if (options_.driver) provenance["schedule"] = options_.deviations;
    write_results(directory_, trial_, provenance);
    write_file(directory_ / "history.jsonl", to_jsonl(trial_.history));
    if (!log_.messages().empty()) save_messages();  // there are none if no node started
    write_report(directory_);
  } catch (const std::exception&) {
    std::cout << labeled_line("again", options_.again) << std::flush;
    throw;
  }

  void save_messages() {
    write_file(directory_ / "messages.jsonl.gz", gzip(log_.to_jsonl(trial_.began)));
    if (trial_.result.passed()) {
      for (const std::string& node : test_.nodes)  // they are large, and only for debugging
        std::filesystem::remove(directory_ / "node-logs" / (node + ".steps"));
      return;
    }
    const Timeline timeline = build_timeline(trial_, log_);
    write_file(directory_ / "timeline.txt", escape_controls(join(timeline.lines, "\n")) + '\n');
    excerpt_ = timeline.excerpt;
  }

  /// Prints the excerpt of the timeline, the command, and the path of the report.
  void show_details() const {
    for (const std::string& line : excerpt_) std::cout << line << '\n';
    std::cout << labeled_line("again", options_.again)
              << labeled_line("report", "{}/report.html (open it in a browser)",
                              directory_.string());
  }

  /// Runs show_smallest() in a separate process, because the node may crash or hang with other
  /// seeds and operations. Returns whether the smallest test was shown.
  bool try_shrinking() {
    log_ = MessageLog();  // it has been saved, and would slow down every fork
    try {
      const JobResult job = run_job([&] { return show_smallest(); });
      if (!job.error.empty()) throw std::runtime_error(job.error);
      return job.value;
    } catch (const Interrupted&) {
      clear_interrupt();
    } catch (const std::exception& error) {
      std::cout << labeled_line("note", "shrinking failed: {}", error.what());
    }
    return false;
  }

  /// Searches for a failure that needs only the challenges' faults, and returns whether it found
  /// none. One that resembles `trial_` replaces it, unless that would add a fault that the user
  /// left out.
  bool try_challenge_faults() try {
    if (extra_faults(trial_).empty()) return false;
    std::optional<Trial> found = fail_with_faults(trial_, *challenge_faults(test_.options.workload),
                                                  ProgressLine().callback());
    if (!found) return true;
    const auto is_allowed = [&](FaultKind fault) {
      return test_.options.has_fault(fault) || contains(options_.allowed_faults, fault);
    };
    if (found->result.resembles(trial_.result) &&
        std::ranges::all_of(found->test.options.faults, is_allowed))
      trial_ = std::move(*found);
    return false;
  } catch (const Interrupted&) {  // shrink() sees the interrupt too
    return false;
  }

  /// Shrinks the test, then saves and shows the result. Returns false if it no longer fails.
  /// Consumes `trial_`, so it must run in a process of its own.
  bool show_smallest() {
    const bool has_blamed_crashes = trial_.result.notes.contains("weaker-tolerances");
    const bool needs_extra_faults = try_challenge_faults();
    const TrialResult failure = trial_.result;
    TestOptions shrunk = shrink(std::move(trial_), ProgressLine().callback());
    shrunk.log_stderr = shrunk.log_net_send = shrunk.log_net_recv = false;
    const bool was_interrupted = clear_interrupt();
    SavedTrial smallest(resolve(shrunk), {}, directory_ / "smallest");
    smallest.run();
    if (!smallest.trial_.result.fails_like(failure)) {
      std::cout << labeled_line(
          "note", "the failure did not recur: the program depends on something besides the seed");
      std::filesystem::remove_all(smallest.directory_);
      return false;
    }

    const std::string prefix = was_interrupted ? "(shrinking was interrupted) " : "";
    std::cout << labeled_line("smallest", prefix + smallest.trial_.result.why());
    const std::string faults = join(fault_names(shrunk.faults), ", ");
    if (test_.options.targeted && !was_interrupted)
      std::cout << labeled_line("faults", faults.empty() ? "none required" : "required: " + faults);
    if (const Strings extra = extra_faults(smallest.trial_); needs_extra_faults && !extra.empty())
      std::cout << labeled_line("note",
                                "a short search found no failure without the faults that the "
                                "challenges for {} never inject: {}",
                                shrunk.workload, join(extra, ", "));
    if (has_blamed_crashes && !shrunk.has_fault(FaultSpec::kills))
      std::cout << labeled_line("note", "this failure needs no crash, so keep --crash-tolerance");
    smallest.save();
    write_report(directory_);  // again, with a link to the smallest test
    smallest.show_details();
    return true;
  }

  const Test test_;
  SaveOptions options_;
  std::filesystem::path directory_;
  std::exception_ptr directory_error_;  ///< why it could not be created; save() throws this
  Trial trial_;
  MessageLog log_;
  Strings excerpt_;  ///< of the timeline; empty if the trial passed
};

}  // namespace

int run_and_show(const Test& test, const SaveOptions& options) {
  SavedTrial saved(test, options);
  saved.run();
  return saved.finish();
}

}  // namespace eddy
