// The lin-kv checker. It checks each key separately, as Jepsen does.

#include <algorithm>
#include <set>
#include <utility>

#include "tests/eddy/check/checker.hpp"
#include "tests/eddy/check/lin_kv/linearizability.hpp"

namespace eddy {
namespace {

const Json& key_of(const Op& op) {
  if (!op.value.is_array() || op.value.empty()) throw OpError(op, "the value is not [key, value]");
  return op.value[0];
}

Json value_of(const Op& op) {
  return op.value.size() > 1 ? op.value[1] : Json();
}

/// Whether the reply says that the key has no value.
bool found_no_value(const Op& reply) {
  if (reply.type == OpType::ok) return reply.f == "read" && value_of(reply).is_null();
  return reply.type == OpType::fail && reply.f != "write" && reply.is_missing_key();
}

/// Whether the reply says something about the key's value that Maelstrom ignores.
bool is_overlooked(const Op& reply) {
  const bool is_refused_cas =
      reply.type == OpType::fail && reply.f == "cas" && reply.has_error("precondition-failed");
  return found_no_value(reply) || (is_refused_cas && value_of(reply).is_array());
}

/// Checks the operations on one key.
class KeyChecker {
 public:
  explicit KeyChecker(const Json& key) : key_(key) {}

  const Json& key() const { return key_; }

  void add(const Op& op, const Op* partner) {
    if (partner && !same_value(key_of(*partner), key_)) partner = nullptr;
    ops_.emplace_back(&op, partner);
  }

  /// Returns null if the key is linearizable, and otherwise its entry in the metric "keys".
  Json check(CheckResult& result) {
    try {
      const LinearizabilityResult found = search(/*strict=*/false);
      if (found.verdict == Verdict::invalid) return explain(found, result);
      if (found.verdict == Verdict::unknown)
        throw UncheckableHistory("too-many-orders", "too many operations were in flight at once");
    } catch (const UncheckableHistory& error) {
      result.add(error.code,
                 Sentence("key {} cannot be checked: {}.", mention_key(key_), error.sentence),
                 Symptom::other, Verdict::unknown);
      return {{"key", key_}, {"valid", "unknown"}, {"error", error.code}};
    }
    const auto is_ignored = [](const auto& each) { return is_overlooked(*each.first); };
    if (std::ranges::any_of(ops_, is_ignored)) check_strictly(result);
    return nullptr;
  }

 private:
  /// Checks a linearizable key again, this time with the replies that Maelstrom ignores.
  void check_strictly(CheckResult& result) const {
    KeyChecker strict(key_);
    strict.ops_ = ops_;
    const LinearizabilityResult found = strict.search(/*strict=*/true);
    if (found.verdict == Verdict::invalid) {
      const Op& stuck = *strict.completions_[*found.stuck];
      result.add_strict_only(found_no_value(stuck) ? "missing-key" : "wrong-refusal",
                             strict.describe(found));
    } else if (found.verdict == Verdict::unknown) {
      result.add_harmless("unchecked-refusals",
                          Sentence("the refusals for key {} were not checked: too many operations "
                                   "were in flight at once.",
                                   mention_key(key_)));
    }
  }

  /// If `strict`, the replies that Maelstrom overlooks count as reads.
  LinearizabilityResult search(bool strict) {
    for (const auto& [op, partner] : ops_) add_operation(*op, partner, strict);
    return check_linearizability(operations_, values_.intern(nullptr));
  }

  /// Throws UncheckableHistory where Maelstrom's checker throws.
  void add_operation(const Op& op, const Op* partner, bool strict) {
    if (op.type != OpType::invoke) {
      if (op.type == OpType::info || partner) return;
      throw UncheckableHistory("no-invocation",
                               client_of(op) + " ended an operation that never began");
    }
    if (indefinite_processes_.contains(op.process))
      throw UncheckableHistory("process-reused",
                               client_of(op) + " continued after an unknown outcome on this key");
    if (strict && partner && is_overlooked(*partner)) {
      RegisterOperation read = {RegisterOperation::Kind::read, values_.intern(nullptr)};
      if (!found_no_value(*partner))
        read = {RegisterOperation::Kind::refused_cas, 0, to_register_operation(*partner).from};
      read.call = static_cast<std::size_t>(op.index);
      read.ret = static_cast<std::size_t>(partner->index);
      operations_.push_back(read);
      completions_.push_back(partner);
    }
    if (partner && partner->type == OpType::fail) {
      if (same_value(op.value, partner->value)) return;
      throw UncheckableHistory(
          "fail-value-differs",
          Sentence("{} began with {} and failed with {}", client_of(op), op.value, partner->value));
    }
    const bool has_end = partner && partner->type == OpType::ok;
    if (partner && !has_end) indefinite_processes_.insert(op.process);
    RegisterOperation added = to_register_operation(has_end ? *partner : op);
    if (added.kind == RegisterOperation::Kind::read && (!has_end || value_of(*partner).is_null()))
      return;
    added.call = static_cast<std::size_t>(op.index);
    if (has_end) added.ret = static_cast<std::size_t>(partner->index);
    operations_.push_back(added);
    completions_.push_back(partner);
  }

