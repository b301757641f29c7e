#pragma once

#include "tests/eddy/check/txn/txn_cycles.hpp"

namespace eddy {

/// The transactions of a history over registers, and the order of versions as far as it is known.
TxnHistory read_register_txns(const History& history);
VersionOrder order_register_versions(const TxnHistory& history);

}  // namespace eddy
