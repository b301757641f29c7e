#pragma once

// Chooses the keys for the kafka and transaction workloads.

#include <bit>
#include <cstdint>
#include <map>
#include <numeric>
#include <vector>

#include "glomers/random.hpp"

namespace eddy {

/// Draws reads and writes of keys like Elle's generator wr-txns. Each key of the pool is drawn
/// twice as often as the one before it. The values written to a key are 1, 2, 3, ...; after
/// `max_writes` writes, a new key replaces it.
class KeyPool {
 public:
  struct Access {
    bool is_write = false;
    std::int64_t key = 0;
    std::int64_t value = 0;  ///< only for a write
  };

  /// Starts with the keys 0 to key_count - 1. Both numbers must be positive.
  KeyPool(int key_count, int max_writes)
      : keys_(static_cast<std::size_t>(key_count)), next_key_(key_count), max_writes_(max_writes) {
    std::iota(keys_.begin(), keys_.end(), 0);
  }

  /// Returns a read or a write with equal probability.
  Access next(glomers::Random& random) {
    for (;;) {
      const bool is_write = random.chance(0.5);
      std::int64_t& key = keys_[draw_index(random)];
      if (!is_write) return {false, key, 0};
      std::int64_t& last = written_[key];
      if (last < max_writes_) return {true, key, ++last};
      written_.erase(key);
      key = next_key_++;
    }
  }

 private:
  /// Each additional leading zero of a random number is half as likely.
  std::size_t draw_index(glomers::Random& random) const {
    for (;;) {
      const auto zeros = static_cast<std::size_t>(std::countl_zero(random.next()));
      if (zeros < keys_.size()) return keys_.size() - 1 - zeros;
    }
  }

  std::vector<std::int64_t> keys_;
  std::int64_t next_key_;
  std::int64_t max_writes_;
  std::map<std::int64_t, std::int64_t> written_;  ///< the last value of each key
};

}  // namespace eddy
