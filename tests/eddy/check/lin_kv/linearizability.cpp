#include "tests/eddy/check/lin_kv/linearizability.hpp"

#include <algorithm>
#include <bitset>
#include <unordered_map>
#include <utility>

namespace eddy {
namespace {

/// A set of operations that are open at the same time. Each has a slot for as long as it is open.
using OpSet = std::bitset<256>;

/// A state that explains the history so far. In this file, a write may also be a cas.
struct Configuration {
  std::size_t value = 0;  ///< of the register
  OpSet linearized = {};  ///< writes that have taken effect but have not returned yet
  /// Open reads that have not found their value yet, and writes without an end that have taken
  /// effect. Each bit is a restriction: the read must still find its value, or the write cannot be
  /// used again. So a configuration subsumes another whose `pending` is a superset.
  OpSet pending = {};
  /// The last steps that led here, if they are kept.
  std::vector<LinearizabilityResult::Step> order = {};
};

/// A set of configurations in which none subsumes another.
class ConfigurationSet {
 public:
  /// Adds the configuration unless an existing one subsumes it. Returns whether it was added.
  bool add(const Configuration& added) {
    std::vector<Configuration>& alike = by_state_[{added.value, added.linearized}];
    for (const Configuration& other : alike)
      if ((other.pending & ~added.pending).none()) return false;
    std::erase_if(
        alike, [&](const Configuration& other) { return (added.pending & ~other.pending).none(); });
    alike.push_back(added);
    ++added_;
    return true;
  }

  std::size_t added() const { return added_; }

  std::vector<Configuration> all() const {
    std::vector<Configuration> configurations;
    for (const auto& [state, alike] : by_state_)
      configurations.insert(configurations.end(), alike.begin(), alike.end());
    return configurations;
  }

 private:
  using Key = std::pair<std::size_t, OpSet>;  ///< value and linearized

  struct Hash {
    std::size_t operator()(const Key& state) const {
      return std::hash<OpSet>()(state.second) + state.first;
    }
  };

  std::unordered_map<Key, std::vector<Configuration>, Hash> by_state_;
  std::size_t added_ = 0;
};

class Search {
 public:
  Search(const std::vector<RegisterOperation>& operations, std::size_t initial,
         std::size_t max_configurations, bool keeps_orders)
      : operations_(operations),
        max_configurations_(max_configurations),
        keeps_orders_(keeps_orders),
        earlier_equivalents_(operations.size()),
        slot_(operations.size()),
        configurations_(1, Configuration{initial}) {}

  LinearizabilityResult run() {
    std::vector<std::pair<std::size_t, std::uint32_t>> events;  // position and operation
    for (std::uint32_t op = 0; op < operations_.size(); ++op) {
      if (!operations_[op].ret && operations_[op].is_read_only()) continue;
      events.emplace_back(operations_[op].call, op);
      if (operations_[op].ret) events.emplace_back(*operations_[op].ret, op);
    }
    std::ranges::sort(events);
    for (const auto& [position, op] : events) {
      if (position == operations_[op].call) {
        if (used_slots_.all()) return {.verdict = Verdict::unknown};
        begin(op);
      } else if (const Verdict verdict = end(op); verdict != Verdict::valid) {
        return failure(verdict, op);
      }
    }
    return {};
  }

 private:
  void begin(std::uint32_t op) {
    while (used_slots_[slot_[op]]) ++slot_[op];
    used_slots_.set(slot_[op]);
    if (operations_[op].is_read_only()) {
      open_reads_.push_back(op);
      for (Configuration& configuration : configurations_) {
        configuration.pending.set(slot_[op]);
        settle_reads(configuration);
      }
      return;
    }
    if (!operations_[op].ret) {
      const auto equivalent = std::find_if(open_writes_.rbegin(), open_writes_.rend(), [&](auto i) {
        return are_equivalent(operations_[op], operations_[i]);
      });
      if (equivalent != open_writes_.rend()) earlier_equivalents_[op] = *equivalent;
    }
    open_writes_.push_back(op);
  }

