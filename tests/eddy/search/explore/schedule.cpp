#include "tests/eddy/search/explore/schedule.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <sstream>
#include <stdexcept>

#include "tests/eddy/check/faults.hpp"
#include "tests/eddy/check/text.hpp"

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
  std::uint32_t point = 0;
  char colon = 0;
  std::string name;
  words >> point >> colon >> name;
  const auto* const found = std::ranges::find(texts, name, &DeviationText::name);
  if (colon == ':' && found != std::end(texts))
    return {point, static_cast<Deviation>(found - texts)};
  throw UsageError(
      fmt::format("--schedule: '{}' is not a choice point and a deviation, such as 12:lost", text));
}

/// Returns the workload's script generator, or else one that draws from its usual load and takes
/// its final operation for the read.
ScriptGenerator make_script_generator(const TestOptions& options, Random& final_random) {
  const WorkloadSpec& spec = find_workload(options.workload);
  if (spec.script_generator) return spec.script_generator;
  const Workload workload = spec.make(workload_options(options));
  const auto step = workload.next_final ? workload.next_final(0, final_random) : std::nullopt;
  return [workload, read = step ? step->invocation.f : ""](const ScriptTurn& turn, Random& random) {
    Invocation drawn = workload.next(turn.worker, random);
    for (int tries = 20; tries > 0 && turn.writes && !drawn.f.empty() && drawn.f == read; --tries)
      drawn = workload.next(turn.worker, random);
    return drawn;
  };
}

/// Whether a list in a script has the form of the example: as many items, with lists and strings in
/// the same places. Lists of steps or of keys may have any length.
bool has_form_of(const Json& value, const Json& example) {
  if (example.is_string()) return value.is_string();
  if (!example.is_array()) return true;
  if (!value.is_array() || value.empty()) return false;
  if (example[0].is_array() || example.size() == 1)
    return std::all_of(value.begin(), value.end(),
                       [&](const Json& item) { return has_form_of(item, example[0]); });
  return std::equal(value.begin(), value.end(), example.begin(), example.end(), has_form_of);
}

/// Rejects unknown operations and malformed values, for which the node would otherwise be blamed.
void check_script(const TestOptions& options, const ClientScript& script) {
  const WorkloadSpec& spec = find_workload(options.workload);
  ClientScript examples = example_script(options);
  if (spec.make(workload_options(options)).crash_interval) examples.push_back({0, {"crash"}});
  Strings names;
  for (const ScriptedOperation& example : examples) names.push_back(example.invocation.f);
  for (const auto& [thread, invocation, wait] : script) {
    const std::string& f = invocation.f;
    const Json& value = invocation.value;
    const auto name = std::ranges::find(names, f);
    require(name != names.end(),
            fmt::format("--script: {} has no operation '{}'", options.workload, f));
    const Json& example = examples[static_cast<std::size_t>(name - names.begin())].invocation.value;
    bool fits =
        example.is_array() ? has_form_of(value, example) : example.is_null() == value.is_null();
    if (spec.has_integer_values && !example.is_null()) fits = is_int64(value);
    require(fits,
            fmt::format("--script: {} needs {}", f,
                        example.is_null() ? "no value" : "a value like " + dump_json(example)));
  }
}

/// Returns the client of the node that runs an operation after `earlier` unless the script names
/// one: a node's clients take turns.
std::size_t default_client(const TestOptions& options, const ClientScript& earlier,
                           std::size_t node) {
  const auto nodes = static_cast<std::size_t>(options.node_count);
  const auto clients = std::max(1, worker_count(options) / options.node_count);
  const auto is_on_node = [&](const auto& operation) { return operation.thread % nodes == node; };
  return static_cast<std::size_t>(std::ranges::count_if(earlier, is_on_node) % clients);
}

