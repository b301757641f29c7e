#pragma once

#include "tests/eddy/checkers/findings.hpp"
#include "tests/eddy/checkers/txn/txn_cycles.hpp"
#include "tests/eddy/history/history.hpp"
#include "tests/eddy/workloads/workload.hpp"

namespace eddy {

/// Judges transactions over registers by the requested models, as elle.rw-register with :wfr-keys?
/// does in Maelstrom. TXN.md lists the differences. Figure: "anomaly-types", the names of the
/// anomalies that a model forbids. Throws std::invalid_argument for an unknown model, and
/// HistoryError for an operation that is not a transaction.
CheckResult check_txn_rw_register(const History& history, const CheckOptions& options);

/// Judges how soon writes become visible: once all nodes could reach each other for 5 s, no read
/// may return null 5 s after a write to the register was acknowledged. Twenty mean latencies are
/// added.
CheckResult check_register_propagation(const History& history, const WorkloadOptions& options);

/// The transactions of a history over registers, and the order of versions as far as it is known.
TxnHistory read_register_txns(const History& history);
VersionOrder order_register_versions(const TxnHistory& history);

/// Judges transactions that append to lists and read whole lists, as Elle's list-append does
/// (Kingsbury and Alvaro, "Elle: inferring isolation anomalies from experimental observations",
/// 2020). A list shows the order in which its elements were appended, so all dependencies between
/// transactions are known except those of appends that nobody read.
///
/// The result is that of check_txn_rw_register(). A history in which no transaction depends on
/// another one is unknown.
CheckResult check_txn_list_append(const History& history, const CheckOptions& options);

}  // namespace eddy
