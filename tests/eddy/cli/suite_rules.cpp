#include "tests/eddy/cli/suite_rules.hpp"

#include <unistd.h>

#include <cctype>
#include <set>
#include <tuple>
#include <vector>

#include "tests/eddy/report/store.hpp"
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

/// Returns the letters of the parts that a normalized name is meant for: "de" for "-3-d-3-e-", "*"
/// for the whole challenge, or "" for another workload.
std::string part_letters(const std::string& name, const std::string& workload) {
  for (const std::string& other : workload_names())
    if (other != workload && contains(name, '-' + other + '-')) return "";
  const ChallengeNames* const challenge = find_challenge(name);
  if (!challenge || challenge->workload != workload) return contains(name, workload) ? "*" : "";

  std::string by_number, by_word, by_default = "*";
  for (std::size_t i = 0; i < challenge->parts.size(); ++i) {
    const char letter = static_cast<char>('a' + i);
    const std::string suffix = {'-', letter, '-'};
    if (contains(name, '-' + challenge->number + suffix)) by_number += letter;
    // A letter without a number rules out no part: `broadcast_c` may be written in C.
    if (name.ends_with(suffix)) by_default += letter;
    if (!contains(name, '-' + challenge->parts[i])) continue;
    // Of several words, only the one for the latest part counts.
    if (i > 0 && challenge->parts[i] != challenge->parts[i - 1]) by_word.clear();
    by_word += letter;
  }
  if (!by_number.empty()) return by_number;
  return by_word.empty() ? by_default : by_word;
}

/// Returns the part_letters() that suit a part, best first: "c*de" for 3c. A part without a letter,
/// such as the user's "slow-network", prefers the whole challenge, and then the last part.
std::string preferred_letters(const std::string& part) {
  const std::string letters = "abcde";
  if (!std::isdigit(part[0]) || letters.find(part[1]) == std::string::npos) return "*edcba";
  return letters.substr(letters.find(part[1])).insert(1, "*");
}

bool lacks_only_availability(const Json& results) {
  std::set<std::string> sources;
  for (const Json& each : results.value("explanations", Json::array()))
    sources.insert(each.value("source", ""));
  sources.erase(causes_source);
  return sources.size() == 1 && sources.contains(availability_check);
}

}  // namespace

std::filesystem::path find_program(const std::filesystem::path& directory, const std::string& part,
                                   const std::string& workload) {
  std::set<std::tuple<std::size_t, bool, std::filesystem::path>> found;  // best first
  for (const auto& entry : std::filesystem::directory_iterator(directory)) {
    const std::filesystem::path& file = entry.path();
    if (!entry.is_regular_file() || access(file.c_str(), X_OK) != 0) continue;
    // In "3.broadcast", what follows the dot is not an extension.
    const bool has_extension = file.extension().string().size() <= 4;
    const std::string name = normalize_name(has_extension ? file.stem() : file.filename());
    const std::size_t rank = preferred_letters(part).find_first_of(part_letters(name, workload));
    const bool is_inexact = name != '-' + workload + '-';
    if (rank != std::string::npos) found.emplace(rank, is_inexact, std::filesystem::absolute(file));
  }
  return found.empty() ? std::filesystem::path() : std::get<2>(*found.begin());
}

void judge_part(const Json& results, SuitePart& part) {
  using enum SuitePart::Status;
  const Json verdict = results.value("valid", Json());
  part.status = verdict == true ? valid : verdict == false ? invalid : unknown;
  if (results.contains("error")) part.status = error;
  part.why = results.value("why", "");
  part.notes = results.value("notes", Strings());

  const auto value_of = [&](const std::string& name) {
    const Json value = results.value(*find_metric(name), Json());
    return value.is_number() ? std::optional(value.get<double>()) : std::nullopt;
  };
  part.metrics = part.status == error ? std::vector<PartMetric>() : part.limits;
  for (const std::string name : {"msgs/op", "bytes/op", "lag-s"})
    if (value_of(name) && std::ranges::count(part.limits, name, &PartMetric::name) == 0)
      part.metrics.push_back({name});
  bool exceeds_count = false;  // of messages or bytes
  for (PartMetric& metric : part.metrics) {
    metric.value = value_of(metric.name);
    if (!metric.meets_limit() && part.status == valid) part.status = over_limit;
    exceeds_count |= !metric.meets_limit() && !metric.is_time();
  }

  // A busy machine rarely changes message counts, so exceeding one is not worth a rerun.
  const bool was_busy = results.value("was-busy", false);
  part.may_rerun =
      was_busy && !exceeds_count && (part.status == over_limit || lacks_only_availability(results));
  if (was_busy && part.status == over_limit) {
    part.status = unknown;
    part.why = "the machine was busy, so these metrics are unreliable";
  }
}

}  // namespace eddy
