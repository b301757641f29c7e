#pragma once

// The interface through which the explorer controls the order of events in a simulation.

#include <string>

#include "glomers/message.hpp"

namespace eddy {

using glomers::Message;

/// The network calls it around each delivery, and an in-process host around a node's timers.
class Scheduler {
 public:
  /// The fate of a message that its receiver is ready to handle.
  enum class Action { deliver, drop, duplicate, defer };

  virtual ~Scheduler() = default;

  /// Called when a receiver takes the message from its queue. before_delivery() follows later.
  virtual void on_dequeue(const Message& message) = 0;
  /// A deferred message waits for Network::release_deferred(), and skips after_delivery().
  virtual Action before_delivery(const Message& message, bool involves_client) = 0;
  virtual void after_delivery(const Message& message) = 0;

  /// Called when a node's timers are due. They do not run if it returns false.
  virtual bool before_timers(const std::string& node) = 0;
  virtual void after_timers(const std::string& node) = 0;
};

}  // namespace eddy
