#include "tests/eddy/search/explore/schedule.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <sstream>

#include "tests/eddy/workloads/workload.hpp"

namespace eddy {
namespace {

struct DeviationText {
  const char* name;
  std::optional<FaultKind> fault;  ///< the fault that allows it, if it needs one
  const char* sentence;            ///< {time} is how long a fault lasts
};

/// Indexed by Deviation.
constexpr DeviationText texts[] = {
    {"lost", FaultKind::loss, "{event} is lost"},
    {"duplicated", FaultKind::duplicate, "{event} arrives twice"},
    {"overtaken", FaultKind::reorder, "{event} arrives after the receiver's next event"},
    {"overdue", FaultKind::reorder, "{event} arrives after {timer}"},
    {"timer-first", FaultKind::slow, "{event} and later messages to {node} arrive after {timer}"},
    {"cut", FaultKind::partition, "before {event}: {node} is cut off for {time}"},
    {"deaf", FaultKind::one_way,
     "before {event}: {node} receives nothing from other nodes for {time}"},
    {"mute", FaultKind::one_way,
     "before {event}: other nodes receive nothing from {node} for {time}"},
    {"paused", FaultKind::pause, "before {event}: {node} is paused for {time}"},
    {"killed", FaultKind::kill, "before {event}: {node} is killed and restarted at once"},
    {"dead", FaultKind::kill, "before {event}: {node} is killed, and restarted after {time}"},
    {"crashed", FaultKind::crash_stop, "before {event}: {node} crashes and never returns"},
    {"early", std::nullopt, "before {event}: the next operation begins"},
    {"late", std::nullopt, "{event} begins after {timer}"}};

const DeviationText& text_of(Deviation deviation) {
  return texts[static_cast<std::size_t>(deviation)];
}

}  // namespace

std::string to_string(Deviation deviation) {
  return text_of(deviation).name;
}

std::optional<FaultKind> fault_of(Deviation deviation) {
  return text_of(deviation).fault;
}

FaultKinds explorable_faults() {
  FaultKinds faults = all_faults();
  std::erase_if(faults, [](FaultKind fault) {
    return std::ranges::count(texts, std::optional(fault), &DeviationText::fault) == 0;
  });
  return faults;
}

std::vector<Deviation> filter_deviations(std::vector<Deviation> deviations,
                                         const FaultKinds& faults) {
  std::erase_if(deviations, [&](Deviation deviation) {
    const std::optional<FaultKind> fault = text_of(deviation).fault;
    return fault && !contains(faults, *fault);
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
    require_usage(
        colon == ':' && found != std::end(texts),
        "--schedule: '" + word + "' is not a choice point and a deviation, such as 12:lost");
    require_usage(schedule.empty() || schedule.back().point < point,
                  "--schedule: the choice points must be increasing");
    schedule.push_back({point, static_cast<Deviation>(found - texts)});
  }
  return schedule;
}

}  // namespace eddy
