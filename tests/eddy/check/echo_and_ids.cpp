// The echo and unique-ids checkers.

#include <algorithm>
#include <map>
#include <utility>

#include "tests/eddy/check/checker.hpp"

namespace eddy {
namespace {

using Ops = std::vector<const Op*>;

/// Maelstrom's order of ids, in which 1 and 1.0 are equal. Throws UncheckableHistory.
struct IdOrder {
  bool operator()(const Json& a, const Json& b) const { return compare_values(a, b) < 0; }
};

/// Ids that were generated more than once, with the operations that returned them.
using Duplicates = std::map<Json, Ops, IdOrder>;

/// Returns [least, greatest]. Like Maelstrom's checker, throws UncheckableHistory if an id cannot
/// be compared with the least or greatest so far, even if that is the id itself.
Json range_of(const Ops& generated) {
  Json least;
  Json greatest;
  for (const Op* op : generated) {
    if (op == generated.front() || compare_values(op->value, least) < 0) least = op->value;
    if (op == generated.front() || compare_values(op->value, greatest) > 0) greatest = op->value;
  }
  return Json::array({least, greatest});
}

/// Returns the 48 most frequent duplicates as [id, count], sorted by id. Greater ids win ties.
Json most_frequent(const Duplicates& duplicates) {
  std::vector<std::pair<Json, Ops>> ids(duplicates.rbegin(), duplicates.rend());
  std::ranges::stable_sort(
      ids, [](const auto& a, const auto& b) { return a.second.size() > b.second.size(); });
  if (ids.size() > 48) ids.resize(48);
  Json list = Json::array();
  for (const auto& [id, ops] : Duplicates(ids.begin(), ids.end()))
    list.push_back(Json::array({id, ops.size()}));
  return list;
}

void explain_duplicate(const Json& id, const Ops& ops, CheckResult& result) {
  Sentence sentence("{} got the id {}, which {} had already received.", client_of(*ops[1]),
                    mention_value(id), client_of(*ops[0]));
  if (ops.size() > 2) sentence += Sentence(" It was generated {} times.", ops.size());
  if (is_long_integer(id) || (id.is_number() && id.get<double>() > 0x1p53))
    sentence += " It exceeds 2^53, beyond which a double rounds neighbouring integers to one.";
  result.add("duplicated", sentence);
}

/// Every echo that completed as ok or fail must have returned what was sent.
CheckResult check_echo(const History& history, const CheckOptions&) {
  CheckResult result;
  for (const auto& [request, reply] : completed_operations(history)) {
    if (reply.type == OpType::info) continue;
    const Json echoed = reply.value.is_object() ? reply.value.value("echo", Json()) : Json();
    if (same_value(request.value, echoed)) continue;
    const std::string got = reply.type == OpType::ok ? short_json(echoed)
                            : reply.error.is_null()  ? "an error"
                                                     : "the error " + short_json(reply.error);
    result.add("echo", Sentence("{} sent {} and got {}.", client_of(request), request.value, got));
  }
  result.metrics["error-count"] = result.count("echo");
  return result;
}

/// No id may be generated twice. The verdict is unknown if the ids cannot be ordered.
CheckResult check_unique_ids(const History& history, const CheckOptions&) {
  std::size_t attempted = 0;
  Ops generated;
  Interner numbers;
  std::vector<Ops> ops_by_id;
  for (const Op& op : history) {
    if (op.f != "generate") continue;
    if (op.type == OpType::invoke) ++attempted;
    if (op.type != OpType::ok) continue;
    generated.push_back(&op);
    const std::size_t number = numbers.intern(op.value);
    if (number == ops_by_id.size()) ops_by_id.emplace_back();
    ops_by_id[number].push_back(&op);
  }

  CheckResult result;
  result.metrics = {{"attempted-count", attempted}, {"acknowledged-count", generated.size()}};
  std::erase_if(ops_by_id, [](const Ops& ops) { return ops.size() < 2; });
  try {
    result.metrics["range"] = range_of(generated);
    Duplicates duplicates;
    for (const Ops& ops : ops_by_id) duplicates.emplace(ops[0]->value, ops);
    result.metrics["duplicated-count"] = duplicates.size();
    result.metrics["duplicated"] = most_frequent(duplicates);
    for (const auto& [id, ops] : duplicates) explain_duplicate(id, ops, result);
  } catch (const UncheckableHistory& error) {
    for (const Ops& ops : ops_by_id) explain_duplicate(ops[0]->value, ops, result);
    result.set_unknown(error.code,
                       error.sentence + ", so Maelstrom's checker cannot sort the ids.");
  }
  return result;
}

}  // namespace

Checker echo_checker() {
  return {.name = "echo", .operation_names = {"echo"}, .check = check_echo};
}

Checker unique_ids_checker() {
  return {.name = "unique-ids", .operation_names = {"generate"}, .check = check_unique_ids};
}

}  // namespace eddy
