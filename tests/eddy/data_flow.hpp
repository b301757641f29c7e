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

/// A small value often equals a counter by chance, so this ignores fields like "seq" or "n0".
inline bool mentions_value(const MessageRecord& sent, const Json& value) {
  return has_token(sent.fields, to_text(value), [](std::string_view before, char next) {
    if (!contains(",]}\". "sv, next)) return false;
    if (!before.ends_with("\":")) return contains(",[\" "sv, before.back());
    const std::string_view name = before.substr(before.rfind('"', before.size() - 3));
    const bool is_node = name.starts_with("\"n") && contains("0123456789"sv, name[2]);
    return !is_node && !has_any(name, {"seq", "version", "clock", "count", "round", "hop", "ttl",
                                       "id\"", "code", "index", "offset", "from", "epoch"});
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
  Messages undelivered;                   ///< messages to servers that the data never reached
};

/// A lost update: a write to a service whose sender did not know the value that it replaced.
struct BlindWrite {
  const MessageRecord* write;
  const MessageRecord* overwritten;
  const MessageRecord* last_reply;  ///< the last reply that the sender got for this key, or null
  std::string key;                  ///< the key and its service, as in "sum" in lin-kv
};

inline std::vector<BlindWrite> blind_writes_of(const std::vector<Exchange>& exchanges) {
  using Version = std::pair<const MessageRecord*, Json>;  // a value, and a message that reveals it
  std::map<std::string, Version> current;                 // by key
  std::map<std::string, std::map<Time, Version>> heard;   // by node and key, then by arrival
  std::set<std::string> read_keys;
  std::vector<BlindWrite> writes;
  for (const auto& [request, reply] : exchanges) {
    const bool is_read = request->type == "read";
    if (!is_service(reply->src) || (!is_read && reply->type == "error")) continue;
    const std::string key = text(from_text(request->fields)["key"], " in ", reply->src);
    const Json value =
        from_text((is_read ? reply : request)->fields)[request->type == "cas" ? "to" : "value"];
    std::map<Time, Version>& news = heard[request->src + key];
    const auto later = news.upper_bound(request->sent_at);
    const Version known = later == news.begin() ? Version() : std::prev(later)->second;
    news[reply->arrived_at] = {reply, value};

    auto& [last_write, old_value] = current[key];
    // Nothing is lost if a node overwrites an initial 0, or raises its own total.
    if (request->type == "write" && last_write && known.second != old_value && old_value != 0 &&
        (request->src != last_write->src || value < old_value))
      writes.push_back({request, last_write, known.first, key});
    if (is_read) read_keys.insert(key);
    if (!is_read && value != old_value) current[key] = {request, value};
  }
  // Some nodes write to a key that nobody reads, only to make their next read from seq-kv fresh.
  std::erase_if(writes, [&](const BlindWrite& blind) { return !read_keys.contains(blind.key); });
  return writes;
}

}  // namespace eddy
