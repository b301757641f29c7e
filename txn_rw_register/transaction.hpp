#pragma once

// A transaction is an array of operations, each ["r", key, null] or ["w", key, value]. Both
// programs check and run it in the same way.

#include <functional>
#include <map>

#include "glomers/body.hpp"

namespace glomers {

using ReadRegister = std::function<Json(const Json& key)>;  ///< null if the key was never written
using WriteRegister = std::function<void(const Json& key, const Json& value)>;

/// Throws malformed-request unless the value is a transaction.
inline void check_txn(const Json& txn) {
  if (!txn.is_array()) throw_type_error("txn", "an array", txn);
  for (const Json& operation : txn)
    if (!operation.is_array() || operation.size() != 3 ||
        (operation[0] != "r" && operation[0] != "w"))
      throw_malformed("txn",
                      "must contain [\"r\" or \"w\", key, value], got " + truncated(operation));
}

/// Returns the transaction of a request, or throws malformed-request.
inline Json read_txn(const Message& request) {
  Json txn = read_field(request.body, "txn");
  check_size(txn, "field 'txn'");
  check_txn(txn);
  return txn;
}

/// A small transaction can read a large value many times. This aborts it without building its
/// result.
inline void check_read_size(const Json& txn, const ReadRegister& read) {
  constexpr std::size_t max_read_bytes = 4 * max_value_bytes;
  std::map<std::string, const Json*> written;
  std::size_t bytes = 0;
  for (const Json& operation : txn) {
    const Json*& value = written[to_text(operation[1])];
    if (operation[0] == "w")
      value = &operation[2];
    else
      bytes += footprint(value ? *value : read(operation[1]));
    if (bytes > max_read_bytes)
      throw RpcError(ErrorCode::abort,
                     "the reads exceed the limit of " + std::to_string(max_read_bytes) + " bytes");
  }
}

/// Runs a well-formed transaction, and returns it with the values that it has read. If it aborts,
/// it has written nothing.
inline Json run_txn(Json txn, const ReadRegister& read, const WriteRegister& write) {
  check_read_size(txn, read);
  for (Json& operation : txn) {
    if (operation[0] == "w")
      write(operation[1], operation[2]);
    else
      operation[2] = read(operation[1]);
  }
  return txn;
}

}  // namespace glomers
