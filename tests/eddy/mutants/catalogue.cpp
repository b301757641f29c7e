#include "tests/eddy/mutants/catalogue.hpp"

#include <fstream>
#include <sstream>
#include <stdexcept>

namespace mutants {

Catalogue read_catalogue(const std::string& path) {
  Catalogue catalogue;
  std::string defaults;
  std::string file;
  std::ifstream in(path);
  std::string line;
  for (int number = 1; std::getline(in, line); ++number) {
    const std::string kind = line.substr(0, line.find(' '));
    const std::string rest = line.substr(std::min(kind.size() + 1, line.size()));
    std::istringstream words(rest);
    if (kind.empty() || kind == "#") continue;
    if (kind == "defaults") {
      defaults = rest;
    } else if (kind == "scenario") {
      Scenario& scenario = catalogue.scenarios.emplace_back();
      std::getline(words >> scenario.name, scenario.words);
      scenario.words = defaults + scenario.words;
    } else if (kind == "file") {
      file = rest;
    } else if (kind == "mutant") {
      Mutant& mutant = catalogue.mutants.emplace_back();
      words >> mutant.name;
      for (std::string name; words >> name;) mutant.scenarios.push_back(name);
    } else if (kind == "-" && !catalogue.mutants.empty()) {
      catalogue.edits.push_back({catalogue.mutants.back().name, file, rest, ""});
    } else if (kind == "+" && !catalogue.edits.empty()) {
      catalogue.edits.back().new_text = rest;
    } else {
      throw std::runtime_error(path + ':' + std::to_string(number) + ": not understood: " + line);
    }
  }
  return catalogue;
}

}  // namespace mutants
