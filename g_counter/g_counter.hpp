#pragma once

// Challenge 4: a counter that only grows.

#include <algorithm>

#include "glomers/replication/replica.hpp"
#include "glomers/services.hpp"

namespace glomers {

struct Add {
  static constexpr const char* type = "add";
  std::int64_t delta = 0;
  static constexpr auto fields = std::tuple(field("delta", &Add::delta));
};

/// Keeps a node's total below 2^53 for at least two million adds.
constexpr std::int64_t max_delta = std::int64_t{1} << 32;

constexpr RetryPolicy until_reply = {.attempts = RetryPolicy::unlimited};

/// A node from which no total has arrived for this long is silent. It may be idle, cut off or dead.
/// This node can be silent too: a write from before its restart may have changed its total.
constexpr Time max_silence = 3s;

/// How long a read waits for seq-kv before it settles for the totals that this node has.
constexpr Time max_read_delay = 2s;

/// Each node stores the total of its own adds in seq-kv, under its id, and then replicates it to
/// the other nodes. The counter's value is the sum of all totals. A read needs no messages, unless
/// a node is silent: its total is then read from seq-kv.
class GCounter {
 public:
  explicit GCounter(Node& node)
      : node_(node),
        store_(seq_kv(node)),
        replica_(node, {.deliver = [this](const Replica::Entry& entry) { apply(entry); },
                        .check_entry = [](const Json& entry) { read_uint53(entry, "total"); },
                        .latency_budget = 1s}) {
    node.pause_requests();
    node.on_ready([this] {
      read_stored(node_.index(),
                  [this](std::int64_t total) {  // from before a restart, if there was one
                    set_stored(total);
                    node_.resume_requests();
                  });
    });
    node.on<Add>([this](const Message& request, const Add& add) {
      if (add.delta < 0 || add.delta > max_delta) throw_malformed("delta", "is out of range");
      if (add.delta == 0) return node_.reply(request, {{"type", "add_ok"}});  // nothing to store
      waiting_.push_back(request);
      waiting_sum_ += add.delta;
      write_waiting();
    });
    node.on("read", [this](const Message& request) { read(request); });
  }

 private:
  struct Total {
    MaxRegister<std::int64_t> replicated;
    std::int64_t fetched = 0;  ///< from seq-kv
    Time updated_at = long_ago;
  };

  // Reading the counter.

  void apply(const Replica::Entry& entry) {
    // An old total may arrive after a newer one if its node was restarted in between.
    Total& total = totals_[entry.author];
    total.replicated.merge(entry.value.get<std::int64_t>(), entry.id, replica_);
    // The first total after a silence may be an old one from a node that has died since.
    if (!is_silent(total) && entry.value > total.fetched) total.updated_at = node_.now();
  }

  bool is_silent(const Total& total) const { return total.updated_at + max_silence <= node_.now(); }

  void read(const Message& request) {
    std::vector<NodeIndex> silent;
    for (NodeIndex index = 0; index < node_.ids().size(); ++index)
      if (is_silent(totals_[index])) silent.push_back(index);
    if (silent.empty()) return reply_with_sum(request);
    if (readers_.empty()) read_timer_ = node_.after(max_read_delay, [this] { serve_readers(); });
    readers_.push_back(request);
    if (pending_fetches_ == 0) fetch(silent);
  }

  /// Reads totals. seq-kv may show a client any state since that client's last write,
  /// so this begins with a write.
  void fetch(const std::vector<NodeIndex>& nodes) {
    pending_fetches_ = nodes.size();
    const auto on_written = [this, nodes, began = node_.now()](const RpcResult&) {
      for (const NodeIndex index : nodes)
        read_stored(index, [this, index, began](std::int64_t stored) {
          Total& total = totals_[index];
          total.fetched = std::max(total.fetched, stored);
          total.updated_at = std::max(total.updated_at, began);
          if (--pending_fetches_ == 0) serve_readers();
        });
    };
    store_.write("sync/" + node_.id(), node_.random().next() >> 16, on_written, until_reply);
  }

  void serve_readers() {
    node_.cancel(read_timer_);
    for (const Message& request : std::exchange(readers_, {})) reply_with_sum(request);
  }

  void reply_with_sum(const Message& request) {
    std::int64_t sum = 0;
    for (const auto& [index, total] : totals_)
      sum += std::max(total.replicated.value(), total.fetched);
    node_.reply(request, {{"type", "read_ok"}, {"value", sum}});
  }

  // Storing this node's total.

  void read_stored(NodeIndex index, std::function<void(std::int64_t)> callback) {
    const auto on_read = [callback](const Result<std::int64_t>& total) { callback(total.get()); };
    store_.read_or<std::int64_t>(node_.ids()[index], 0, on_read, until_reply);
  }

  void set_stored(std::int64_t total) {
    if (total > stored_) replica_.append(total);
    stored_ = total;
  }

  /// Stores all waiting adds with one write, unless a write is in progress.
  void write_waiting() {
    if (!writing_.empty() || waiting_.empty()) return;
    writing_ = std::exchange(waiting_, {});
    write(std::exchange(waiting_sum_, 0));
  }

  void write(std::int64_t sum) {
    const std::int64_t total = stored_ + sum;
    const auto on_reply = [this, sum, total](const RpcResult& result) {
      if (result.ok()) return acknowledge(total);
      // The store does not hold `stored_`. Either an earlier attempt has succeeded, and it holds
      // `total`, or a write from before a restart has arrived late, and the sum must be added to
      // that. If both would store the same total, it does not matter which one did.
      read_stored(node_.index(), [this, sum, total](std::int64_t stored) {
        if (stored == total) return acknowledge(total);
        stored_ = stored;
        write(sum);
      });
    };
    store_.cas(node_.id(), stored_, total, on_reply, until_reply);
  }

  void acknowledge(std::int64_t total) {
    set_stored(total);
    for (const Message& request : std::exchange(writing_, {}))
      node_.reply(request, {{"type", "add_ok"}});
    write_waiting();
  }

  Node& node_;
  Kv store_;

  std::map<NodeIndex, Total> totals_;
  std::vector<Message> readers_;  ///< reads that wait for a fetch
  TimerId read_timer_ = {};
  std::size_t pending_fetches_ = 0;

  std::int64_t stored_ = 0;       ///< this node's total in seq-kv
  std::vector<Message> waiting_;  ///< adds that wait for the next write
  std::int64_t waiting_sum_ = 0;
  std::vector<Message> writing_;  ///< adds in the write that is in progress

  Replica replica_;
};

}  // namespace glomers
