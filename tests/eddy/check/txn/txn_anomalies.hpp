#pragma once

#include <string>

#include "tests/eddy/check/txn/txn_models.hpp"

namespace eddy {

/// Finds the anomalies that registers and lists have in common, adds them to those that the
/// workload's checker has found, and returns the result with the figure "anomaly-types":
/// - G1a: an ok transaction read what a failed one wrote;
/// - G1b: it read what another transaction wrote and then overwrote itself;
/// - lost-update: several ok transactions read the same version of a key, then wrote the key;
/// - causality, if a model forbids it;
/// - cycles of transactions (txn_cycles.hpp).
CheckResult check_txns(const TxnHistory& history, const VersionOrder& order, TxnVerdict& verdict);

/// Finds the reads that no causally consistent store returns ("causality"). A transaction comes
/// before another one in causal order if it is earlier in the same process, if the other one read
/// what it wrote, or by way of others.
///
/// Lists must have all elements that were appended before their reader. Registers are judged by the
/// axiom of Biswas and Enea ("On the complexity of checking transactional consistency", OOPSLA
/// 2019): if t read what t1 wrote to a key, any other writer t2 of the key that comes before t must
/// come before t1 in the one order in which all writes are arbitrated, which must respect the
/// causal order. Null is older than all writes.
void find_causality_violations(const TxnHistory& history, TxnVerdict& verdict);

// Words and data for findings.

/// "wrote", or "appended" for lists
std::string wrote(const TxnHistory& history);
/// "c4 of n0 read 5 from key 9"; for lists "c4 of n0 read key 9 up to 5"
Sentence read_sentence(const TxnHistory& history, const Txn& txn, int version);
/// {"key", "value"}
Json values_of(const TxnHistory& history, int version);

}  // namespace eddy
