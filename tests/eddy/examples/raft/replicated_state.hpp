#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "tests/eddy/examples/raft/raft.hpp"
#include "tests/eddy/examples/raft/storage.hpp"

namespace raft {

/// A state that is the same on all nodes, because each applies the commands of one Raft log to it.
///
/// A client may ask any node. The node passes the request on to the leader until there is a reply.
/// The request carries the client's id and msg_id, so it is applied once, however often it arrives.
class ReplicatedState {
 public:
  /// Carries out a request and returns the body of the reply. The result may depend only on the
  /// state and the request. If it throws, nothing may have changed.
  using Execute = std::function<Json(const Json& request)>;

  /// To be constructed before the node receives `init`. A client gets a reply within `timeout`.
  ReplicatedState(Node& node, Time timeout, Execute execute);

  /// Accepts clients' requests of this type.
  void on(const std::string& type);

  /// The same for requests that do not change the state. They bypass the log.
  void on_read(const std::string& type);

 private:
  template <class Body>
  void pass_to_raft();
  void start(const std::vector<Json>& records);
  void ask_leader(const Message& request, Time deadline);
  void propose(const Message& order);
  void act();
  void apply(const Json& command);
  void serve_read(const Json& id);
  Json run(const Json& request) const;

  Node& node_;
  const Time timeout_;
  const Execute execute_;
  std::set<Json> read_types_;
  Storage storage_;
  std::optional<Raft> raft_;  ///< empty until the storage has been read
  TimerId timer_ = {};
  std::map<Json, Json> replies_;    ///< to all requests that have been applied, by their ids
  std::map<Json, Message> orders_;  ///< that have no reply yet, by the ids of their requests
};

}  // namespace raft
