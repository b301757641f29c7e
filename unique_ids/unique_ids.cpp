// Challenge 2: generates ids that are unique in the whole cluster, without asking other nodes.

#include <cinttypes>
#include <cstdio>

#include "glomers/node.hpp"

using namespace glomers;

namespace {

/// Generates UUIDs of version 7 (RFC 9562, section 5.7):
///
///   48 bits  time in ms since 1970
///    4 bits  version: 7
///   12 bits  counter within the millisecond
///    2 bits  variant: binary 10
///   16 bits  the node's index
///   46 bits  random, drawn when the node starts
class UuidGenerator {
 public:
  UuidGenerator(std::uint64_t node_index, Random& random)
      : origin_(std::uint64_t{0b10} << 62 | (node_index & 0xffff) << 46 | random.next() >> 18) {}

  /// Returns an id that is greater (as a string) than all before. If the clock stands still or goes
  /// back, the time in the id moves on without it.
  std::string next(Time wall_clock) {
    time_and_counter_ =
        std::max(time_and_counter_ + 1, static_cast<std::uint64_t>(wall_clock / 1ms) << 12);
    char text[48];
    std::snprintf(text, sizeof text,
                  "%08" PRIx64 "-%04" PRIx64 "-7%03" PRIx64 "-%04" PRIx64 "-%012" PRIx64,
                  time_and_counter_ >> 28, time_and_counter_ >> 12 & 0xffff,
                  time_and_counter_ & 0xfff, origin_ >> 48, origin_ & 0xffffffffffff);
    return text;
  }

 private:
  std::uint64_t origin_;                ///< variant, index and random bits
  std::uint64_t time_and_counter_ = 0;  ///< 48 and 12 bits
};

void install(Node& node, const Json&) {
  const auto uuids = std::make_shared<std::optional<UuidGenerator>>();
  node.on_init([&node, uuids] { uuids->emplace(node.index(), node.random()); });
  node.on("generate", [&node, uuids](const Message& request) {
    const std::string id = (*uuids)->next(node.wall_clock());
    node.reply(request, {{"type", "generate_ok"}, {"id", id}});
  });
}

}  // namespace

Program glomers::node_program() {
  return {.name = "unique_ids",
          .description = "Generates unique ids (version 7 UUIDs).",
          .install = install,
          .guarantees = [](const Json&) { return Guarantees{CrashTolerance::durable}; }};
}
