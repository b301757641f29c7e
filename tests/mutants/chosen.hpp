#pragma once

#include <cstdlib>
#include <string_view>

namespace mutants {

namespace shared_by_nodes {  // so that eddy need not load a module again for each node
inline const char* mutant() {
  static const char* const name = std::getenv("GLOMERS_MUTANT");
  return name;
}
}  // namespace shared_by_nodes

/// Whether this process runs with the mutant: GLOMERS_MUTANT names it.
inline bool chosen(std::string_view name) {
  const char* const mutant = shared_by_nodes::mutant();
  return mutant != nullptr && name == mutant;
}

}  // namespace mutants
