#pragma once

#include <deque>
#include <exception>
#include <functional>
#include <map>
#include <optional>

#include "glomers/shared_log/log_format.hpp"

namespace glomers::shared_log {

/// Applies the log to the application's state. It has no network and no clock.
///
/// It requires only that each segment is a part of the log, and that each snapshot comes from
/// save(). They may arrive in any order, and any number of times. Invariants:
///
/// - S1. The state is the result of applying a prefix of the log, in order.
/// - S2. Each batch is applied once, however often it is in the log. A session numbers its batches,
///   and proposes the next only after the last was applied, so one number per session suffices.
/// - S3. A proposal completes only when its batch is applied, and so is in the log.
class StateMachine {
 public:
  /// See SharedLog::Options.
  struct Application {
    std::function<Json(const Json& command)> apply;
    std::function<void(const Json& command)> check;
    std::function<Json()> save;
    std::function<void(const Json& state)> load;
  };

  /// What Application::apply returned or threw.
  struct Outcome {
    Json result;
    std::exception_ptr error;
  };
  using Outcomes = std::vector<Outcome>;  ///< one per command

  /// No other node, past or present, may have the same session.
  StateMachine(Application application, std::string session);

  /// Makes the commands this session's next batch, which the caller must get into the log.
  void propose(std::vector<Json> commands, std::function<void(const Outcomes&)> done);
  /// That batch, until it is applied.
  const std::optional<CommandBatch>& proposal() const { return proposal_; }
  bool is_proposal(const CommandBatch& batch) const;

  /// These throw if their argument is malformed.
  void check_command(const Json& command) const {
    if (application_.check) application_.check(command);
  }
  void check(const Page& batches) const;

  /// Applies what is new in the segment. Does nothing if earlier pages are missing.
  void learn(const Segment& segment);

  bool is_applied(const CommandBatch& batch) const;
  bool is_applied(const Page& batches) const;
  std::int64_t open_page() const { return open_.first_page; }  ///< all before it are applied
  std::size_t last_writer() const { return open_.writer; }

  /// Returns the applied log from this page on or, if that is no longer in memory, the open page.
  Segment applied_since(std::int64_t page) const;
  std::int64_t first_page_in_memory() const { return open_page() - std::ssize(recent_); }
  /// Forgets the oldest pages until the rest have at most this size.
  void trim_recent_pages(std::size_t max_bytes);

  /// Returns a LogSnapshot.
  Json save();

  /// Skips to the snapshot and returns true, unless it is older than the state. A snapshot that
  /// includes the proposal lacks its results, so it is loaded only if `may_skip_proposal` is set;
  /// the proposal's callback then never runs. Throws what Application::load throws.
  bool restore(const LogSnapshot& snapshot, bool may_skip_proposal = false);

  bool is_snapshot_due() const { return bytes_since_snapshot_ >= bytes_between_snapshots(); }
  /// Whether a node that lacks this many pages should load the snapshot instead.
  bool is_far_behind(std::int64_t missing_pages) const;

 private:
  void apply(const CommandBatch& batch);
  Outcome run(const Json& command);
  void close_page();
  std::size_t bytes_between_snapshots() const;

  const Application application_;
  const std::string session_;
  Sessions sessions_;
  std::optional<CommandBatch> proposal_;
  std::function<void(const Outcomes&)> on_applied_;

  Segment open_;                    ///< one page, as far as it is applied
  std::deque<std::string> recent_;  ///< the pages before it, as text, which takes far less memory
  std::size_t recent_bytes_ = 0;
  std::size_t last_page_bytes_ = page_bytes;
  std::size_t snapshot_bytes_ = 0;  ///< of the last one seen
  std::size_t bytes_since_snapshot_ = 0;
};

}  // namespace glomers::shared_log
