#include "tests/eddy/check/txn/txn_history.hpp"

#include <utility>

namespace eddy {
namespace {

std::vector<MicroOp> read_micro_ops(const Op& op, TxnHistory& txns, const ReadMicroOp& read) {
  constexpr const char* expected = "must have a list of [function, key, value] as its value";
  std::vector<MicroOp> micro_ops;
  if (op.value.is_null()) return micro_ops;
  if (!op.value.is_array()) throw OpError(op, expected);
  for (const Json& json : op.value) {
    if (!json.is_array() || json.size() < 2) throw OpError(op, expected);
    MicroOp micro_op = read(op, json, txns);
    const bool says_nothing = op.type == OpType::invoke && !micro_op.is_write;
    if (!says_nothing) micro_ops.push_back(std::move(micro_op));
  }
  return micro_ops;
}

}  // namespace

int TxnHistory::version(const Json& key, const Json& value) {
  const std::size_t key_number = keys.number(key);
  if (key_number == versions_by_key_.size()) {
    versions_by_key_.emplace_back();
    version(key, nullptr);
  }
  const std::size_t value_number = values.number(value);
  const auto [number, is_new] =
      versions_by_key_[key_number].try_emplace(value_number, static_cast<int>(versions.size()));
  if (is_new) versions.push_back({static_cast<int>(key_number), value_number});
  return number->second;
}

TxnHistory read_txns(const History& history, bool has_lists, const ReadMicroOp& read_micro_op) {
  TxnHistory result;
  result.has_lists = has_lists;
  std::vector<std::vector<MicroOp>> micro_ops(history.size());
  for (std::size_t i = 0; i < history.size(); ++i)
    if (history[i].process != nemesis_process)
      micro_ops[i] = read_micro_ops(history[i], result, read_micro_op);

  const std::vector<std::size_t> pairs = pair_ops(history);
  for (std::size_t i = 0; i < history.size(); ++i) {
    if (history[i].type == OpType::invoke || pairs[i] == unpaired) continue;
    result.txns.push_back(
        {&history[pairs[i]], &history[i], std::move(micro_ops[pairs[i]]), std::move(micro_ops[i])});
  }
  for (std::size_t i = 0; i < history.size(); ++i) {
    const bool is_open = history[i].type == OpType::invoke && pairs[i] == unpaired;
    if (is_open && history[i].process != nemesis_process)
      result.txns.push_back({&history[i], nullptr, std::move(micro_ops[i]), {}});
  }
  return result;
}

bool is_txn(const Op& op, const char* write) {
  if (op.f != "txn" || !op.value.is_array() || op.value.empty()) return false;
  const auto& micro_ops = op.value.get_ref<const Json::array_t&>();
  return std::ranges::all_of(micro_ops, [&](const Json& micro_op) {
    return micro_op.is_array() && !micro_op.empty() && (micro_op[0] == "r" || micro_op[0] == write);
  });
}

}  // namespace eddy
