#pragma once

#include <string>
#include <vector>

#include "tests/eddy/check/findings.hpp"

namespace eddy {

/// The first finding that is not strict-only, as "G1a: process 1 read 3 ...".
inline std::string first_finding(const CheckResult& result) {
  const std::vector<std::string> kinds = result.kinds();
  return kinds.empty() ? "" : kinds[0] + ": " + result.findings.at(kinds[0])[0].sentence.text;
}

inline std::vector<std::string> strict_only_kinds(const CheckResult& result) {
  std::vector<std::string> kinds;
  for (const auto& [kind, findings] : result.findings)
    if (findings[0].strict_only && findings[0].verdict != Verdict::valid) kinds.push_back(kind);
  return kinds;
}

}  // namespace eddy
