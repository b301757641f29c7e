#pragma once

// Follows the clients' data through the servers' messages. Every solution has its own message
// format, so we can only search the text. A match may be an unrelated number, such as a counter,
// and therefore never proves that the data has arrived.

#include <algorithm>
#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "tests/eddy/history.hpp"
#include "tests/eddy/lists.hpp"
#include "tests/eddy/run.hpp"
#include "tests/eddy/text.hpp"
#include "tests/eddy/time.hpp"
#include "tests/eddy/verdict.hpp"
#include "tests/eddy/wire.hpp"
#include "tests/eddy/workloads/items.hpp"

namespace eddy {

/// Whether the number occurs anywhere in the body, apart from the message ids. Null matches all.
inline bool mentions(const MessageRecord& sent, const Json& number) {
  return number.is_null() || contains(numbers_in(sent.type + sent.fields), unquoted(number));
}

inline bool mentions(const MessageRecord& sent, const Item& item) {
  return mentions(sent, item.value) && mentions(sent, item.key);
}

/// The first messages that mention an item, on its way from an operation to the other servers.
struct DataFlow {
  DataFlow(const Op& origin, const Item& item, const Run& run) {
    known_since[origin.node] = origin.arrived_at;
    for (const MessageRecord& sent : run.messages) {
      if (sent.arrived_at == never || !knows(sent.src, sent.sent_at) ||
          knows(sent.dest, sent.arrived_at) || !mentions(sent, item))
        continue;
      known_since[sent.dest] = sent.arrived_at;
      paths[sent.dest] = paths[sent.src];
      paths[sent.dest].push_back(&sent);
    }
  }

  bool knows(const std::string& server, Time time = never) const {
    return known_since.contains(server) && known_since.at(server) <= time;
  }

  std::map<std::string, Time> known_since;
  std::map<std::string, Messages> paths;  ///< by the server to which they lead
};

/// Says that no message to the reader's node had the value, if that is so. Nodes may compress their
/// data, so this also says nothing unless the search finds every value that the reader did return.
inline std::optional<std::string> describe_absence(const Json& value, const Op& reader,
                                                   const Run& run) {
  if (run.spoofed_message) return std::nullopt;
  const std::string number = to_text(value);
  std::set<std::string> numbers;
  bool is_an_id = false;
  for (const MessageRecord& sent : run.messages) {
    if (sent.dest != reader.node) continue;
    const std::string content = sent.type + sent.fields;
    for (const std::string_view other : numbers_in(content)) numbers.emplace(other);
    is_an_id |= contains(numbers_in(sent.msg_id + ' ' + sent.in_reply_to), number);
  }
  if (numbers.contains(number)) return std::nullopt;
  for (const Op& op : run.history)
    if (op.node == reader.node)
      for (const Item& item : items_sent(op)) numbers.insert(to_text(item.value));
  for (const Item& item : items_returned(reader))
    if (!numbers.contains(unquoted(item.value))) return std::nullopt;
  if (is_an_id)
    return text("The servers' messages to ", reader.node, " never contained the number ", number,
                ", except as a message id.");
  return text("No message to ", reader.node, " from another server ever contained the number ",
              number, '.');
}

/// Returns the request that a message answers, or else the message itself.
inline const MessageRecord& start_of_exchange(const MessageRecord& sent, const Run& run) {
  if (sent.request) return run.messages[*sent.request];
  for (std::size_t i = sent.index; sent.is_reply() && i > 0; --i)
    if (sent.answers(run.messages[i - 1])) return run.messages[i - 1];
  return run.messages[sent.index];
}

/// Returns the first reply to a request, or else the message itself.
inline const MessageRecord& end_of_exchange(const MessageRecord& sent, const Run& run) {
  for (std::size_t i = sent.index + 1; sent.is_request() && i < run.messages.size(); ++i)
    if (run.messages[i].answers(sent)) return run.messages[i];
  return run.messages[sent.index];
}

/// A request to a service, and its reply.
struct Call {
  const MessageRecord* request;
  const MessageRecord* reply;
  Json written = nullptr;  ///< null unless a write or a cas has succeeded
};

using Calls = std::vector<const Call*>;

/// Returns the calls in the order in which they ran, by a name such as: "sum" in lin-kv.
inline std::map<std::string, std::vector<Call>> calls_by_key(const Run& run) {
  std::map<std::string, std::vector<Call>> calls;
  for (const MessageRecord& reply : run.messages) {
    if (!reply.request) continue;
    const MessageRecord& request = run.messages[*reply.request];
    Json fields = from_text(request.fields);
    Call& call = calls[text(fields["key"], " in ", reply.src)].emplace_back(Call{&request, &reply});
    if (reply.reply_source == ReplySource::stale_state) continue;  // it has changed nothing
    if (reply.type == "write_ok") call.written = fields["value"];
    if (reply.type == "cas_ok") call.written = fields["to"];
  }
  return calls;
}

/// A key in a service, as of the moment when a node computed an operation's result.
struct KeyHistory {
  std::string name;
  Calls replies = {};  ///< those that the node had received, of which there is at least one
  Calls writes = {};   ///< by any node
};

/// Returns the keys that the node asked for during the operation, or else before it, latest first.
/// If the workload's `key` is 9, this includes "log-9" and "root", but not "log-8".
inline std::vector<KeyHistory> keys_used_by(const Op& op, const Json& key,
                                            const std::map<std::string, std::vector<Call>>& calls) {
  const Time end = op.commit ? op.commit->sent_at : op.completed_at;
  std::vector<KeyHistory> during;
  std::vector<KeyHistory> before;
  for (const auto& [name, list] : calls) {
    const std::vector<std::string_view> numbers = numbers_in(name);
    if (!key.is_null() && !numbers.empty() && !contains(numbers, unquoted(key))) continue;
    KeyHistory used = {name};
    for (const Call& call : list) {
      if (call.reply->dest == op.node && call.reply->arrived_at <= end)
        used.replies.push_back(&call);
      if (!call.written.is_null() && call.reply->sent_at <= end) used.writes.push_back(&call);
    }
    if (!used.replies.empty())
      (used.replies.back()->request->sent_at >= op.invoked_at ? during : before).push_back(used);
  }
  std::vector<KeyHistory>& keys = during.empty() ? before : during;
  std::ranges::sort(keys, std::greater(),
                    [](const KeyHistory& used) { return used.replies.back()->reply->index; });
  return first_n(5, keys);
}

}  // namespace eddy
