#include "glomers/shared_log/log_store.hpp"

#include <algorithm>

namespace glomers {

LogStore::LogStore(Node& node, std::function<void(const Page&)> check)
    : node_(node), kv_(lin_kv(node)), check_(std::move(check)) {}

// Appending.

void LogStore::append(const Page& batches, std::function<void(bool)> done) {
  ensure(!batches.empty(), "L1: each change of the tail appends a batch");
  std::int64_t first = tail_.first_page;
  while (is_stored_.contains(first) && is_stored_[first]) ++first;  // L2
  Segment next = tail_.from_page(first);
  next.pages.back().insert(next.pages.back().end(), batches.begin(), batches.end());
  if (to_text(next.pages.back()).size() >= page_bytes) next.pages.emplace_back();
  next.writer = node_.index();

  const auto on_reply = [this, next, done, sent = node_.now()](const RpcResult& result) {
    measure_rtt(sent);
    if (result.ok()) {
      set_tail(next, sent);
      store_closed_pages();
    }
    done(result.ok());
  };
  kv_.cas("head", tail_, next, IfMissing::create, on_reply, until_reply());
}

void LogStore::set_tail(const Segment& tail, Time seen_at) {
  ensure(tail.end() >= tail_.end(), "L1: the log only grows");
  tail_ = tail;
  tail_seen_at_ = seen_at;
}

/// A closed page never changes, so it does not matter who writes it, how often, or how late.
void LogStore::store_closed_pages() {
  is_stored_.erase(is_stored_.begin(), is_stored_.lower_bound(tail_.first_page));
  for (std::int64_t number = tail_.first_page; number < tail_.open_page(); ++number) {
    if (!is_stored_.emplace(number, false).second) continue;
    const auto on_reply = [this, number](const RpcResult& result) {
      if (result.ok())
        is_stored_[number] = true;
      else
        is_stored_.erase(number);
    };
    kv_.write(number, tail_.page(number), on_reply, until_reply());
  }
}

// Reading.

/// Going on without a malformed value would corrupt the state, so this waits for its repair.
template <class T>
void LogStore::read(const Json& key, std::optional<T> fallback, RetryPolicy policy,
                    const std::function<void(const T&)>& done) {
  const auto on_reply = [=, this](const Result<T>& result) {
    if (result.failed_with(ErrorCode::key_does_not_exist)) {
      ensure(fallback.has_value(), "L2: a page is stored before it leaves the tail", key);
      return done(*fallback);
    }
    try {
      check(result.get());
    } catch (const std::exception& error) {
      node_.log("cannot use key " + to_text(key) + " of lin-kv: " + error.what());
      node_.after(1s, [=, this] { read(key, fallback, policy, done); });
      return;
    }
    done(result.get());
  };
  kv_.read<T>(key, on_reply, policy);
}

void LogStore::check(const Segment& segment) const {
  for (const Page& page : segment.pages) check(page);
}

void LogStore::read_tail(std::function<void()> done) {
  const auto on_read = [this, done, sent = node_.now()](const Segment& tail) {
    measure_rtt(sent);
    set_tail(tail, sent);
    done();
  };
  read<Segment>("head", Segment(), until_reply(), on_read);
}

void LogStore::read_pages(std::int64_t first, std::int64_t count,
                          std::function<void(const Segment&)> done) {
  const auto pages = std::make_shared<std::vector<Page>>(count + 1);  // and an empty open page
  const auto missing = std::make_shared<std::int64_t>(count);
  for (std::int64_t i = 0; i < count; ++i)
    read<Page>(first + i, std::nullopt, until_reply(), [=, this](const Page& page) {
      (*pages)[i] = page;
      if (--*missing == 0) done({first, std::move(*pages), tail_.writer});
    });
}

// Snapshots.

void LogStore::write_snapshot(const Json& snapshot) {
  kv_.write("snapshot", snapshot, [](const RpcResult&) {});
}

void LogStore::read_snapshot(const Kv::ReadCallback<LogSnapshot>& done) {
  kv_.read_or<LogSnapshot>("snapshot", {}, done, until_reply());
}

// Timeouts.

void LogStore::measure_rtt(Time sent) {
  const Time sample = node_.now() - sent;
  if (tail_seen_at_ == long_ago) rtt = std::min(rtt, sample);
  rtt += sample < until_reply().timeout ? (sample - rtt) / 8 : 2ms;
  rtt = std::min<Time>(rtt, 500ms);
}

RetryPolicy LogStore::until_reply() const {
  return {.attempts = RetryPolicy::unlimited, .timeout = 100ms + 4 * rtt};
}

}  // namespace glomers
