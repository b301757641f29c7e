#include <algorithm>
#include <array>
#include <set>

#include "broadcast/causal_broadcast/link.hpp"
#include "glomers/random.hpp"
#include "tests/testing/catch.hpp"

using namespace glomers;
using namespace glomers::causal_broadcast;

namespace {

using Kind = LinkMessage::Kind;

/// One incarnation, and its end of a link.
struct End {
  explicit End(IncarnationId id) : log(id) {}

  LinkMessage send_new(int value) {
    log.append(value);
    return link.send();
  }

  EntryLog log;
  Link link{log};
};

/// Two ends that have heard from each other, and have the same state.
struct Ends {
  Ends() {
    b.link.receive(a.link.send());
    a.link.receive(b.link.send());
    b.link.receive(a.link.send());
  }

  End a{1};
  End b{2};
};

std::multiset<int> values_in(const std::vector<EntryRange>& ranges) {
  std::multiset<int> values;
  for (const EntryRange& range : ranges)
    for (const Json& value : range.values) values.insert(value.get<int>());
  return values;
}

}  // namespace

TEST_CASE_METHOD(Ends, "a delta carries the new entries, except those from its receiver") {
  b.link.receive(a.send_new(1));
  a.link.receive(b.send_new(2));
  const LinkMessage delta = a.send_new(3);
  CHECK(delta.kind == Kind::delta);
  CHECK(values_in(delta.ranges) == std::multiset{3});
}

TEST_CASE_METHOD(Ends, "a duplicate message changes nothing") {
  const LinkMessage first = a.send_new(1);
  b.link.receive(first);
  b.link.receive(a.send_new(2));
  CHECK(b.link.receive(first).empty());
  CHECK(b.link.send().ranges.empty());
  CHECK(b.link.receive(a.send_new(3)).size() == 1);
}

TEST_CASE_METHOD(Ends, "a probe is empty, and reveals a gap if entries were withheld") {
  const bool has_withheld = GENERATE(false, true);
  if (has_withheld) {
    a.log.append(1);
    a.link.withhold_entries();
  }
  const LinkMessage probe = a.link.send();
  CHECK(probe.kind == Kind::probe);
  CHECK(probe.ranges.empty());
  b.link.receive(probe);
  CHECK(b.link.needs_repair() == has_withheld);
}

TEST_CASE_METHOD(Ends, "B2: a delta without its base is not applied, and a catch-up follows") {
  b.link.receive(a.send_new(1));
  a.send_new(2);
  CHECK(b.link.receive(a.send_new(3)).empty());
  CHECK(b.link.needs_repair());
  a.link.receive(b.link.send());
  CHECK(!b.link.needs_repair());
  CHECK(a.link.needs_repair());

  a.link.withhold_entries();
  const LinkMessage catch_up = a.link.send();
  CHECK(catch_up.kind == Kind::catch_up);
  CHECK(values_in(catch_up.ranges) == std::multiset{2, 3});
  CHECK(b.link.receive(catch_up).size() == 2);
  CHECK(!a.link.needs_repair());
}

TEST_CASE_METHOD(Ends, "no NACK is sent for a gap that has already closed") {
  const std::array deltas = {a.send_new(1), a.send_new(2), a.send_new(3)};
  CHECK(b.link.receive(deltas[2]).empty());
  CHECK(b.link.receive(deltas[1]).empty());
  CHECK(b.link.receive(deltas[0]).size() == 3);
  CHECK(!b.link.send().nack);
}

TEST_CASE_METHOD(Ends, "a stale NACK gets no catch-up, but a lost catch-up is sent again") {
  a.send_new(1);
  b.link.receive(a.send_new(2));
  const LinkMessage with_nack = b.link.send();
  b.link.receive(a.send_new(3));
  const LinkMessage with_stale_nack = b.link.send();
  REQUIRE(with_stale_nack.nack);

  a.link.receive(with_nack);
  CHECK(a.link.send().kind == Kind::catch_up);
  a.link.receive(with_stale_nack);
  CHECK(!a.link.needs_repair());

  b.link.receive(a.link.send());
  a.link.receive(b.link.send());
  CHECK(b.link.receive(a.link.send()).size() == 3);
}

TEST_CASE_METHOD(Ends, "a NACK echoes the newest repair epoch, so that it is not taken as stale") {
  a.send_new(1);
  b.link.receive(a.send_new(2));
  const LinkMessage with_nack = b.link.send();
  b.link.receive(a.send_new(3));  // from the old epoch
  a.link.receive(with_nack);
  REQUIRE(a.link.send().kind == Kind::catch_up);  // lost
  b.link.receive(a.send_new(4));                  // from the new epoch

  a.link.receive(b.link.send());
  CHECK(b.link.receive(a.link.send()).size() == 4);
}

TEST_CASE("B1: a message does not omit what an earlier incarnation of its receiver has sent") {
  End fresh(3);
  fresh.link.receive(End(4).send_new(1));
  End restarted(5);
  fresh.link.receive(restarted.link.send());
  CHECK(fresh.link.send().kind == Kind::probe);
}

TEST_CASE_METHOD(Ends, "B2: a message for an earlier incarnation is not applied") {
  a.send_new(1);
  b.link.receive(a.link.send());
  a.link.receive(b.link.send());
  End restarted(3);
  CHECK(restarted.link.receive(a.link.send()).empty());
  CHECK(restarted.link.needs_repair());
}

TEST_CASE_METHOD(
    Ends, "P1: equal sequence numbers mean equal states only if one state contains the other") {
  const LinkMessage probe = a.link.send();
  b.link.receive(probe);
  CHECK(b.link.has_same_state(probe));

  b.log.append(1);
  b.link.receive(probe);
  CHECK(!b.link.has_same_state(probe));

  a.send_new(2);
  const LinkMessage with_equal_seq = a.link.send();
  b.link.receive(with_equal_seq);
  REQUIRE(with_equal_seq.seq == b.log.seq());
  CHECK(!b.link.has_same_state(with_equal_seq));
}

TEST_CASE("a node that gains any entry from a message gains the sender's whole state") {
  struct Sent {
    LinkMessage message;
    std::multiset<int> state;
  };
  const auto state_of = [](const End& end) { return values_in(end.log.ranges_after({})); };

  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    INFO("seed " << seed);
    Random random(seed);
    std::array<std::optional<End>, 2> ends;
    std::array<std::vector<Sent>, 2> sent_to;
    for (int step = 0; step < 100; ++step) {
      const std::size_t side = random.below(2);
      if (!ends[side] || random.chance(0.05)) ends[side].emplace(step);
      End& end = *ends[side];
      if (random.chance(0.3)) end.log.append(step);
      if (random.chance(0.1)) end.link.withhold_entries();
      if (random.chance(0.5)) sent_to[1 - side].push_back({end.link.send(), state_of(end)});

      const std::vector<Sent>& inbox = sent_to[side];
      if (inbox.empty()) continue;
      const Sent& sent = random.chance(0.7) ? inbox.back() : inbox[random.below(inbox.size())];
      if (!end.link.receive(sent.message).empty())
        REQUIRE(std::ranges::includes(state_of(end), sent.state));
      if (end.link.has_same_state(sent.message)) REQUIRE(state_of(end) == sent.state);
    }
  }
}