  RegisterOperation to_register_operation(const Op& op) {
    const Json value = value_of(op);
    if (op.f == "read") return {RegisterOperation::Kind::read, values_.intern(value)};
    if (op.f == "write") return {RegisterOperation::Kind::write, values_.intern(value)};
    if (op.f != "cas")
      throw UncheckableHistory("unknown-f",
                               client_of(op) + " did something other than read, write or cas");
    if (!value.is_array() && !value.is_null())
      throw UncheckableHistory("not-a-list", Sentence("{} did a cas of {}, which is not [from, to]",
                                                      client_of(op), value));
    const Json from = value.size() > 0 ? value[0] : Json();
    const Json to = value.size() > 1 ? value[1] : Json();
    return {RegisterOperation::Kind::cas, values_.intern(to), values_.intern(from)};
  }

  /// Returns the last successful completion before this one, or null.
  const Op* previous_ok(const Op& op) const {
    const Op* previous = nullptr;
    for (const auto& [each, partner] : ops_)
      if (each->type == OpType::ok && each->index < op.index) previous = each;
    return previous;
  }

  /// Describes the read or cas that cannot be linearized.
  Sentence describe(const LinearizabilityResult& found) const {
    const RegisterOperation& stuck = operations_[*found.stuck];
    const Op& op = *completions_[*found.stuck];
    Strings held;
    for (const auto& [value, order] : found.orders)
      held.push_back(short_json(values_.value(value)));
    std::string seen = fmt::format("replaced {} in", short_json(values_.value(stuck.from)));
    if (stuck.kind == RegisterOperation::Kind::read)
      seen = fmt::format("read {} from", short_json(values_.value(stuck.value)));
    if (op.type == OpType::fail) seen = "got key-does-not-exist for";
    if (stuck.kind == RegisterOperation::Kind::refused_cas)
      seen = fmt::format("was refused a cas from {} on", short_json(values_.value(stuck.from)));
    Sentence sentence(
        "{} {} key {}, but no order of the operations allows that: the key held {} by then.",
        client_of(op), seen, mention_key(key_), join(held, " or "));
    if (const Op* const previous = previous_ok(op)) sentence += mention(*previous, "");
    return sentence;
  }

  /// Reports the operation that cannot be linearized, and returns the key's entry: "op" and
  /// "previous-ok" are the indices of its completion and of the one before. "orders" has an order
  /// for each value that the key may hold, as a list of [index of an invocation, resulting value].
  Json explain(const LinearizabilityResult& found, CheckResult& result) const {
    const Op& op = *completions_[*found.stuck];
    const Op* const previous = previous_ok(op);
    Json orders = Json::array();
    for (const auto& [value, order] : found.orders) {
      Json& steps = orders.emplace_back(Json::array());
      for (const auto& step : order)
        steps.push_back({operations_[step.op].call, values_.value(step.value)});
    }
    result.add("not-linearizable", describe(found));
    return {{"key", key_},
            {"valid", false},
            {"op", op.index},
            {"previous-ok", previous ? Json(previous->index) : Json()},
            {"orders", orders}};
  }

  Json key_;
  std::vector<std::pair<const Op*, const Op*>> ops_;  ///< each with its partner, or null
  std::set<std::int64_t> indefinite_processes_;       ///< processes with an unknown outcome
  Interner values_;
  std::vector<RegisterOperation> operations_;
  std::vector<const Op*> completions_;  ///< parallel to operations_
};

/// Each key must be linearizable. A failed operation is ignored. An operation with an unknown
/// outcome may take effect at any later time, or never.
CheckResult check_lin_kv(const History& history, const CheckOptions&) {
  Interner numbers;
  std::vector<KeyChecker> keys;
  for (const auto& [op, partner] : pair_ops(history)) {
    if (op.process == nemesis_process) continue;
    const std::size_t number = numbers.intern(key_of(op));
    if (number == keys.size()) keys.emplace_back(key_of(op));
    keys[number].add(op, partner);
  }
  // Maelstrom's checker sorts the keys, and fails if they are not comparable.
  if (keys.size() == 1 && keys[0].key().is_object())
    throw UncheckableHistory("not-comparable", "a key is an object, so the keys cannot be sorted");
  std::ranges::stable_sort(keys, [](const KeyChecker& a, const KeyChecker& b) {
    return compare_values(a.key(), b.key()) < 0;
  });

  CheckResult result;
  Json entries = Json::array();
  Json failures = Json::array();
  for (KeyChecker& key : keys) {
    Json entry = key.check(result);
    if (entry.is_null()) continue;
    if (entry["valid"] == false) failures.push_back(key.key());
    entries.push_back(std::move(entry));
  }
  result.metrics = {{"failures", failures}, {"keys", entries}};
  return result;
}

/// A key that was written must still have a value. check_lin_kv() decides if it is the right one.
void find_lost_keys(const FinalState& state, CheckResult& result) {
  std::map<Json, const Op*> writes;  // by key: the first
  for (const auto& [invocation, completion] : state.main_phase)
    if (completion.f == "write") writes.emplace(key_of(completion), &completion);
  for (const auto& [node, reads] : state.reads)
    for (const Op* read : reads)
      if (const Op* const write = writes[key_of(*read)]; write && found_no_value(*read))
        result.add(
            finding_kind::lost,
            Sentence("{} did not find key {} at the end, although {} had acknowledged it at {}.",
                     client_of(*read), mention_key(key_of(*read)), mention(*write, write->node),
                     format_seconds(write->time_ns)));
}

}  // namespace

Checker lin_kv_checker() {
  return {.name = "lin-kv",
          .operation_names = {"write", "cas"},
          .errors_are_answers = true,
          .check = check_lin_kv,
          .keys_of = [](const Op& op) { return std::vector<Json>(1, key_of(op)); },
          .find_lost_values = find_lost_keys};
}

}  // namespace eddy
