#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tests/eddy/workloads/workload.hpp"

namespace eddy {

/// The load of lin-kv in a strict test. Maelstrom's load hides most wrong states: with five values,
/// a few writes with unknown outcomes explain any read, and a blind write repairs a replica that
/// has diverged. Here each value is written once, and nearly every change is a cas from the last
/// value seen. A replica that misses one link of this chain stays wrong until a client reads it.
class StrictKvGenerator {
 public:
  explicit StrictKvGenerator(const WorkloadOptions& options);

  Invocation next(int thread, Random& random);
  void observe(const Op& op);

  /// One client of each node reads every key. If the faults have left some kind of operation
  /// without a success, it also runs each kind on a new key.
  std::optional<FinalStep> next_final(int thread, Random& random);

 private:
  struct Key {
    Json value = nullptr;  ///< the last that a client has seen
    // Operations that are open or have unknown outcomes.
    int uncertain_writes = 0;
    int uncertain_cas = 0;
  };

  std::vector<Invocation> final_operations();

  int node_count_;
  std::vector<std::int64_t> active_;  ///< the keys that are being changed
  std::int64_t next_key_ = 0;
  std::int64_t next_value_ = 0;
  std::map<Json, Key> keys_;
  std::set<std::string> succeeded_;       ///< kinds of operations
  std::map<int, FinalGenerator> finals_;  ///< by thread
};

}  // namespace eddy
