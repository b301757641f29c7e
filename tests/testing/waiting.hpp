#pragma once

#include <string>
#include <vector>

#include "glomers/testing.hpp"
#include "tests/testing/catch.hpp"

namespace glomers {

/// Runs the node until it sends something to `dest`, and returns those messages. Fails the test
/// unless that takes more than `min_wait`, and at most `max_wait`.
///
/// Choose the bounds from the purpose of the wait, so that tuning a constant does not fail the
/// test.
inline std::vector<Message> wait_for_messages(TestNode& t, const std::string& dest, Time min_wait,
                                              Time max_wait) {
  const Time start = t.now();
  std::vector<Message> messages = t.take_sent_to(dest);
  while (messages.empty()) {
    const Time due = Host(t.node()).next_due().value_or(never);
    REQUIRE(to_ms(due - start) <= to_ms(max_wait));
    t.advance(due - t.now());
    messages = t.take_sent_to(dest);
  }
  REQUIRE(to_ms(t.now() - start) > to_ms(min_wait));
  return messages;
}

}  // namespace glomers