  /// Finds all configurations in which `op` has taken effect, possibly after other open writes.
  Verdict end(std::uint32_t op) {
    ConfigurationSet found;
    // Those with few pending operations come first, because they subsume others.
    std::multimap<std::size_t, Configuration> next;
    const auto visit = [&](Configuration configuration) {
      if (!found.add(configuration) || has_taken_effect(op, configuration)) return;
      next.emplace(configuration.pending.count(), std::move(configuration));
    };
    for (const Configuration& configuration : configurations_) visit(configuration);
    while (!next.empty()) {
      if (found.added() > max_configurations_) return Verdict::unknown;
      const Configuration now = std::move(next.extract(next.begin()).mapped());
      for (const std::uint32_t write : open_writes_)
        if (can_follow(write, now)) visit(after(write, now));
    }
    configurations_ = found.all();
    const auto has_failed = [&](const Configuration& each) { return !has_taken_effect(op, each); };
    if (std::ranges::all_of(configurations_, has_failed)) return Verdict::invalid;
    std::erase_if(configurations_, has_failed);
    for (Configuration& configuration : configurations_) configuration.linearized.reset(slot_[op]);
    used_slots_.reset(slot_[op]);
    std::erase(open_reads_, op);
    std::erase(open_writes_, op);
    return Verdict::valid;
  }

  bool has_taken_effect(std::uint32_t op, const Configuration& configuration) const {
    return operations_[op].is_read_only() ? !configuration.pending.test(slot_[op])
                                          : configuration.linearized.test(slot_[op]);
  }

  bool can_follow(std::uint32_t write, const Configuration& now) const {
    if (!operations_[write].is_enabled(now.value)) return false;
    if (operations_[write].ret) return !now.linearized.test(slot_[write]);
    const std::optional<std::uint32_t>& equivalent = earlier_equivalents_[write];
    return !now.pending.test(slot_[write]) && (!equivalent || now.pending.test(slot_[*equivalent]));
  }

  Configuration after(std::uint32_t write, const Configuration& now) const {
    Configuration then = now;
    then.value = operations_[write].value;
    (operations_[write].ret ? then.linearized : then.pending).set(slot_[write]);
    add_step(then, write);
    settle_reads(then);
    return then;
  }

  /// Linearizes the open reads that match the register's value.
  void settle_reads(Configuration& configuration) const {
    for (const std::uint32_t read : open_reads_) {
      if (!operations_[read].is_enabled(configuration.value) ||
          !configuration.pending.test(slot_[read]))
        continue;
      configuration.pending.reset(slot_[read]);
      add_step(configuration, read);
    }
  }

  void add_step(Configuration& configuration, std::uint32_t op) const {
    constexpr std::size_t max_steps = 50;
    if (!keeps_orders_) return;
    std::vector<LinearizabilityResult::Step>& order = configuration.order;
    if (order.size() == max_steps) order.erase(order.begin());
    order.push_back({op, static_cast<std::uint32_t>(configuration.value)});
  }

  /// Equal writes without an end are interchangeable, so they are tried only in invocation order.
  static bool are_equivalent(const RegisterOperation& a, const RegisterOperation& b) {
    return !b.ret && a.kind == b.kind && a.value == b.value &&
           (a.kind != RegisterOperation::Kind::cas || a.from == b.from);
  }

  LinearizabilityResult failure(Verdict verdict, std::uint32_t op) const {
    LinearizabilityResult found = {.verdict = verdict, .stuck = op};
    for (const Configuration& configuration : configurations_)
      found.orders.try_emplace(configuration.value, configuration.order);
    return found;
  }

  const std::vector<RegisterOperation>& operations_;
  const std::size_t max_configurations_;
  const bool keeps_orders_;
  std::vector<std::optional<std::uint32_t>> earlier_equivalents_;  ///< by operation
  std::vector<std::size_t> slot_;  ///< by operation; free again after its end
  OpSet used_slots_;
  std::vector<std::uint32_t> open_writes_;
  std::vector<std::uint32_t> open_reads_;
  std::vector<Configuration> configurations_;
};

}  // namespace

LinearizabilityResult check_linearizability(const std::vector<RegisterOperation>& operations,
                                            std::size_t initial, std::size_t max_configurations) {
  // Tracking orders is slow, and they are only needed to explain a failure.
  const auto found = Search(operations, initial, max_configurations, /*keeps_orders=*/false).run();
  if (found.verdict != Verdict::invalid) return found;
  return Search(operations, initial, max_configurations, /*keeps_orders=*/true).run();
}

}  // namespace eddy
