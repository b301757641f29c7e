#include "glomers/shared_log/log_store.hpp"

#include "glomers/services.hpp"

namespace glomers::shared_log {
namespace {

const std::string tail_key = log_key_prefix + "tail";
const std::string snapshot_key = log_key_prefix + "snapshot";

std::string page_key(std::int64_t number) {
  return log_key_prefix + std::to_string(number);
}

}  // namespace

LogStore::LogStore(Node& node, std::function<void(const Page&)> check)
    : node_(node), kv_(node), check_(std::move(check)) {}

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
    if (result.ok()) {
      set_tail(next, sent);
      store_closed_pages();
    }
    done(result.ok());
  };
  Json cas = {{"type", "cas"}, {"key", tail_key}, {"from", tail_}, {"to", next}};
  cas["create_if_not_exists"] = true;
  kv_.call(std::move(cas), on_reply);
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
    kv_.call({{"type", "write"}, {"key", page_key(number)}, {"value", tail_.page(number)}},
             on_reply);
  }
}

// Reading.

/// Going on without a malformed value would corrupt the state, so this waits for its repair.
template <class T>
void LogStore::read(const std::string& key, std::optional<T> fallback,
                    const std::function<void(const T&)>& done) {
  const auto on_reply = [=, this](const RpcResult& result) {
    if (result.failed_with(ErrorCode::key_does_not_exist)) {
      ensure(fallback.has_value(), "L2: a page is stored before it leaves the tail", key);
      return done(*fallback);
    }
    T value;
    try {
      value = read_field<T>(result.get(), "value");
      check(value);
    } catch (const std::exception& error) {
      node_.log("cannot use key " + key + " of lin-kv: " + error.what());
      node_.after_detached(1s, [=, this] { read(key, fallback, done); });
      return;
    }
    done(value);
  };
  kv_.call({{"type", "read"}, {"key", key}}, on_reply);
}

void LogStore::check(const Segment& segment) const {
  for (const Page& page : segment.pages) check(page);
}

void LogStore::read_tail(std::function<void()> done) {
  const auto on_read = [this, done, sent = node_.now()](const Segment& tail) {
    set_tail(tail, sent);
    done();
  };
  read<Segment>(tail_key, Segment(), on_read);
}

void LogStore::read_pages(std::int64_t first, std::int64_t count,
                          std::function<void(const Segment&)> done) {
  const auto pages = std::make_shared<std::vector<Page>>(count + 1);  // and an empty open page
  const auto missing = std::make_shared<std::int64_t>(count);
  for (std::int64_t i = 0; i < count; ++i)
    read<Page>(page_key(first + i), std::nullopt, [=, this](const Page& page) {
      (*pages)[i] = page;
      if (--*missing == 0) done({first, std::move(*pages), tail_.writer});
    });
}

// Snapshots.

void LogStore::write_snapshot(const Json& snapshot) {
  lin_kv(node_).write(snapshot_key, snapshot, [](const RpcResult&) {});
}

void LogStore::read_snapshot(std::function<void(const Json&)> done) {
  kv_.call({{"type", "read"}, {"key", snapshot_key}}, [done](const RpcResult& result) {
    done(result.ok() ? result.get().value("value", Json()) : Json(LogSnapshot()));
  });
}

}  // namespace glomers::shared_log
