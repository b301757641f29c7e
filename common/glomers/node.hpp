#pragma once

#include <cstdint>
#include <functional>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "glomers/body.hpp"
#include "glomers/ensure.hpp"
#include "glomers/message.hpp"
#include "glomers/options.hpp"  // so that a node needs to include only this header
#include "glomers/random.hpp"
#include "glomers/replies.hpp"
#include "glomers/time.hpp"

namespace glomers {

/// A client gives up after 5 s and leaves the network, and Maelstrom stops listening to a node that
/// replies to a client that has left. So a reply is dropped if its request is older than this. The
/// margin covers delays that the node does not see.
constexpr Time default_reply_limit = 3500ms;

/// How many times a request is sent, and how long each attempt waits for a reply. An attempt also
/// fails if the reply is temporarily-unavailable or an indefinite error.
struct RetryPolicy {
  static constexpr int unlimited = std::numeric_limits<int>::max();

  int attempts = 1;
  Time timeout = 1s;      ///< of the first attempt; may be `never`
  Time max_timeout = 2s;  ///< the timeout doubles with each attempt until it reaches this
  /// If a retry fails, an earlier attempt may still have taken effect. So its error is reported as
  /// crash, unless the request changes nothing.
  bool is_read_only = false;
};

/// A Maelstrom node: calls the application's handlers, and keeps its timers and open requests.
///
///   int main() {
///     Node node;
///     node.on("echo", [&](const Message& request) {
///       node.reply(request, {{"type", "echo_ok"}, {"echo", request.body.at("echo")}});
///     });
///     return node.run();
///   }
///
/// Only run() does input and output. It is the node's host: it passes in messages and the time, and
/// takes out the messages to send. A unit test can take its place.
///
/// A handler may throw, and so may a callback that it passes to rpc(). The node then logs the
/// exception and replies to the request: with an RpcError as it is, and with crash for any other
/// exception, or for malformed-request in a callback. Only an InvariantError (ensure.hpp) or a lack
/// of memory terminates the node.
///
/// A callback may run after the handler has returned, so it must capture the request by value.
class Node {
 public:
  using Handler = std::function<void(const Message&)>;
  using RpcCallback = std::function<void(const RpcResult&)>;

  // For the application.

  /// Creates the node of this process.
  Node();

  /// Runs the node on standard input and output until the input ends. Returns the exit status: 0,
  /// or 255 after an InvariantError. A simulator may supply the time (lockstep.hpp).
  int run();

  /// Registers the handler for a type of message, before init. Each type has only one handler.
  void on(const std::string& type, Handler handler);

  /// The same for a message whose body is a struct (body.hpp): node.on<Add>(handler).
  template <class Body>
  void on(std::function<void(const Message&, const Body&)> handler) {
    on(Body::type, [handler](const Message& m) { handler(m, from_body<Body>(m.body)); });
  }

  /// Like on(), for a message that only other nodes may send. Clients get not-supported.
  void on_peer(const std::string& type, Handler handler);
  template <class Body>
  void on_peer(std::function<void(const Message&, const Body&)> handler) {
    on_peer(Body::type, [handler](const Message& m) { handler(m, from_body<Body>(m.body)); });
  }

  /// Calls back when the node knows its id, before it replies to init.
  void on_init(std::function<void()> callback);

  /// Calls back when the other nodes can be expected to run as well: at the first message after
  /// init, or after a few seconds.
  void on_ready(std::function<void()> callback);

  /// Replies to a request. Clients get only the first reply, and none if their request is older
  /// than the reply limit. The log shows the replies that were dropped.
  void reply(const Message& request, Json body);

  /// Whether a client's request can no longer get a reply, so that retrying for it is pointless.
  bool has_expired(const Message& request) const;

  /// Sets the reply limit, for clients that do not give up after 5 s. May be `never`.
  void set_reply_limit(Time limit) { reply_limit_ = limit; }

  /// Sends a message that needs no reply.
  void send(const std::string& dest, Json body);

  /// Sends a request. Calls back exactly once: with the reply, an error, or a timeout. With several
  /// attempts the request may be carried out more than once.
  void rpc(const std::string& dest, Json body, RpcCallback callback, RetryPolicy policy = {});

