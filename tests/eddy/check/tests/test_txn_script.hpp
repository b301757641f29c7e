#pragma once

#include <sstream>
#include <string>

#include "tests/eddy/check/checker.hpp"
#include "tests/eddy/check/tests/test_script.hpp"

namespace eddy {

/// A history of transactions, one op per line:
///   0 invoke r x, w y 1      process 0 begins a transaction
///   0 ok r x 3, w y 1        its outcome: ok, fail or info; "r x" read null
///   1 txn w x 3              both at once, for a transaction that overlaps no other
/// Keys are words. Over lists the operations are "append x 3" and "r x [1,3]".
inline History txn_history(const std::string& text) {
  Script script;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    std::istringstream words(line);
    std::int64_t process = 0;
    std::string type;
    if (!(words >> process >> type)) continue;
    Json completed = Json::array();
    Json invoked = Json::array();
    for (std::string f, key; words >> f >> key;) {
      std::string value = "null";
      if (key.back() != ',') words >> value;
      if (key.back() == ',') key.pop_back();
      if (value.back() == ',') value.pop_back();
      completed.push_back(Json::array({f, key, Json::parse(value)}));
      invoked.push_back(Json::array({f, key, f == "r" ? Json() : completed.back()[2]}));
    }
    if (type == "invoke" || type == "txn") script.invoke(process, "txn", invoked);
    if (type == "ok" || type == "txn") script.ok(process, completed);
    if (type == "fail") script.fail(process);
    if (type == "info") script.info(process, completed);
  }
  return script.history();
}

/// Judges a txn_history() by a consistency model.
inline CheckResult check_script(const std::string& text, const std::string& model) {
  const bool has_lists = text.find("append") != std::string::npos;
  return check(find_checker(has_lists ? "txn-list-append" : "txn-rw-register"), txn_history(text),
               {{model}});
}

}  // namespace eddy
