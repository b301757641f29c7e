#include "tests/eddy/cli/suite_programs.hpp"

#include <unistd.h>

#include <algorithm>
#include <cctype>
#include <optional>
#include <set>
#include <vector>

#include "tests/eddy/workloads/workload.hpp"

namespace eddy {
namespace {

struct ChallengeNames {
  const char* number;
  const char* workload;
  Words words;  ///< a word of the program's name begins with one of these
  std::vector<std::pair<std::string, const char*>> parts = {};  ///< words that stand for letters
};

const std::vector<ChallengeNames> challenge_names = {
    {"1", "echo", {"echo"}},
    {"2", "unique-ids", {"unique", "uid", "uuid", "guid", "id"}},
    {"3",
     "broadcast",
     {"broadcast"},
     {{"single", "a"}, {"multi", "b"}, {"fault", "c"}, {"efficient", "de"}}},
    {"4", "g-counter", {"counter", "gcounter", "grow"}},
    {"5", "kafka", {"kafka", "log"}, {{"single", "a"}, {"multi", "b"}, {"efficient", "c"}}},
    {"6",
     "txn-rw-register",
     {"txn", "transaction", "totally"},
     {{"single", "a"}, {"uncommitted", "b"}, {"committed", "c"}}}};

/// Splits a name into lower-case words and numbers: "03c_faultTolerant" is 3, c, fault, tolerant.
Words words_of_name(const std::string& name) {
  Words words;
  unsigned char last = 0;
  for (const unsigned char c : name) {
    const bool continues = std::isdigit(c)   ? std::isdigit(last)
                           : std::isupper(c) ? std::isupper(last)
                                             : std::isalpha(last);
    last = c;
    if (!std::isalnum(c)) continue;
    if (!continues) words.emplace_back();
    if (words.back() == "0") words.back().clear();
    words.back() += static_cast<char>(std::tolower(c));
  }
  return words;
}

bool has_word_starting_with(const Words& words, const std::string& prefix) {
  return std::ranges::any_of(words, [&](const auto& word) { return word.starts_with(prefix); });
}

/// The challenge that the name is about; null if there is none. Words count more than numbers, as
/// some authors number their programs from 1 to 14.
const ChallengeNames* challenge_of(const Words& words) {
  for (const std::string& word : words)
    for (const ChallengeNames& challenge : challenge_names)
      for (const std::string& known : challenge.words)
        if (word == known || word == known + 's' || (known.size() > 3 && word.starts_with(known)))
          return &challenge;
  for (const std::string& word : words)
    for (const ChallengeNames& challenge : challenge_names)
      if (word == challenge.number) return &challenge;
  return nullptr;
}

/// The letters of the parts that the name mentions: "de" for "broadcast-3d-3e".
std::string letters_of(const Words& words, const ChallengeNames& challenge) {
  std::string letters;
  for (const std::string& word : words)
    if (word.find_first_not_of("abcde") == std::string::npos) letters += word;
  if (!letters.empty()) return letters;
  for (const auto& [word, its_letters] : challenge.parts)  // the most advanced one counts
    if (has_word_starting_with(words, word)) letters = its_letters;
  return letters;
}

/// How well a program's name fits a part, from 0 for the best; none if it does not fit.
std::optional<int> rank_of_name(const std::string& name, const std::string& part,
                                const std::string& workload) {
  const Words words = words_of_name(name);
  const std::string text = joined(words, "-");
  for (const std::string& other : workload_names())
    if (other != workload && contains('-' + text + '-', '-' + other + '-')) return std::nullopt;
  const int general_rank = text == workload ? 1 : 2;
  const ChallengeNames* const challenge = challenge_of(words);
  if (!challenge || challenge->workload != workload)
    return contains(text, workload) ? std::optional(general_rank) : std::nullopt;

  const std::string letters = letters_of(words, *challenge);
  if (letters.empty()) return general_rank;
  // A part of the user's own table, such as "slow-network", gets the program for the last part.
  if (part.size() < 2 || !part.starts_with(challenge->number)) return 3 + 'e' - letters.back();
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
    // In "3.broadcast", what follows the dot is no extension.
    const bool has_extension = file.extension().string().size() <= 4;
    if (const auto rank =
            rank_of_name(has_extension ? file.stem() : file.filename(), part, workload))
      found.emplace(*rank, std::filesystem::absolute(file));
  }
  return found.empty() ? std::filesystem::path() : found.begin()->second;
}

}  // namespace eddy
