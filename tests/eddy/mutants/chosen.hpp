#pragma once

#include <cstdlib>
#include <string_view>

namespace mutants {

/// Whether this process runs with the mutant: GLOMERS_MUTANT names it.
inline bool chosen(std::string_view name) {
  static const char* const mutant = std::getenv("GLOMERS_MUTANT");
  return mutant != nullptr && name == mutant;
}

}  // namespace mutants
