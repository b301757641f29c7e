#include "tests/eddy/cli/suite_programs.hpp"

#include <unistd.h>

#include <cctype>
#include <optional>
#include <set>
#include <vector>

#include "tests/eddy/workloads/workload.hpp"

namespace eddy {
namespace {

/// Keywords that identify a challenge in a program's name. Each matches the beginning of a word, or
/// a whole word if it ends in a dash.
struct ChallengeNames {
  std::string number;
  std::string workload;
  Strings words;
  Strings parts = {};  ///< the word for part a, b, ...
};

const std::vector<ChallengeNames> challenge_names = {
    {"1", "echo", {"echo"}},
    {"2", "unique-ids", {"unique", "uid", "uuid", "guid", "id-", "ids-"}},
    {"3", "broadcast", {"broadcast"}, {"single", "multi", "fault", "efficient", "efficient"}},
    {"4", "g-counter", {"counter", "gcounter", "grow"}},
    {"5", "kafka", {"kafka", "log-", "logs-"}, {"single", "multi", "efficient"}},
    {"6", "txn-rw-register", {"txn", "transaction", "totally"}, {"single", "uncommit", "commit"}}};

/// Puts dashes around the words and numbers of a name: "03c_faultTolerant" is
/// "-3-c-fault-tolerant-".
std::string normalize_name(const std::string& name) {
  std::string text;
  unsigned char last = 0;
  for (const unsigned char c : name) {
    const bool continues = std::isdigit(c)   ? std::isdigit(last)
                           : std::isupper(c) ? std::isupper(last)
                                             : std::isalpha(last);
    last = c;
    if (!std::isalnum(c)) continue;
    if (!continues) text += '-';
    if (text.ends_with("-0")) text.pop_back();
    text += static_cast<char>(std::tolower(c));
  }
  return text + '-';
}

/// Returns the challenge that a normalized name refers to, or null. Words take precedence over
/// numbers, because some authors number their programs from 1 to 14.
const ChallengeNames* find_challenge(const std::string& name) {
  for (const ChallengeNames& challenge : challenge_names)
    for (const std::string& word : challenge.words)
      if (contains(name, '-' + word)) return &challenge;
  for (const ChallengeNames& challenge : challenge_names)
    if (contains(name, '-' + challenge.number + '-')) return &challenge;
  return nullptr;
}

/// Returns the letters of the parts that a normalized name mentions: "de" for "-3-d-3-e-".
/// Of several words, only the one for the latest part counts.
std::string part_letters(const std::string& name, const ChallengeNames& challenge) {
  std::string by_number, by_word;
  for (std::size_t i = 0; i < challenge.parts.size(); ++i) {
    const char letter = static_cast<char>('a' + i);
    if (contains(name, '-' + challenge.number + '-' + letter + '-')) by_number += letter;
    if (!contains(name, '-' + challenge.parts[i])) continue;
    if (i > 0 && challenge.parts[i] != challenge.parts[i - 1]) by_word.clear();
    by_word += letter;
  }
  return by_number.empty() ? by_word : by_number;
}

/// Returns how well a normalized name fits a part, from 0 for the best, or nothing if it does not.
std::optional<int> rank_name(const std::string& name, const std::string& part,
                             const std::string& workload) {
  for (const std::string& other : workload_names())
    if (other != workload && contains(name, '-' + other + '-')) return std::nullopt;
  const int general_rank = name == '-' + workload + '-' ? 1 : 2;
  const ChallengeNames* const challenge = find_challenge(name);
  if (!challenge || challenge->workload != workload)
    return contains(name, workload) ? std::optional(general_rank) : std::nullopt;

  // A part of the user's own table, such as "slow-network", gets the program for the last part.
  const bool has_letter = part.size() >= 2 && part.starts_with(challenge->number);
  const std::string letters = part_letters(name, *challenge);
  if (!has_letter) return letters.empty() ? general_rank : 3 + 'e' - letters.back();
  // A letter without a number rules out no part: `broadcast_c` may be written in C.
  if (letters.empty()) return name.ends_with(std::string{'-', part[1], '-'}) ? 0 : general_rank;
  if (contains(letters, part.substr(1, 1))) return 0;
  return letters[0] > part[1] ? std::optional(2 + letters[0] - part[1]) : std::nullopt;
}

}  // namespace

std::filesystem::path find_program(const std::filesystem::path& directory, const std::string& part,
                                   const std::string& workload) {
  std::set<std::pair<int, std::filesystem::path>> found;
  for (const auto& entry : std::filesystem::directory_iterator(directory)) {
    const std::filesystem::path& file = entry.path();
    if (!entry.is_regular_file() || access(file.c_str(), X_OK) != 0 || file.extension() == ".so")
      continue;
    // In "3.broadcast", what follows the dot is not an extension.
    const bool has_extension = file.extension().string().size() <= 4;
    const std::string name = normalize_name(has_extension ? file.stem() : file.filename());
    if (const auto rank = rank_name(name, part, workload))
      found.emplace(*rank, std::filesystem::absolute(file));
  }
  return found.empty() ? std::filesystem::path() : found.begin()->second;
}

}  // namespace eddy
