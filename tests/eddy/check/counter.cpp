// The g-counter and pn-counter checkers.

#include <algorithm>

#include "tests/eddy/check/checker.hpp"
#include "tests/eddy/check/faults.hpp"

namespace eddy {
namespace {

/// Returns the sum, clamped to 64 bits.
std::int64_t saturating_add(std::int64_t a, std::int64_t b) {
  std::int64_t sum = 0;
  if (!__builtin_add_overflow(a, b, &sum)) return sum;
  return a < 0 ? INT64_MIN : INT64_MAX;
}

[[noreturn]] void throw_overflow() {
  throw UncheckableHistory("sum-overflow", "a possible sum does not fit in 64 bits");
}

std::int64_t checked_add(std::int64_t a, std::int64_t b) {
  const std::int64_t sum = saturating_add(a, b);
  if (sum == INT64_MIN || sum == INT64_MAX) throw_overflow();
  return sum;
}

/// Returns the op's value. Throws UncheckableHistory `error` if it is not an integer.
std::int64_t integer_of(const Op& op, const char* error, const char* verb) {
  if (!is_integer(op.value))
    throw UncheckableHistory(
        error, Sentence("{} {} {}, which is not an integer", client_of(op), verb, op.value));
  if (!is_int64(op.value)) throw_overflow();
  return op.value.get<std::int64_t>();
}

struct Range {
  std::int64_t low;
  std::int64_t high;  ///< inclusive
};

/// Returns the sums that a final read may return, as ascending ranges that do not touch.
std::vector<Range> acceptable_sums(const History& history) {
  constexpr std::size_t max_ranges = 65'536;  // adds of 1, 3, 9, 27, ... each double the ranges
  std::int64_t acknowledged = 0;
  std::vector<std::int64_t> indefinite;
  for (const Op& op : history) {
    if (op.process == nemesis_process || op.f != "add") continue;
    if (op.type != OpType::ok && op.type != OpType::info) continue;
    const std::int64_t delta = integer_of(op, "non-integer-delta", "added");
    if (op.type == OpType::ok)
      acknowledged = checked_add(acknowledged, delta);
    else
      indefinite.push_back(delta);
  }
  std::vector<Range> sums = {{acknowledged, acknowledged}};
  for (const std::int64_t delta : indefinite) {
    std::vector<Range> all = sums;
    for (const auto& [low, high] : sums)
      all.push_back({checked_add(low, delta), checked_add(high, delta)});
    std::ranges::sort(all, [](Range a, Range b) { return a.low < b.low; });
    sums.clear();
    for (const Range& range : all)
      if (sums.empty() || range.low > sums.back().high + 1)
        sums.push_back(range);
      else
        sums.back().high = std::max(sums.back().high, range.high);
    if (sums.size() > max_ranges)
      throw UncheckableHistory("checker-failed",
                               "the adds with unknown outcomes allow too many different sums");
  }
  return sums;
}

/// Explains why `read` is not one of the acceptable sums.
Sentence explain_wrong_sum(const std::vector<Range>& sums, std::int64_t read) {
  const std::int64_t low = sums.front().low;
  const std::int64_t high = sums.back().high;
  if (low < read && read < high)
    return "no combination of the adds with unknown outcomes gives that sum.";
  if (low != high) return Sentence("the adds sum to at least {} and at most {}.", low, high);
  return Sentence("the adds sum to {}.", low);
}

/// Finds reads that are wrong whatever the order of the adds. Maelstrom checks only final reads.
/// The counter is only eventually consistent, so a read that merely lags is harmless.
void check_all_reads(const History& history, CheckResult& result) {
  std::int64_t least = 0;  // the range of sums that the adds invoked so far allow
  std::int64_t greatest = 0;
  std::map<std::int64_t, std::int64_t> own_adds;   // acknowledged, by process
  std::map<std::int64_t, std::int64_t> last_read;  // by process
  std::int64_t last_kill = INT64_MIN;              // its index
  for (const auto& [op, partner] : pair_ops(history)) {
    if (op.process == nemesis_process) {
      const FaultSpec* const fault = fault_begun_by(op);
      if (!fault || !fault->has(FaultSpec::kills)) continue;
      last_read.clear();  // a node that has lost its memory may lag behind for a while
      last_kill = op.index;
    } else if (op.f == "add" && is_int64(op.value)) {
      const auto delta = op.value.get<std::int64_t>();
      const bool has_failed = partner && partner->type == OpType::fail;
      std::int64_t& limit = delta < 0 ? least : greatest;
      if (op.type == OpType::invoke && !has_failed) limit = saturating_add(limit, delta);
      std::int64_t& own = own_adds[op.process];
      if (op.type == OpType::ok) own = saturating_add(own, delta);
    } else if (op.f == "read" && op.type == OpType::ok) {
      const Sentence who_read("{} read {}", client_of(op), op.value);
      if (!is_integer(op.value)) {
        result.add_strict_only("non-integer-read", who_read + ".");
        continue;
      }
      // An integer beyond 64 bits is also impossible.
      const std::int64_t value = is_int64(op.value) ? op.value.get<std::int64_t>() : INT64_MAX;
      if (value < least || value > greatest)
        result.add_strict_only(
            "impossible-read",
            Sentence("{}, but the adds so far allow only {} to {}.", who_read, least, greatest));
      if (least < 0) continue;  // the counter may go down
      if (const std::int64_t own = own_adds[op.process]; value < own)
        result.add_harmless(
            "own-add-missing",
            Sentence("{}, although its own acknowledged adds sum to {}.", who_read, own));
      // A read that was invoked before a kill may also have been answered before it.
      if (partner->index < last_kill) continue;
      const auto last = last_read.emplace(op.process, value).first;
      if (value < last->second)
        result.add_harmless("went-back", Sentence("{} after {}, although nothing was subtracted.",
                                                  who_read, last->second));
      last->second = value;
    }
  }
}

/// Every final read must return the sum of all acknowledged adds and any with unknown outcomes.
CheckResult check_counter(const History& history, const CheckOptions&) {
  std::vector<const Op*> final_reads;
  for (const Op& op : history) {
    if (op.process == nemesis_process || !op.final || op.type != OpType::ok) continue;
    integer_of(op, "non-integer-final-read", "read");
    final_reads.push_back(&op);
  }
  const std::vector<Range> sums = acceptable_sums(history);
  Json errors = Json::array();
  Json values = Json::array();
  Json acceptable = Json::array();
  for (const auto& [low, high] : sums) acceptable.push_back(Json::array({low, high}));
  CheckResult result;
  check_all_reads(history, result);
  const auto is_acceptable = [&](const Op* read) {
    const auto value = read->value.get<std::int64_t>();
    return std::ranges::any_of(sums,
                               [&](Range sum) { return sum.low <= value && value <= sum.high; });
  };
  for (const Op* read : final_reads) {
    values.push_back(read->value);
    if (is_acceptable(read)) continue;
    errors.push_back(to_json(*read));
    const auto value = read->value.get<std::int64_t>();
    Sentence sentence("{} read {} at the end, but {}", client_of(*read), read->value,
                      explain_wrong_sum(sums, value));
    const auto probe = std::ranges::find_if(final_reads, [&](const Op* op) {
      return op > read && op->phase == Phase::agreement && op->node == read->node &&
             is_acceptable(op);
    });
    if (probe != final_reads.end())
      sentence += Sentence(" The sum arrived too late: {} returned it at {}.",
                           mention(**probe, read->node), format_seconds((*probe)->time_ns));
    result.add("final-read", sentence,
               value < sums.back().high ? Symptom::low_sum : Symptom::other);
  }
  result.metrics = {{"error-count", errors.size()},
                    {"errors", errors},
                    {"final-reads", values},
                    {"acceptable", acceptable}};
  return result;
}

/// A read, and the sum of the acknowledged adds that were invoked after it had completed.
struct ReadAndLaterAdds {
  const Op* read = nullptr;
  std::int64_t later_adds = 0;
  std::int64_t least_final_sum = 0;
};

/// Returns the read that proves the highest final sum. It has no `read` if an add is negative.
ReadAndLaterAdds highest_proven_sum(const History& history, const CheckOptions& options) {
  ReadAndLaterAdds highest;
  std::int64_t last_kill = INT64_MIN;  // its index
  for (const auto& [op, partner] : pair_ops(history)) {
    if (op.process == nemesis_process) {
      const FaultSpec* const fault = fault_begun_by(op);
      if (!fault || !fault->has(FaultSpec::kills) || options.reads_survive_crashes) continue;
      highest = {};  // a read may have counted adds that were never acknowledged, and are now lost
      last_kill = op.index;
    } else if (op.f == "add" && op.type == OpType::invoke && is_int64(op.value)) {
      const auto delta = op.value.get<std::int64_t>();
      if (delta < 0) return {};
      if (!partner || partner->type != OpType::ok) continue;
      highest.later_adds = saturating_add(highest.later_adds, delta);
      highest.least_final_sum = saturating_add(highest.least_final_sum, delta);
    } else if (op.f == "read" && op.type == OpType::ok && !op.final && is_int64(op.value)) {
      const auto value = op.value.get<std::int64_t>();
      if (partner->index > last_kill && (!highest.read || value >= highest.least_final_sum))
        highest = {&op, 0, value};
    }
  }
  return highest;
}

/// An add with an unknown outcome can hide the loss of an acknowledged one, because the sum is the
/// same. But once a read has counted it, all later adds must come on top.
CheckResult check_growing_counter(const History& history, const CheckOptions& options) {
  CheckResult result = check_counter(history, options);
  const auto [read, later_adds, least_final_sum] = highest_proven_sum(history, options);
  if (!read || result.count("final-read") > 0 || result.count("impossible-read") > 0) return result;
  for (const Op& op : history)
    if (op.final && op.type == OpType::ok && op.process != nemesis_process &&
        op.value < least_final_sum)
      result.add(
          "lost-add",
          Sentence(
              "{} read {} at the end, but {} had read {} at {}, and the adds that were invoked "
              "and acknowledged after that sum to {}.",
              client_of(op), op.value, client_of(*read), read->value, format_seconds(read->time_ns),
              later_adds),
          Symptom::other, Verdict::invalid, /*strict_only=*/!options.reads_survive_crashes);
  return result;
}

std::vector<KeyedValue> counter_value(const Op& read) {
  return {KeyedValue{nullptr, read.value, &read}};
}

}  // namespace

Checker g_counter_checker() {
  return {.name = "g-counter",
          .operation_names = {"add"},
          .marks_final_reads = true,
          .check = check_growing_counter,
          .values_of = counter_value};
}

Checker pn_counter_checker() {
  return {.name = "pn-counter",
          .operation_names = {"add"},
          .marks_final_reads = true,
          .check = check_counter,
          .values_of = counter_value};
}

}  // namespace eddy
