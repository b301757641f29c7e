#include "tests/eddy/workloads/strict_generator.hpp"

#include <algorithm>

namespace eddy {
namespace {

// Limits for each key that keep the search for a linearization fast.
constexpr int max_uncertain_writes = 4;
constexpr int max_uncertain_cas = 100;

Invocation kv_operation(const char* f, const Json& key, const Json& value = nullptr) {
  return {f, Json::array({key, value})};
}

}  // namespace

StrictKvGenerator::StrictKvGenerator(const WorkloadOptions& options)
    : node_count_(static_cast<int>(options.nodes.size())) {
  while (next_key_ < std::max(2, options.concurrency / 20)) active_.push_back(next_key_++);
}

/// Draws the same numbers whatever the replies were, so that shrinking can leave out operations.
Invocation StrictKvGenerator::next(int /*thread*/, Random& random) {
  std::int64_t& active = active_[random.below(active_.size())];
  const auto any_key = random.below(static_cast<std::uint64_t>(next_key_));
  const auto kind = random.below(8);
  const std::int64_t value = next_value_++;
  if (kind == 0) return kv_operation("read", any_key);
  if (kind < 4) return kv_operation("read", active);

  const auto is_used_up = [](const Key& key) {
    return key.uncertain_cas >= max_uncertain_cas ||
           (key.value.is_null() && key.uncertain_writes >= max_uncertain_writes);
  };
  if (is_used_up(keys_[active])) active = next_key_++;
  const Key& key = keys_[active];
  // Only odd keys get blind writes, which expose a write that is applied twice.
  const bool is_blind = kind == 4 && active % 2 == 1 && key.uncertain_writes < max_uncertain_writes;
  if (key.value.is_null() || is_blind) return kv_operation("write", active, value);
  return kv_operation("cas", active, Json::array({key.value, value}));
}

void StrictKvGenerator::observe(const Op& op) {
  if (op.type == OpType::info) return;
  Key& key = keys_[op.value[0]];
  const int change = op.type == OpType::invoke ? 1 : -1;
  if (op.f == "write") key.uncertain_writes += change;
  if (op.f == "cas") key.uncertain_cas += change;
  if (op.type != OpType::ok) return;
  succeeded_.insert(op.f);
  key.value = op.value[1];
  if (op.f == "cas") key.value = op.value[1][1];
}

std::optional<FinalStep> StrictKvGenerator::next_final(int thread, Random& random) {
  if (thread >= node_count_) return std::nullopt;
  FinalGenerator& next = finals_[thread];
  if (!next) next = each_thread(final_operations());
  return next(thread, random);
}

std::vector<Invocation> StrictKvGenerator::final_operations() {
  std::vector<Invocation> operations;
  for (const auto& [name, key] : keys_) operations.push_back(kv_operation("read", name));
  if (succeeded_.size() < 3) {
    const std::int64_t key = next_key_++, first = next_value_++;
    operations.push_back(kv_operation("write", key, first));
    operations.push_back(kv_operation("cas", key, Json::array({first, next_value_++})));
    operations.push_back(kv_operation("read", key));
  }
  for (Invocation& operation : operations) operation.final = true;
  return operations;
}

}  // namespace eddy
