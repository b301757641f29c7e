#include "tests/eddy/search/explore/schedule.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>

#include "tests/eddy/check/faults.hpp"
#include "tests/eddy/workloads/usage_error.hpp"

namespace eddy {
namespace {

struct DeviationText {
  const char* name;
  const char* fault;     ///< of --nemesis; empty: always allowed
  const char* sentence;  ///< {time} is how long a fault lasts
};

/// Indexed by Deviation.
constexpr DeviationText texts[] = {
    {"lost", "loss", "{event} is lost"},
    {"duplicated", "duplicate", "{event} arrives twice"},
    {"overtaken", "reorder", "{event} arrives after the receiver's next event"},
    {"overdue", "reorder", "{event} arrives after {timer}"},
    {"timer-first", "slow", "{event} and later messages to {node} arrive after {timer}"},
    {"cut", "partition", "before {event}: {node} is cut off for {time}"},
    {"deaf", "one-way", "before {event}: {node} receives nothing from other nodes for {time}"},
    {"mute", "one-way", "before {event}: other nodes receive nothing from {node} for {time}"},
    {"paused", "pause", "before {event}: {node} is paused for {time}"},
    {"killed", "kill", "before {event}: {node} is killed and restarted at once"},
    {"dead", "kill", "before {event}: {node} is killed, and restarted after {time}"},
    {"crashed", "crash-stop", "before {event}: {node} crashes and never returns"},
    {"early", "", "before {event}: the next operation begins"},
    {"late", "", "{event} begins after {timer}"}};

const DeviationText& text_of(Deviation deviation) {
  return texts[static_cast<std::size_t>(deviation)];
}

}  // namespace

std::string to_string(Deviation deviation) {
  return text_of(deviation).name;
}

Strings explorable_faults() {
  Strings faults = fault_names();
  std::erase_if(faults, [](const std::string& fault) {
    return std::ranges::count(texts, fault, &DeviationText::fault) == 0;
  });
  return faults;
}

std::vector<Deviation> filter_deviations(std::vector<Deviation> deviations, const Strings& faults) {
  std::erase_if(deviations, [&](Deviation deviation) {
    const std::string fault = text_of(deviation).fault;
    return !fault.empty() && !contains(faults, fault);
  });
  return deviations;
}

std::string describe(Deviation deviation, const std::string& event, const std::string& node,
                     Time fault_time, bool sees_timers) {
  const std::string time = fmt::format("{} ms", fault_time / 1ms);
  const std::string timer = sees_timers ? "the next timer" : time;
  return fmt::format(fmt::runtime(text_of(deviation).sentence), fmt::arg("event", event),
                     fmt::arg("node", node), fmt::arg("timer", timer), fmt::arg("time", time));
}

std::string to_string(const Schedule& schedule) {
  Strings choices;
  for (const auto& [point, deviation] : schedule)
    choices.push_back(fmt::format("{}:{}", point, to_string(deviation)));
  return schedule.empty() ? "regular" : join(choices, ",");
}

Schedule parse_schedule(const std::string& text) {
  Schedule schedule;
  if (text == "regular") return schedule;
  for (const std::string& word : split(text, ',')) {
    std::istringstream in(word);
    std::uint32_t point = 0;
    char colon = 0;
    std::string name;
    in >> point >> colon >> name;
    const auto* const found = std::ranges::find(texts, name, &DeviationText::name);
    require(colon == ':' && found != std::end(texts),
            "--schedule: '" + word + "' is not a choice point and a deviation, such as 12:lost");
    require(schedule.empty() || schedule.back().point < point,
            "--schedule: the choice points must be increasing");
    schedule.push_back({point, static_cast<Deviation>(found - texts)});
  }
  return schedule;
}

}  // namespace eddy
