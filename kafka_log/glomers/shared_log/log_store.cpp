#include "glomers/shared_log/log_store.hpp"

#include <algorithm>

namespace glomers::shared_log {
namespace {

std::string page_key(std::int64_t number) {
  return log_key_prefix + std::to_string(number);
}

}  // namespace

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
  kv_.cas(log_key_prefix + "tail", tail_, next, IfMissing::create, on_reply, until_reply());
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
    kv_.write(page_key(number), tail_.page(number), on_reply, until_reply());
  }
}

// Reading.

/// Going on without a malformed value would corrupt the state, so this waits for its repair.
template <class T>
void LogStore::read(const std::string& key, std::optional<T> fallback, RetryPolicy policy,
                    const std::function<void(const T&)>& done) {
  const auto on_reply = [=, this](const Result<T>& result) {
    if (result.failed_with(ErrorCode::key_does_not_exist)) {
      ensure(fallback.has_value(), "L2: a page is stored before it leaves the tail", key);
      return done(*fallback);
    }
    try {
      check(result.get());
    } catch (const std::exception& error) {
      node_.log("cannot use key " + key + " of lin-kv: " + error.what());
      node_.after_detached(1s, [=, this] { read(key, fallback, policy, done); });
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
  read<Segment>(log_key_prefix + "tail", Segment(), until_reply(), on_read);
}

void LogStore::read_pages(std::int64_t first, std::int64_t count,
                          std::function<void(const Segment&)> done) {
  const auto pages = std::make_shared<std::vector<Page>>(count + 1);  // and an empty open page
  const auto missing = std::make_shared<std::int64_t>(count);
  for (std::int64_t i = 0; i < count; ++i)
    read<Page>(page_key(first + i), std::nullopt, until_reply(count), [=, this](const Page& page) {
      (*pages)[i] = page;
      if (--*missing == 0) done({first, std::move(*pages), tail_.writer});
    });
}

// Snapshots.

void LogStore::write_snapshot(const Json& snapshot) {
  kv_.write(log_key_prefix + "snapshot", snapshot, [](const RpcResult&) {});
}

void LogStore::read_snapshot(const Kv::ReadCallback<LogSnapshot>& done) {
  kv_.read_or<LogSnapshot>(log_key_prefix + "snapshot", {}, done, until_reply(tail_.first_page));
}

// Timeouts.

/// A request that was repeated may mean loss or distance, so it is no sample (Karn's algorithm). A
/// small read that is sent only once tells the two apart.
void LogStore::measure_rtt(Time sent) {
  if (node_.now() - sent < until_reply().timeout) return rtt_.add(node_.now() - sent);
  const auto on_reply = [this, pinged = node_.now()](const RpcResult& result) {
    if (!result.failed_with(ErrorCode::timeout)) rtt_.add(node_.now() - pinged);
  };
  kv_.read<Json>(log_key_prefix + "ping", on_reply, {.timeout = max_log_timeout});
}

/// Many pages take longer than a round trip, and repeating the requests would only delay them more.
/// So each adds a tenth of the slack, in which 100 kB pass a link of 100 Mbit/s.
RetryPolicy LogStore::until_reply(std::int64_t pages) const {
  const Time transfer = std::min<std::int64_t>(pages, INT32_MAX) * timeout_slack / 10;
  const Time timeout = std::min(timeout_slack + rtt_.rto() + transfer, max_log_timeout);
  return {RetryPolicy::unlimited, timeout, std::min(4 * timeout, max_log_timeout)};
}

}  // namespace glomers::shared_log
