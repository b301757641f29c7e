#include "tests/eddy/search/explore/schedule.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <sstream>
#include <stdexcept>
#include <utility>

#include "tests/eddy/check/faults.hpp"
#include "tests/eddy/check/text.hpp"
#include "tests/eddy/search/explore/drawn_script.hpp"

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

Choice parse_choice(const std::string& text) {
  std::istringstream words(text);
  Choice choice{};
  char colon = 0;
  std::string name;
  if (words >> choice.point >> colon >> name && colon == ':')
    for (std::size_t i = 0; i < std::size(texts); ++i)
      if (name == texts[i].name) {
        choice.deviation = static_cast<Deviation>(i);
        return choice;
      }
  throw std::invalid_argument(
      fmt::format("--schedule: '{}' is not a choice point and a deviation, such as 12:lost", text));
}

ScriptedOperation parse_operation(const std::vector<std::string>& nodes, const std::string& text) {
  std::istringstream words(text);
  std::string node;
  std::string value;
  ScriptedOperation operation{};
  words >> node >> operation.invocation.f;
  std::getline(words, value);
  const auto position = std::find(nodes.begin(), nodes.end(), node);
  require(position != nodes.end() && !operation.invocation.f.empty(),
          fmt::format("--script: '{}' is not a node and an operation", text));
  operation.thread = static_cast<std::size_t>(position - nodes.begin());
  try {
    if (!trimmed(value).empty()) operation.invocation.value = parse_exactly(trimmed(value));
  } catch (const std::exception&) {
    throw std::invalid_argument(fmt::format("--script: the value in '{}' is not JSON", text));
  }
  return operation;
}

ClientScript parse_operations(const TestOptions& options, const std::string& text) {
  const auto nodes = node_ids(options);
  const auto threads = static_cast<std::size_t>(worker_count(options));
  const std::size_t clients = threads / nodes.size();  // of each node
  std::map<std::size_t, std::size_t> operations;       // so far, by node
  ClientScript script;
  Time wait{0};
  for (const std::string& line : split(text, ';')) {
    if (trimmed(line).empty()) continue;
    std::istringstream words(line);
    std::string word;
    std::int64_t ms = 0;
    if (words >> word >> ms && word == "wait" && ms >= 0 && (words >> std::ws).eof()) {
      wait = std::chrono::milliseconds(ms);
      continue;
    }
    script.push_back(parse_operation(nodes, trimmed(line)));
    script.back().wait = std::exchange(wait, Time(0));
    std::size_t& thread = script.back().thread;  // that of the node's first client
    require(thread < threads,
            fmt::format("--script: {} has no client; use a higher --concurrency", nodes[thread]));
    if (clients > 1) thread += operations[thread]++ % clients * nodes.size();
  }
  require(!script.empty(), "--script: it has no operations");
  if (!workload_kind(options.workload).checker.is_custom) check_script(options, script);
  return script;
}

}  // namespace

ClientScript parse_script(const TestOptions& options, const std::string& text) {
  try {
    return parse_operations(options, text);
  } catch (const std::invalid_argument& error) {
    throw std::invalid_argument(
        fmt::format("{}\nAn example for {}: --script {}", error.what(), workload_name(options),
                    shell_word(to_string(options, example_script(options)))));
  }
}

std::string to_string(const TestOptions& options, const ClientScript& script) {
  const auto nodes = node_ids(options);
  std::string text;
  for (const auto& [thread, invocation, wait] : script) {
    if (!text.empty()) text += "; ";
    if (wait > Time(0)) text += fmt::format("wait {}; ", wait / 1ms);
    text += nodes[thread % nodes.size()] + ' ' + invocation.f;
    if (!invocation.value.is_null()) text += ' ' + json_text(invocation.value);
  }
  return text;
}

std::string to_string(Deviation deviation) {
  return text_of(deviation).name;
}

Words explorable_faults() {
  Words faults = fault_names();
  std::erase_if(faults, [](const std::string& fault) {
    return std::ranges::count(texts, fault, &DeviationText::fault) == 0;
  });
  return faults;
}

std::vector<Deviation> allowed(const std::vector<Deviation>& deviations,
                               const std::vector<std::string>& faults) {
  std::vector<Deviation> result;
  for (const Deviation each : deviations) {
    const std::string fault = text_of(each).fault;
    if (fault.empty() || contains(faults, fault)) result.push_back(each);
  }
  return result;
}

std::string describe(Deviation deviation, const std::string& event, const std::string& node,
                     Time fault_time, bool sees_timers) {
  const std::string time = fmt::format("{} ms", fault_time / 1ms);
  const std::string timer = sees_timers ? "the next timer" : time;
  return fmt::format(fmt::runtime(text_of(deviation).sentence), fmt::arg("event", event),
                     fmt::arg("node", node), fmt::arg("timer", timer), fmt::arg("time", time));
}

std::string to_string(const Schedule& schedule) {
  Words choices;
  for (const auto& [point, deviation] : schedule)
    choices.push_back(fmt::format("{}:{}", point, to_string(deviation)));
  return schedule.empty() ? "regular" : joined(choices, ",");
}

Schedule parse_schedule(const std::string& text) {
  Schedule schedule;
  if (text == "regular") return schedule;
  for (const std::string& word : split(text, ',')) {
    schedule.push_back(parse_choice(word));
    if (schedule.size() > 1 && schedule.back().point <= schedule[schedule.size() - 2].point)
      throw std::invalid_argument(
          fmt::format("--schedule: choice points must be in ascending order, and {} is not", word));
  }
  return schedule;
}

}  // namespace eddy
