#pragma once

#include "tests/eddy/check/txn/transactions.hpp"

// The consistency models, and the anomalies that registers and lists have in common.

namespace eddy {

/// A consistency model and the anomalies that it forbids, besides those that all models forbid.
struct ConsistencyModel {
  std::string name;
  Strings aliases;  ///< Elle's other names, and models that Elle cannot distinguish from this one
  CycleClass forbidden_cycles;
  bool forbids_internal = false;
  bool forbids_lost_update = false;
  bool forbids_causality = false;

  bool forbids_dirty_reads() const { return forbidden_cycles.phenomenon >= Phenomenon::g1c; }
};

const std::vector<ConsistencyModel>& consistency_models();

/// Adds G1a, G1b, lost updates, causality violations and cycles to the anomalies that the
/// workload's checker has found. Returns those that the requested models forbid, with the metric
/// "anomaly-types". Throws UncheckableHistory for an unknown model.
CheckResult check_txns(const TxnHistory& history, const VersionOrder& order,
                       const CheckOptions& options, CheckResult result);

/// Finds reads that no causally consistent store can return.
void find_causality_violations(const TxnHistory& history, CheckResult& result);

}  // namespace eddy
