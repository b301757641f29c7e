#pragma once

#include <string>
#include <vector>

namespace mutants {

/// A piece of a source that a mutant replaces.
struct Edit {
  std::string mutant;
  std::string file;  ///< from the top of the project
  std::string old_text;
  std::string new_text;
};

struct Mutant {
  std::string name;
  std::vector<std::string> scenarios;  ///< each of them must find it
};

struct Scenario {
  std::string name;
  std::string words;  ///< options of eddy
};

/// What catalogue.txt contains.
struct Catalogue {
  std::vector<Scenario> scenarios;
  std::vector<Mutant> mutants;
  std::vector<Edit> edits;
};

/// Throws std::runtime_error with the line that is wrong.
Catalogue read_catalogue(const std::string& path);

}  // namespace mutants
