#pragma once

// Limits the messages of a trial, so that nodes that flood the network or talk in circles cannot
// keep it from ending.

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <map>
#include <tuple>

#include "tests/eddy/cluster/network.hpp"

namespace eddy {

/// The budget grows with the nodes, the time and the operations. It does not depend on the machine.
class MessageBudget {
 public:
  enum class Status {
    within,
    review,  ///< the traffic is heavy, so the trial may not be worth finishing
    exceeded
  };

  MessageBudget(std::size_t node_count, double factor)
      : nodes_(static_cast<double>(node_count)), factor_(factor) {}

  /// Call for each message that is sent.
  Status spend(const Message& message, Time elapsed, std::size_t operations) {
    Tally& tally = tallies_[{message.src, message.dest, std::string(type_of(message.body))}];
    if (std::has_single_bit(++tally.count)) tally.example = message.body;

    const double seconds = glomers::to_ms(elapsed) / 1000;
    const auto ops = static_cast<double>(operations);
    const double spent = static_cast<double>(++spent_) / factor_;
    if (spent > 50'000 + nodes_ * (1000 * seconds + 100 * ops)) return Status::exceeded;
    is_heavy_ = spent > std::max({1000.0, nodes_ * 50 * seconds, nodes_ * 25 * ops});
    if (!is_heavy_ || spent_ < next_review_) return Status::within;
    next_review_ = spent_ + spent_ / 8;
    return Status::review;
  }

  bool is_heavy() const { return is_heavy_; }

  /// Names the commonest message, and the commonest in the other direction. `quote` abbreviates
  /// their bodies. Requires that a message has been sent.
  std::string commonest_exchange(std::string (*quote)(const Json&)) const {
    const auto count_of = [](const auto& entry) { return entry.second.count; };
    const auto& [route, tally] = *std::ranges::max_element(tallies_, {}, count_of);
    const auto& [src, dest, type] = route;
    Tally back;
    for (const auto& [other, each] : tallies_)
      if (std::get<0>(other) == dest && std::get<1>(other) == src && each.count > back.count)
        back = each;
    return fmt::format(
        "{} -> {} {}{}", src, dest, quote(tally.example),
        back.count == 0 ? "" : fmt::format(", {} -> {} {}", dest, src, quote(back.example)));
  }

  std::string describe() const {
    return fmt::format("eddy stopped the test after {} messages. The commonest exchange was {}.",
                       spent_,
                       commonest_exchange([](const Json& body) { return short_json(body); }));
  }

 private:
  struct Tally {
    std::size_t count = 0;
    Json example;
  };

  double nodes_;
  double factor_;
  std::uint64_t spent_ = 0;
  std::uint64_t next_review_ = 0;
  bool is_heavy_ = false;
  std::map<std::tuple<std::string, std::string, std::string>, Tally>
      tallies_;  ///< by link and type
};

}  // namespace eddy