ScriptedOperation parse_operation(const TestOptions& options, const ClientScript& earlier,
                                  const std::string& text) {
  std::istringstream words(text);
  std::string target;  // "n0", or "n0/1" for its second client
  std::string value;
  ScriptedOperation operation{};
  words >> target >> operation.invocation.f;
  std::getline(words, value);

  const Strings nodes = node_ids(options);
  const std::size_t slash = target.find('/');
  const auto node =
      static_cast<std::size_t>(std::ranges::find(nodes, target.substr(0, slash)) - nodes.begin());
  std::size_t client = default_client(options, earlier, node);
  std::istringstream number(target.substr(slash + 1));
  const bool is_client = slash == std::string::npos || (number >> client && number.eof());
  require(node < nodes.size() && is_client && !operation.invocation.f.empty(),
          fmt::format("--script: '{}' is not a node and an operation", text));
  const auto threads = static_cast<std::size_t>(worker_count(options));
  operation.thread = node + client * nodes.size();
  require(client < threads && operation.thread < threads,
          fmt::format("--script: {} has no client; use a higher --concurrency", target));

  try {
    if (!trim(value).empty()) operation.invocation.value = parse_json(trim(value));
  } catch (const std::exception&) {
    throw UsageError(fmt::format("--script: the value in '{}' is not JSON", text));
  }
  return operation;
}

ClientScript parse_operations(const TestOptions& options, const std::string& text) {
  ClientScript script;
  Time wait{0};
  for (const std::string& line : split(text, ';')) {
    if (trim(line).empty()) continue;
    std::istringstream words(line);
    std::string word;
    std::int64_t ms = 0;
    if (words >> word >> ms && word == "wait" && ms >= 0 && (words >> std::ws).eof()) {
      wait += std::chrono::milliseconds(ms);
      continue;
    }
    script.push_back(parse_operation(options, script, trim(line)));
    script.back().wait = std::exchange(wait, Time(0));
  }
  require(!script.empty(), "--script: the script has no operations");
  if (!find_workload(options.workload).checker.is_custom) check_script(options, script);
  return script;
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
    const Choice choice = parse_choice(word);
    require(schedule.empty() || schedule.back().point < choice.point,
            "--schedule: the choice points must be increasing");
    schedule.push_back(choice);
  }
  return schedule;
}

ClientScript generate_script(const TestOptions& options, std::size_t count) {
  const auto threads = static_cast<std::size_t>(worker_count(options));
  Random random(options.seed);
  const ScriptGenerator generate = make_script_generator(options, random);
  const bool ends_with_read = find_workload(options.workload).script_ends_with_read;
  ClientScript script;
  for (std::size_t i = 0; i < count; ++i) {
    const bool writes = i < 2 || (!(ends_with_read && i + 1 == count) && random.chance(0.5));
    const Invocation next =
        generate({static_cast<int>(i % threads), writes, i + threads >= count}, random);
    if (next.f.empty()) break;
    script.push_back({i % threads, next, {}});
  }
  return script;
}

ClientScript example_script(const TestOptions& options) {
  const std::size_t count = 50 + 10 * static_cast<std::size_t>(worker_count(options));
  TestOptions first_seed = options;
  first_seed.seed = 0;
  ClientScript example;
  std::set<std::string> names;
  for (const ScriptedOperation& operation : generate_script(first_seed, count))
    if (names.insert(operation.invocation.f).second || example.size() < 2)
      example.push_back({example.size() == 1 ? operation.thread : 0, operation.invocation});
  return example;
}

ClientScript parse_script(const TestOptions& options, const std::string& text) {
  try {
    return parse_operations(options, text);
  } catch (const UsageError& error) {
    throw UsageError(fmt::format("{}\nAn example for {}: --script {}", error.what(),
                                 workload_name(options),
                                 shell_quote(to_string(options, example_script(options)))));
  }
}

std::string to_string(const TestOptions& options, const ClientScript& script) {
  const auto nodes = node_ids(options);
  std::string text;
  ClientScript earlier;
  for (const auto& [thread, invocation, wait] : script) {
    if (!text.empty()) text += "; ";
    if (wait > Time(0)) text += fmt::format("wait {}; ", wait / 1ms);
    const std::size_t node = thread % nodes.size(), client = thread / nodes.size();
    text += nodes[node];
    if (client != default_client(options, earlier, node)) text += fmt::format("/{}", client);
    earlier.push_back({thread, invocation});
    text += ' ' + invocation.f;
    if (!invocation.value.is_null()) text += ' ' + dump_json(invocation.value);
  }
  return text;
}

}  // namespace eddy
