#pragma once

// Requests for the tests of key-value services.

#include "glomers/testing.hpp"

namespace glomers::kv_requests {

using Service = TestNode::Service;

inline Json ask(Service& service, const std::string& client, const Json& body) {
  return service({client, "service", body}).value();
}

inline Json read(const Json& key) {
  return {{"type", "read"}, {"key", key}};
}

inline Json write(const Json& key, const Json& value) {
  return {{"type", "write"}, {"key", key}, {"value", value}};
}

inline Json cas(const Json& key, const Json& from, const Json& to, bool create = false) {
  return {
      {"type", "cas"}, {"key", key}, {"from", from}, {"to", to}, {"create_if_not_exists", create}};
}

/// Returns the value that the client reads for the key "k", or -1 if the key does not exist.
inline int value_of_k(Service& kv, const std::string& client) {
  return ask(kv, client, read("k")).value("value", -1);
}

}  // namespace glomers::kv_requests
