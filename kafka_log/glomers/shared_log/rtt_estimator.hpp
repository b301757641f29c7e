#pragma once

#include <algorithm>
#include <utility>

#include "glomers/time.hpp"

namespace glomers::shared_log {

/// Estimates a round-trip time and its variation as TCP does (RFC 6298), but starts from a small
/// variation, and leaves the bounds of a timeout to the caller.
class RttEstimator {
 public:
  /// If a round trip yields many samples, each must weigh less (RFC 7323, appendix G).
  void add(Time sample, std::int64_t samples_per_rtt = 1) {
    // Clock drift can make a sample negative, and a paused process can make it huge.
    sample = std::clamp<Time>(sample, 0s, 2 * srtt_ + 1s);
    if (std::exchange(is_first_, false)) srtt_ = sample;
    rttvar_ += (std::chrono::abs(sample - srtt_) - rttvar_) / (4 * samples_per_rtt);
    srtt_ += (sample - srtt_) / (8 * samples_per_rtt);
  }

  Time srtt() const { return srtt_; }
  /// The constant covers two timestamps that are rounded to milliseconds.
  Time margin() const { return 4 * rttvar_ + 2ms; }
  /// The retransmission timeout: few round trips take longer.
  Time rto() const { return srtt_ + margin(); }

 private:
  bool is_first_ = true;
  // Until the first sample: the slowest network in the challenges, on a machine that is a bit busy.
  Time srtt_ = 200ms;
  Time rttvar_ = 10ms;
};

}  // namespace glomers::shared_log
