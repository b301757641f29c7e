#pragma once

#include <string>
#include <vector>

#include "tests/eddy/check/checker.hpp"
#include "tests/eddy/check/txn/txn_cycles.hpp"

namespace eddy {

/// What a consistency model forbids, besides what all of them forbid (see TxnVerdict).
struct ConsistencyModel {
  std::string name;
  Level level;  ///< no cycle within it
  bool forbids_internal = false;
  bool forbids_lost_update = false;
  bool forbids_causality = false;
};

const std::vector<ConsistencyModel>& consistency_models();

/// The valid names for CheckOptions::consistency_models.
Words consistency_model_names();

/// The name by which eddy knows a model, given any of its names in Elle ("PL-2" is
/// "read-committed"). Returns other names unchanged.
std::string canonical_model_name(const std::string& name);

/// Why eddy does not support a model that Elle has. Empty for any other name.
std::string why_unsupported(const std::string& name);

/// The verdict on a history of transactions: the anomalies that the requested models forbid.
class TxnVerdict {
 public:
  /// Throws std::invalid_argument for an unknown model.
  explicit TxnVerdict(const CheckOptions& options);

  /// Whether one of the models forbids the anomaly, which is not a cycle.
  bool forbids(const std::string& anomaly) const;
  /// The levels at which the models forbid cycles, as find_cycles() expects them.
  std::vector<Level> cycle_levels() const;

  /// Adds an anomaly if one of the models forbids it.
  void add(const std::string& anomaly, const Sentence& sentence, Json values);

  CheckResult result;

 private:
  std::vector<ConsistencyModel> models_;
};

}  // namespace eddy
