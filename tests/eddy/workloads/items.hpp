#pragma once

// Finds the keys and values in the workloads' operations, so that eddy can follow them.

#include <string>
#include <vector>

#include "tests/eddy/history.hpp"
#include "tests/eddy/verdict.hpp"
#include "tests/eddy/wire.hpp"

namespace eddy {

/// Returns the items that a broadcast, a send or a transaction has asked its node to store.
inline std::vector<Item> items_sent(const Op& op) {
  if (op.f == "broadcast") return {{nullptr, op.argument}};
  if (op.f == "send") return {{op.argument[0], op.argument[1]}};
  std::vector<Item> items;
  if (op.f == "txn")
    for (const Json& micro_op : op.argument)
      if (micro_op[0] == "w") items.push_back({micro_op[1], micro_op[2]});
  return items;
}

/// Returns the items in the result of a broadcast's read, a poll or a transaction.
inline std::vector<Item> items_returned(const Op& op) {
  std::vector<Item> items;
  if (op.ok("read") && op.result.is_array())
    for (const Json& value : op.result) items.push_back({nullptr, value});
  if (op.commit)
    for (const auto& log : op.commit->polled.items())
      for (const Json& record : log.value()) items.push_back({log.key(), record[1]});
  if (op.ok("txn"))
    for (const Json& micro_op : op.result)
      if (micro_op[0] == "r" && !micro_op[2].is_null()) items.push_back({micro_op[1], micro_op[2]});
  return items;
}

/// Removes the other keys from the argument or the result of an operation on many keys.
inline Json only_key(const Json& key, const Op& op, const Json& json) {
  if (key.is_null() || op.f == "send" || (op.f == "txn" && !op.is_final)) return json;
  if (json.is_object())
    return json.contains(key) ? Json{{key, json.at(key.get<std::string>())}} : Json::object();
  Json items = Json::array();
  for (const Json& item : json)
    if ((item.is_array() ? item[1] : item) == key) items.push_back(item);
  return items;
}

}  // namespace eddy
