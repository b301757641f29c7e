#pragma once

// Follows values and keys through the servers' messages. Every solution has its own message format,
// so these functions search the text, and they miss data that a node has compressed or hashed.

#include "tests/eddy/run.hpp"

namespace eddy {

inline bool is_service(const std::string& id) {
  return !id.starts_with('n');
}

/// Whether `accept(text_before, next_character)` holds for any occurrence of the token.
bool has_token(std::string_view json, const std::string& token, const auto& accept) {
  for (std::size_t at = json.find(token, 1); at != json.npos; at = json.find(token, at + 1))
    if (accept(json.substr(0, at), json[at + token.size()])) return true;
  return false;
}

/// Small values often equal a counter by chance, so this ignores fields that are named like one.
inline bool mentions_value(const MessageRecord& sent, const Json& value) {
  return has_token(sent.fields, to_text(value), [](std::string_view before, char next) {
    if (!contains(",]}\". "sv, next)) return false;
    if (!before.ends_with("\":")) return contains(",[\" "sv, before.back());
    return !has_any(before.substr(before.rfind('"', before.size() - 3)),
                    {"seq", "version", "clock", "count", "round", "hop", "ttl", "_id", "code"});
  });
}

/// The key may be part of a longer name, such as "log-9", but not of a node's name.
inline bool mentions_key(const MessageRecord& sent, const Json& key) {
  const std::string token = key.is_string() ? key.get<std::string>() : to_text(key);
  return has_token(sent.fields, token, [&](std::string_view before, char next) {
    const bool is_number = contains(":,["sv, before.back()) && contains(",]}"sv, next);
    return !contains("0123456789"sv, before.back()) && !contains("0123456789"sv, next) &&
           !before.ends_with("\"n") && !(is_number && key.is_string());
  });
}

struct Exchange {
  const MessageRecord* request;
  const MessageRecord* reply;
};

/// Returns the requests that were answered, in the order in which the replies were sent.
inline std::vector<Exchange> exchanges_of(const Run& run) {
  std::vector<Exchange> exchanges;
  std::map<std::tuple<std::string, std::string, std::string>, const MessageRecord*> requests;
  for (const MessageRecord& sent : run.messages) {
    const auto request = requests.find({sent.dest, sent.src, sent.in_reply_to});
    if (request != requests.end()) exchanges.push_back({request->second, &sent});
    if (sent.is_request() || is_service(sent.dest))  // a service replies even without a msg_id
      requests[{sent.src, sent.dest, sent.is_request() ? sent.msg_id : "null"}] = &sent;
  }
  return exchanges;
}

/// How the data of an operation has travelled from the operation's node to the other servers.
struct Spread {
  Spread(const Op& origin, const Run& run, const auto& has_data) {
    known_since[origin.node] = origin.invoked_at;
    for (const MessageRecord& sent : run.messages) {
      if (!knows(sent.src, sent.sent_at) || knows(sent.dest, sent.arrived_at) || !has_data(sent))
        continue;
      if (sent.arrived_at == never) {
        undelivered.push_back(&sent);
        continue;
      }
      known_since[sent.dest] = sent.arrived_at;
      paths[sent.dest] = paths[sent.src];
      paths[sent.dest].push_back(&sent);
    }
    std::erase_if(undelivered, [&](auto* sent) { return knows(sent->dest, never); });
  }

  bool knows(const std::string& server, Time time) const {
    return known_since.contains(server) && known_since.at(server) <= time;
  }

  std::map<std::string, Time> known_since;
  std::map<std::string, Messages> paths;  ///< the messages that first reached each server
  Messages undelivered;                   ///< the copies for servers that it never reached
};

/// A lost update: a write to a service whose sender had not seen the value that it replaced.
struct BlindWrite {
  const MessageRecord* write;
  const MessageRecord* overwritten;
  const MessageRecord* last_read;  ///< the reply to the sender's last read of the key, or null
  std::string key;                 ///< the key and its service, as in "sum" in lin-kv
};

inline std::vector<BlindWrite> blind_writes_of(const std::vector<Exchange>& exchanges) {
  struct Register {
    const MessageRecord* write = nullptr;  ///< the last request that changed the value
    Json value;
    std::map<std::string, Time> seen_since;  ///< by node
  };
  std::map<std::string, Register> registers;               // by key
  std::map<std::string, const MessageRecord*> last_reads;  // by key, and by node and key
  std::vector<BlindWrite> writes;
  for (const auto& [request, reply] : exchanges) {
    if (!is_service(reply->src)) continue;
    Json fields = from_text(request->fields);
    const std::string key = text(fields["key"], " in ", reply->src);
    const std::string& node = request->src;
    Register& state = registers[key];
    if (request->type == "read") {
      last_reads[key] = last_reads[node + key] = reply;
      if (reply->type == "read_ok" && reply->reply_source == ReplySource::newest_state)
        state.seen_since.emplace(node, reply->arrived_at);
    } else if (reply->type == "write_ok" || reply->type == "cas_ok") {
      const Json& value = fields[request->type == "cas" ? "to" : "value"];
      const auto seen = state.seen_since.find(node);
      const bool is_blind = seen == state.seen_since.end() || seen->second > request->sent_at;
      // Overwriting an initial 0 loses nothing.
      if (request->type == "write" && is_blind && state.write && state.value != 0)
        writes.push_back({request, state.write, last_reads[node + key], key});
      if (value != state.value) state = {request, value, {{node, reply->arrived_at}}};
    }
  }
  // Some nodes write to a key that nobody reads, only to make their next read from seq-kv fresh.
  std::erase_if(writes, [&](const BlindWrite& blind) { return !last_reads.contains(blind.key); });
  return writes;
}

}  // namespace eddy
