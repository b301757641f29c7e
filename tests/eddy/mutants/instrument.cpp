// instrument CATALOGUE ROOT TARGET: copies each source that has mutants from ROOT to TARGET, with a
// choice between the old and the new text at run time, so that one build contains all mutants.

#include <filesystem>
#include <fstream>
#include <iostream>
#include <iterator>
#include <map>
#include <stdexcept>

#include "tests/eddy/mutants/catalogue.hpp"

namespace mutants {
namespace {

namespace fs = std::filesystem;

constexpr const char* overlap = "has another mutant that changes a part of this text";

[[noreturn]] void refuse(const Edit& edit, const std::string& why) {
  throw std::runtime_error("mutant " + edit.mutant + ": " + edit.file + ' ' + why + ":\n  " +
                           edit.old_text + "\nChange the mutant, or remove it");
}

/// Either text, an expression or statements. `otherwise` is the old one, or the choice that another
/// mutant has made of it.
std::string choice(const Edit& edit, const std::string& otherwise) {
  const std::string chosen = "::mutants::chosen(\"" + edit.mutant + "\")";
  if (edit.old_text.ends_with(';') || edit.old_text.ends_with('}'))
    return "{ if (" + chosen + ") { " + edit.new_text + " } else { " + otherwise + " } }";
  return "(" + chosen + " ? (" + edit.new_text + ") : (" + otherwise + "))";
}

std::string instrumented(const std::string& source, const std::vector<Edit>& edits) {
  std::map<std::size_t, std::pair<Edit, std::string>> choices;  // by position
  for (const Edit& edit : edits) {
    const std::size_t at = source.find(edit.old_text);
    if (at == std::string::npos) refuse(edit, "no longer contains this text");
    if (at != source.rfind(edit.old_text)) refuse(edit, "contains this text more than once");
    auto& [first, text] = choices.try_emplace(at, edit, edit.old_text).first->second;
    if (first.old_text != edit.old_text) refuse(edit, overlap);
    text = choice(edit, text);
  }
  std::string text =
      "#include \"tests/eddy/mutants/chosen.hpp\"\n#line 1 \"" + edits[0].file + "\"\n";
  std::size_t copied = 0;
  for (const auto& [at, replacement] : choices) {
    if (at < copied) refuse(replacement.first, overlap);
    text += source.substr(copied, at - copied) + replacement.second;
    copied = at + replacement.first.old_text.size();
  }
  return text + source.substr(copied);
}

std::string read(const fs::path& path) {
  std::ifstream in(path);
  return {std::istreambuf_iterator<char>(in), {}};
}

void run(const std::string& catalogue, const fs::path& root, const fs::path& target) {
  std::map<std::string, std::vector<Edit>> edits;  // by file
  for (const Edit& edit : read_catalogue(catalogue).edits) edits[edit.file].push_back(edit);
  for (const auto& [file, edits_of_file] : edits) {
    const std::string text = instrumented(read(root / file), edits_of_file);
    if (read(target / file) == text) continue;  // or it would be compiled again
    fs::create_directories((target / file).parent_path());
    std::ofstream(target / file) << text;
  }
}

}  // namespace
}  // namespace mutants

int main(int argc, char** argv) {
  try {
    if (argc != 4) throw std::runtime_error("usage: instrument CATALOGUE ROOT TARGET");
    mutants::run(argv[1], argv[2], argv[3]);
    return 0;
  } catch (const std::exception& error) {
    std::cerr << error.what() << '\n';
    return 1;
  }
}
