#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "tests/eddy/check/findings.hpp"

// Decides whether the operations on one register are linearizable.

namespace eddy {

/// An operation on a register. Values are interned as numbers.
struct RegisterOperation {
  enum class Kind { read, write, cas, refused_cas };

  Kind kind = Kind::read;
  std::size_t value = 0;  ///< the value read or written; for a cas, the new value
  std::size_t from = 0;   ///< for a cas, the value that it requires
  std::size_t call = 0;   ///< position of its invocation in the history
  /// Position of its completion. Without one, it may take effect at any later time or never.
  std::optional<std::size_t> ret = {};

  /// Whether it can take effect if the register holds this value.
  bool is_enabled(std::size_t held) const {
    if (kind == Kind::refused_cas) return held != from;
    return kind == Kind::write || held == (kind == Kind::read ? value : from);
  }

  bool is_read_only() const { return kind == Kind::cas ? from == value : kind != Kind::write; }
};

struct LinearizabilityResult {
  struct Step {
    std::uint32_t op = 0;     ///< position in the list of operations
    std::uint32_t value = 0;  ///< the register's value afterwards
  };

  Verdict verdict = Verdict::valid;
  /// If the verdict is invalid: the first operation, by completion, that cannot be linearized.
  std::optional<std::size_t> stuck = {};
  /// For each value that the register may hold at that point, the last 50 steps that lead to it.
  std::map<std::size_t, std::vector<Step>> orders = {};
};

/// Searches for an order of the operations, each between its call and its end, that explains all of
/// them. `initial` is the register's initial value.
///
/// The search follows calls and ends through the history and keeps all configurations that explain
/// it so far: the value of the register and the open operations that have taken effect
/// (just-in-time linearization; G. Lowe, Testing for linearizability, 2017). The time is linear in
/// the number of operations, but exponential in those that are open at the same time. If there are
/// more than `max_configurations`, or more than 256 open operations, the verdict is unknown.
LinearizabilityResult check_linearizability(const std::vector<RegisterOperation>& operations,
                                            std::size_t initial,
                                            std::size_t max_configurations = 200'000);

}  // namespace eddy