  /// Calls back once after the delay.
  TimerId after(Time delay, std::function<void()> callback);

  /// Calls back after each period, for as long as the node lives.
  void every(Time period, std::function<void()> callback);

  /// Cancels a timer of after(). Does nothing if it has run.
  void cancel(const TimerId& timer);

  /// Writes a line to the node's log.
  void log(const std::string& text) const;

  const std::string& id() const { return id_; }
  const std::vector<std::string>& ids() const { return ids_; }  ///< of all nodes of the cluster
  std::vector<std::string> peers() const;                       ///< ids() without this node
  std::size_t index() const { return index_; }                  ///< this node's position in ids()
  bool is_node(const std::string& id) const;                    ///< as opposed to a client

  Time now() const { return now_; }
  Time wall_clock() const { return now_ + options_.wall_clock_offset; }  ///< since 1970
  Random& random() { return random_; }

  /// Code that defers a callback stores the current request with it, and later calls it with
  /// run_as_handler(), so that an exception becomes the reply to that request. Null in a timer.
  using Request = std::shared_ptr<const Message>;
  Request current_request() const { return current_request_; }
  void run_as_handler(const Request& request, const std::function<void()>& f);

  // For the host.

  struct Options {
    std::uint64_t seed = 0;     ///< of random(); different each time a node starts
    Time wall_clock_offset{0};  ///< time since 1970 minus the host's clock
    std::function<void(const std::string& line)> log_sink = nullptr;
  };

  explicit Node(Options options);
  Node(const Node&) = delete;
  Node& operator=(const Node&) = delete;

  /// Keeps an object alive as long as the node, for hosts that have no main() to own it.
  void keep(std::shared_ptr<void> object);

  /// Handles a message. `received` is the earliest time at which it may have arrived, which is
  /// before `now` if the process was stopped.
  void deliver(Message message, Time now, Time received);
  void deliver(Message message, Time now) { deliver(std::move(message), now, now); }
  /// The same for a line of input. Logs and ignores one that is not a message.
  void deliver_line(std::string_view line, Time now, Time received);

  /// Runs the timers that are due. Must be called when next_due() is reached.
  void advance(Time now);
  std::optional<Time> next_due() const { return timers_.next_due(); }

  /// Returns the messages to send since the last call, in order.
  std::vector<Message> take_output();

 private:
  /// A request that was sent and has no reply yet.
  struct Call {
    std::string dest;
    Json body;
    RpcCallback callback;
    RetryPolicy policy;
    int attempts = 0;      ///< so far
    Request request = {};  ///< the one in whose handler rpc() was called
    TimerId timeout = {};
  };

  struct Output {
    Message message;
    Time expires = never;  ///< when its client may have left
  };

  bool initialized() const { return !id_.empty(); }
  void set_time(Time now);
  void handle(const Message& message);
  void handle_init(const Message& message);
  void become_ready();
  void fail(const Request& request, std::string_view prefix, const RpcError& error);
  void log_dropped(const std::string& client, const Json& reply) const;
  void attempt(std::int64_t msg_id);
  void handle_reply(const Message& reply);
  void finish(std::int64_t msg_id, const RpcResult& result);

  Options options_;
  Random random_;
  std::vector<std::shared_ptr<void>> kept_;
  std::string id_;
  std::vector<std::string> ids_;
  std::size_t index_ = 0;
  std::optional<std::int64_t> init_id_;  ///< Message::id of init
  Time now_{0};
  std::map<std::string, Handler> handlers_;
  std::vector<std::function<void()>> on_init_;
  std::vector<std::function<void()>> on_ready_;
  Request current_request_;
  Timers timers_;
  std::map<std::int64_t, Call> calls_;  ///< by msg_id
  std::int64_t last_msg_id_ = 0;
  Time reply_limit_ = default_reply_limit;
  /// Requests of clients without a reply, by client and msg_id, with the time of their arrival.
  std::map<std::pair<std::string, Json>, Time> unanswered_;
  std::vector<Output> output_;
};

}  // namespace glomers
