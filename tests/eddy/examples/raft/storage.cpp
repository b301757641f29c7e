#include "tests/eddy/examples/raft/storage.hpp"

#include <algorithm>
#include <memory>

namespace raft {
namespace {

/// Retries are safe because each key is written only once.
constexpr RetryPolicy until_reply = {
    .attempts = RetryPolicy::unlimited, .timeout = 250ms, .max_timeout = 250ms};

/// Few enough for lin-kv to reply within that timeout.
constexpr std::size_t max_parallel_reads = 128;

}  // namespace

void Storage::open(std::function<void(const std::vector<Json>&)> opened) {
  opened_ = std::move(opened);
  read_batches();
}

/// Each round reads more keys, so a short list takes few messages and a long one few round trips.
void Storage::read_batches() {
  const std::size_t count = std::min(4 * batch_count_ + 4, max_parallel_reads);
  const auto batches = std::make_shared<std::map<std::size_t, Result<Json>>>();
  for (std::size_t i = 0; i < count; ++i) {
    const auto on_read = [=, this](const Result<Json>& batch) {
      batches->emplace(i, batch);
      if (batches->size() == count) add_batches(*batches);
    };
    kv_.read<Json>(key(batch_count_ + i), on_read, until_reply);
  }
}

void Storage::add_batches(const std::map<std::size_t, Result<Json>>& batches) {
  for (const auto& [index, batch] : batches) {
    if (!batch.ok()) return fence();
    recovered_.insert(recovered_.end(), batch.get().begin(), batch.get().end());
    ++batch_count_;
  }
  read_batches();
}

/// The last write before the restart may still be in flight. An empty batch under its key makes it
/// fail. If that write wins the race, its batch is read like any other.
void Storage::fence() {
  create_next_key(Json::array(), [this](const RpcResult& result) {
    if (!result.ok()) return read_batches();
    ++batch_count_;
    opened_(std::exchange(recovered_, {}));
  });
}

void Storage::append(Json record, Done done) {
  if (!record.is_null()) next_batch_.push_back(std::move(record));
  waiting_.push_back(std::move(done));
  if (!is_writing_) write_batch();
}

void Storage::write_batch() {
  const std::vector<Done> callbacks = std::exchange(waiting_, {});
  if (next_batch_.empty()) {
    for (const Done& done : callbacks) done();
    return;
  }
  is_writing_ = true;
  create_next_key(std::exchange(next_batch_, {}), [this, callbacks](const RpcResult& result) {
    ensure(result.ok(), "only one process runs as this node");
    ++batch_count_;
    for (const Done& done : callbacks) done();
    is_writing_ = false;
    write_batch();
  });
}

/// A compare-and-set from a value to itself creates the key, and fails if it has another value.
void Storage::create_next_key(const Json& batch, Node::RpcCallback callback) {
  kv_.cas(key(batch_count_), batch, batch, glomers::IfMissing::create, std::move(callback),
          until_reply);
}

std::string Storage::key(std::size_t batch) const {
  return "raft/" + node_.id() + '/' + std::to_string(batch);
}

}  // namespace raft
