#include "tests/eddy/check/checker.hpp"

#include <stdexcept>
#include <utility>

namespace eddy {
namespace {

const std::vector<Checker>& built_in_checkers() {
  static const std::vector<Checker> checkers = {
      echo_checker(),  unique_ids_checker(),  broadcast_checker(), g_counter_checker(),
      kafka_checker(), rw_register_checker(), lin_kv_checker(),    list_append_checker(),
      g_set_checker(), pn_counter_checker()};
  return checkers;
}

/// Compares two integers of any length.
int compare_integers(const Json& a, const Json& b) {
  std::string x = dump_json(a);
  std::string y = dump_json(b);
  if (x.starts_with('-') != y.starts_with('-')) return x.starts_with('-') ? -1 : 1;
  if (x.starts_with('-')) std::swap(x, y);
  if (x.size() != y.size()) return x.size() < y.size() ? -1 : 1;
  return x.compare(y);
}

}  // namespace

Strings workload_names() {
  Strings names;
  for (const Checker& checker : built_in_checkers()) names.push_back(checker.name);
  return names;
}

const Checker& find_checker(const std::string& workload) {
  for (const Checker& checker : built_in_checkers())
    if (checker.name == workload) return checker;
  throw std::invalid_argument(fmt::format("there is no workload '{}'", workload));
}

void require_workload(const Checker& checker, const History& history) {
  const Op* foreign = nullptr;
  for (const Op& op : history) {
    if (checker.operation_names.empty() || contains(checker.operation_names, op.f)) return;
    if (op.process != nemesis_process && op.f != "read") foreign = &op;
  }
  if (foreign)
    throw HistoryError(fmt::format("this is not a history of {}, which has no operation `{}`",
                                   checker.name, foreign->f));
}

CheckResult check(const Checker& checker, const History& history, const CheckOptions& options) {
  const std::vector<Operation> completed = completed_operations(history);  // may throw HistoryError
  CheckResult result;
  try {
    result = checker.check(history, options);
  } catch (const UncheckableHistory& error) {
    result.set_unknown(error.code, Sentence("the checker gave up: {}.", error.sentence));
  } catch (const Json::exception& error) {
    throw InternalError(error.what());
  } catch (const std::logic_error& error) {
    throw InternalError(error.what());
  }
  for (const auto& [request, reply] : completed)
    if (checker.reply_matches && reply.type == OpType::ok &&
        !checker.reply_matches(reply.value, request.value))
      result.add_strict_only(finding_kind::mismatched_reply,
                             Sentence("{} requested {} and received {}.", client_of(reply),
                                      request.value, reply.value));
  return result;
}

int compare_values(const Json& a, const Json& b) {
  if (a.is_null() || b.is_null()) return (a.is_null() ? 0 : 1) - (b.is_null() ? 0 : 1);
  if (a.is_array() && b.is_array()) {
    if (a.size() != b.size()) return a.size() < b.size() ? -1 : 1;
    for (std::size_t i = 0; i < a.size(); ++i)
      if (const int order = compare_values(a[i], b[i]); order != 0) return order;
    return 0;
  }
  if (is_integer(a) && is_integer(b) && (is_long_integer(a) || is_long_integer(b)))
    return compare_integers(a, b);
  const bool same_type = (a.is_number() && b.is_number()) ||
                         (is_json_string(a) && is_json_string(b)) ||
                         (a.is_boolean() && b.is_boolean());
  if (!same_type)
    throw UncheckableHistory("not-comparable", Sentence("{} and {} cannot be compared", a, b));
  return a < b ? -1 : (b < a ? 1 : 0);
}

}  // namespace eddy
