#include "tests/eddy/check/txn/txn_models.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <stdexcept>
#include <utility>

namespace eddy {

const std::vector<ConsistencyModel>& consistency_models() {
  constexpr Order data = Order::none;
  constexpr Order session = Order::process;
  constexpr Order strong = Order::realtime;
  static const std::vector<ConsistencyModel> models = {
      // name, level of the forbidden cycles, forbids: internal, lost-update, causality
      {"read-uncommitted", {Phenomenon::g0, data}, false, false},
      {"read-committed", {Phenomenon::g1c, data}, false, false},
      {"monotonic-atomic-view", {Phenomenon::g1c, data}, false, false},
      {"read-atomic", {Phenomenon::g1c, data}, true, false},
      {"causal-cerone", {Phenomenon::g1c, data}, true, false},
      {"cursor-stability", {Phenomenon::g1c, data}, false, true},
      {"repeatable-read", {Phenomenon::g2, data}, false, true},
      {"snapshot-isolation", {Phenomenon::nonadjacent, data}, true, true},
      {"serializable", {Phenomenon::g2, data}, true, true},
      {"strong-session-read-uncommitted", {Phenomenon::g0, session}, false, false},
      {"strong-session-read-committed", {Phenomenon::g1c, session}, false, false},
      {"causal", {Phenomenon::g1c, session}, true, false, true},
      {"strong-session-snapshot-isolation", {Phenomenon::nonadjacent, session}, true, true},
      {"strong-session-serializable", {Phenomenon::g2, session}, true, true},
      {"strong-read-uncommitted", {Phenomenon::g0, strong}, false, false},
      {"strong-read-committed", {Phenomenon::g1c, strong}, false, false},
      {"strong-snapshot-isolation", {Phenomenon::nonadjacent, strong}, true, true},
      {"strict-serializable", {Phenomenon::g2, strong}, true, true},
  };
  return models;
}

Words consistency_model_names() {
  Words names;
  for (const ConsistencyModel& model : consistency_models()) names.push_back(model.name);
  return names;
}

std::string canonical_model_name(const std::string& name) {
  static const std::map<std::string, std::string> canonical_names = {
      {"PL-1", "read-uncommitted"},
      {"PL-2", "read-committed"},
      {"PL-2.99", "repeatable-read"},
      {"PL-3", "serializable"},
      {"PL-CS", "cursor-stability"},
      {"PL-SI", "snapshot-isolation"},
      {"PL-SS", "strict-serializable"},
      {"conflict-serializable", "serializable"},
      {"strong-serializable", "strict-serializable"},
      {"strong-PL-1", "strong-read-uncommitted"},
      {"strong-PL-2", "strong-read-committed"},
      {"strong-session-PL-1", "strong-session-read-uncommitted"},
      {"strong-session-PL-2", "strong-session-read-committed"},
      // Elle finds the same anomalies for these models as for the others.
      {"PL-2L", "read-committed"},
      {"monotonic-view", "read-committed"},
      {"PL-MSR", "read-committed"},
      {"monotonic-snapshot-read", "read-committed"},
      {"prefix", "causal-cerone"},
  };
  const auto canonical = canonical_names.find(name);
  return canonical == canonical_names.end() ? name : canonical->second;
}

std::string why_unsupported(const std::string& name) {
  static const std::set<std::string> between_others = {
      "PL-2+", "consistent-view",     "PL-FCV", "forward-consistent-view",
      "PL-3U", "update-serializable", "ROLA",   "parallel-snapshot-isolation"};
  static const std::set<std::string> never_broken = {
      "view-serializable", "session-serializable", "1SR",  "linearizable",
      "sequential",        "writes-follow-reads",  "PRAM", "monotonic-reads",
      "monotonic-writes",  "read-your-writes"};
  const std::string start = fmt::format("the consistency model '{}' is not supported: ", name);
  if (between_others.count(name) > 0)
    return start + "it lies between read-committed and serializable, so use one of those";
  if (never_broken.count(name) > 0)
    return start + "Elle finds nothing against it in any history of transactions";
  return "";
}

TxnVerdict::TxnVerdict(const CheckOptions& options) {
  for (const std::string& name : options.consistency_models) {
    const auto& all = consistency_models();
    const auto model =
        std::ranges::find_if(all, [&](const auto& each) { return each.name == name; });
    if (model == all.end())
      throw std::invalid_argument(fmt::format("unknown consistency model '{}'; known: {}", name,
                                              joined(consistency_model_names(), ", ")));
    models_.push_back(*model);
  }
}

bool TxnVerdict::forbids(const std::string& anomaly) const {
  return std::ranges::any_of(models_, [&](const ConsistencyModel& model) {
    if (anomaly == "internal") return model.forbids_internal;
    if (anomaly == "lost-update") return model.forbids_lost_update;
    if (anomaly == "causality") return model.forbids_causality;
    if (anomaly == "cyclic-versions" || anomaly == "duplicate-elements") return true;
    return model.level.phenomenon >= Phenomenon::g1c;  // the others are dirty reads
  });
}

std::vector<Level> TxnVerdict::cycle_levels() const {
  std::vector<Level> levels;
  for (const Order order : {Order::none, Order::process, Order::realtime})
    for (const Phenomenon phenomenon :
         {Phenomenon::g0, Phenomenon::g1c, Phenomenon::nonadjacent, Phenomenon::g2})
      if (std::ranges::any_of(models_, [&](const auto& model) {
            return phenomenon <= model.level.phenomenon &&
                   (order == Order::none || order == model.level.order);
          }))
        levels.push_back({phenomenon, order});
  return levels;
}

void TxnVerdict::add(const std::string& anomaly, const Sentence& sentence, Json values) {
  if (forbids(anomaly)) result.add(anomaly, sentence, std::move(values));
}

}  // namespace eddy
