#pragma once

#include <string>
#include <utility>
#include <vector>

#include "tests/eddy/check/checker.hpp"

namespace eddy {

/// A history with its workload and, perhaps, the result that is expected.
struct LabelledCase {
  std::string name;
  std::string workload;
  CheckOptions options;
  History history;
  Json expected;  ///< {"valid", ...}, or null
};

/// Reads {"name", "workload", "history", "options": {"consistency-models": [...]}, "expected"}.
/// Only the history is required; `workload` and `options` are the defaults. Throws HistoryError.
inline LabelledCase read_case(const Json& json, const std::string& workload,
                              const CheckOptions& options) {
  if (!json.is_object()) throw HistoryError("no JSON object");
  if (!json.contains("history")) throw HistoryError("no field `history`");
  LabelledCase labelled = {json.value("name", ""),
                           json.value("workload", workload),
                           options,
                           {},
                           json.value("expected", Json())};
  for (const Json& op : json["history"]) labelled.history.push_back(op_from_json(op));
  const Json models = json.value("options", Json::object()).value("consistency-models", Json());
  if (models.is_array())
    labelled.options.consistency_models = models.get<std::vector<std::string>>();
  else if (labelled.expected.contains("model"))
    labelled.options.consistency_models = {labelled.expected["model"].get<std::string>()};
  return labelled;
}

}  // namespace eddy
