#pragma once

#include <functional>
#include <string>
#include <vector>

#include "glomers/services.hpp"

namespace raft {

using namespace glomers;

/// A server's stable storage: an append-only list of records. Maelstrom has no disks, so the
/// records are kept in lin-kv, in batches under the keys raft/n1/0, raft/n1/1, and so on. Each key
/// is written once, and only after the key before it.
class Storage {
 public:
  using Done = std::function<void()>;

  explicit Storage(Node& node) : node_(node), kv_(lin_kv(node)) {}
  Storage(const Storage&) = delete;
  Storage& operator=(const Storage&) = delete;

  /// Calls back once, with the records that the server stored before it restarted.
  void open(std::function<void(const std::vector<Json>&)> opened);

  /// Calls `done` once this record and all earlier ones are stored. Callbacks run in order. A null
  /// record is not stored; it only waits for the earlier ones. Requires open() to have called back.
  void append(Json record, Done done);

 private:
  void read_batches();
  void add_batches(const std::map<std::size_t, Result<Json>>& batches);
  void fence();
  void write_batch();
  void create_next_key(const Json& batch, Node::RpcCallback callback);
  std::string key(std::size_t batch) const;

  Node& node_;
  Kv kv_;
  std::size_t batch_count_ = 0;  ///< read or written so far

  std::function<void(const std::vector<Json>&)> opened_;
  std::vector<Json> recovered_;

  bool is_writing_ = false;
  std::vector<Json> next_batch_;
  std::vector<Done> waiting_;  ///< for the next batch
};

}  // namespace raft
