#pragma once

#include <functional>
#include <map>
#include <optional>

#include "glomers/shared_log/log_format.hpp"
#include "glomers/shared_log/retrying_client.hpp"

namespace glomers::shared_log {

/// The log in lin-kv: a list of batches, cut into pages. Any number of nodes may use it at once.
///
/// One key, the *tail*, stores the last pages, so one read finds the end of the log. Each earlier
/// page has a key of its own. Invariants:
///
/// - L1. The tail changes only by a compare-and-set that appends at least one batch. So it never
///   has the same value twice, and the log only grows.
/// - L2. A page leaves the tail only after it has been stored under its own key.
///
/// Every segment that this class returns is therefore a part of the log, for good. Requests are
/// repeated until lin-kv replies, and reads of the log until the value is well formed.
class LogStore {
 public:
  /// `check` throws if a page that was read is unusable.
  LogStore(Node& node, std::function<void(const Page&)> check);
  LogStore(const LogStore&) = delete;
  LogStore& operator=(const LogStore&) = delete;

  /// The tail as this node last read or wrote it. It includes all appends before tail_seen_at().
  const Segment& tail() const { return tail_; }
  Time tail_seen_at() const { return tail_seen_at_; }
  /// Whether that was at most a few timeouts ago.
  bool is_tail_recent() const { return node_.now() <= tail_seen_at_ + 4 * kv_.timeout(); }

  // Only one call of these two may be in progress at a time.

  /// Updates tail().
  void read_tail(std::function<void()> done);

  /// Appends the batches if tail() is still current, and updates it. After a failure they may be
  /// in the log all the same, because a retry fails if the first attempt took effect.
  void append(const Page& batches, std::function<void(bool succeeded)> done);

  /// Reads one or more pages that have left tail().
  void read_pages(std::int64_t first, std::int64_t count, std::function<void(const Segment&)> done);

  /// A snapshot only saves reading pages, so it may be lost, or replaced by an older one.
  void write_snapshot(const Json& snapshot);
  void read_snapshot(std::function<void(const Json& snapshot)> done);

  /// The round-trip time to lin-kv.
  const RttEstimator& rtt() const { return kv_.rtt(); }
  /// Takes another sample of it, at the cost of two small messages.
  void measure_rtt() { kv_.ping(); }

 private:
  template <class T>
  void read(const std::string& key, std::optional<T> fallback,
            const std::function<void(const T&)>& done);
  void check(const Page& page) const { check_(page); }
  void check(const Segment& segment) const;
  void set_tail(const Segment& tail, Time seen_at);
  void store_closed_pages();

  Node& node_;
  RetryingClient kv_;
  const std::function<void(const Page&)> check_;
  Segment tail_;
  Time tail_seen_at_ = long_ago;
  std::map<std::int64_t, bool> is_stored_;  ///< by page; false while the write is in progress
};

}  // namespace glomers::shared_log
