#pragma once

#include "tests/eddy/check/txn/transactions.hpp"

// The consistency models, and the anomalies that registers and lists have in common.

namespace eddy {

/// What a consistency model forbids, in addition to what every model forbids.
struct ConsistencyModel {
  std::string name;
  Strings aliases;  ///< Elle's other names, and models that Elle cannot distinguish from this one
  CycleClass forbidden_cycles;
  bool forbids_internal = false;
  bool forbids_lost_update = false;
  bool forbids_causality = false;
};

const std::vector<ConsistencyModel>& consistency_models();

/// Collects the anomalies that the requested models forbid.
class AnomalyCollector {
 public:
  /// Throws CheckerFailed for an unknown model.
  explicit AnomalyCollector(const CheckOptions& options);

  /// Whether one of the models forbids the anomaly. Does not apply to cycles.
  bool forbids(const std::string& anomaly) const;
  /// Returns the classes of cycles that the models forbid, sorted for find_cycles().
  std::vector<CycleClass> cycle_classes() const;

  /// Adds an anomaly if one of the models forbids it.
  void add(const std::string& anomaly, const Sentence& sentence);

  CheckResult result;

 private:
  std::vector<ConsistencyModel> models_;
};

/// Finds G1a, G1b, lost updates, causality violations and cycles, and adds them to what the
/// workload's checker has found. Returns the result with the metric "anomaly-types".
CheckResult check_txns(const TxnHistory& history, const VersionOrder& order,
                       AnomalyCollector& collector);

/// Finds reads that no causally consistent store can return.
void find_causality_violations(const TxnHistory& history, AnomalyCollector& collector);

}  // namespace eddy
