#pragma once

// Beyond challenge 6: transactions that are strictly serializable, and survive any crash.

#include "kafka_log/shared_log/shared_log.hpp"
#include "txn_rw_register/transaction.hpp"

namespace glomers {

/// Every node runs all transactions in the order of the shared log, so there are no conflicts that
/// could abort a transaction (as in Calvin: Thomson et al., 2012).
class SerializableTransactions {
 public:
  explicit SerializableTransactions(Node& node)
      : log_(node,
             {.apply = [this](const Json& txn) { return run(parse_txn(txn)); },
              .validate = parse_txn,
              .save = [this] { return registers_; },
              .load = [this](const Json& state) { registers_ = state.get<Json::object_t>(); }}) {
    // This workload's clients stay connected after a timeout, so the deadline needs no margin. It
    // still lets the log drop the transactions for which nobody is waiting.
    node.set_reply_deadline(5s);
    node.on("txn", [this, &node](const Message& request) {
      const auto reply = [&node, request](const Result<Json>& result) {
        if (!result.ok()) return node.reply(request, result.error().to_body());
        node.reply(request, {{"type", "txn_ok"}, {"txn", result.get()}});
      };
      log_.submit(read_field(request.body, "txn"), reply);
    });
  }

 private:
  Transaction run(const Transaction& txn) {
    const auto read = [this](const Json& key) { return registers_.value(to_text(key), Json()); };
    const auto [result, write_set] = run_txn(txn, read);
    for (const MicroOp& write : write_set) registers_[to_text(write.key)] = write.value;
    return result;
  }

  Json registers_ = Json::object();  ///< by key, as JSON text
  SharedLog log_;
};

}  // namespace glomers
