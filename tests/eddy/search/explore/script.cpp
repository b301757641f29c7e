#include "tests/eddy/search/explore/script.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <sstream>

namespace eddy {
namespace {

/// Returns the workload's script generator, or else one that draws from its usual load. That one
/// assumes that every operation writes, except for the kind that the final phase uses.
ScriptGenerator make_script_generator(const Test& test, std::size_t count, Random& final_random) {
  if (test.spec->script_generator) return test.spec->script_generator;
  constexpr std::size_t max_redraws = 20;  // to find a write
  WorkloadOptions options = test.workload_options();
  options.max_operations = std::max(options.max_operations, count * (1 + max_redraws));
  const Workload workload = test.spec->make(options);
  const auto step = workload.next_final ? workload.next_final(0, final_random) : std::nullopt;
  return [workload, read = step ? step->invocation.f : ""](const ScriptTurn& turn, Random& random) {
    Invocation drawn = workload.next(turn.worker, random);
    for (std::size_t i = 0; i < max_redraws && turn.writes && !drawn.f.empty() && drawn.f == read;
         ++i)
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

/// Rejects unknown operations and values with the wrong shape. Otherwise the node would be blamed.
void check_script(const Test& test, const ClientScript& script) {
  std::map<std::string, Json> examples;  // of values, by operation
  for (const ScriptedOperation& example : example_script(test))
    examples.emplace(example.invocation.f, example.invocation.value);
  if (test.spec->make(test.workload_options()).client_restart_interval)
    examples.emplace("crash", nullptr);
  for (const ScriptedOperation& operation : script) {
    const std::string& f = operation.invocation.f;
    const Json& value = operation.invocation.value;
    require_usage(examples.contains(f),
                  fmt::format("{} has no operation '{}'", test.options.workload, f));
    const Json& example = examples[f];
    bool fits =
        example.is_array() ? has_form_of(value, example) : example.is_null() == value.is_null();
    if (test.spec->has_integer_values && !example.is_null()) fits = is_int64(value);
    require_usage(
        fits, fmt::format("{} needs {}", f,
                          example.is_null() ? "no value" : "a value like " + dump_json(example)));
  }
}

/// Unless a script names a client, the clients of a node take turns.
std::size_t default_client(const Test& test, std::size_t turn) {
  return turn % static_cast<std::size_t>(std::max(1, test.worker_count / test.options.node_count));
}

/// The number of operations so far, by node.
using Turns = std::map<std::size_t, std::size_t>;

ScriptedOperation parse_operation(const Test& test, const std::string& text, Turns& turns) {
  std::istringstream words(text);
  std::string target;  // "n0", or "n0/1" for its second client
  std::string value;
  ScriptedOperation operation{};
  words >> target >> operation.invocation.f;
  std::getline(words, value);

  const std::size_t slash = target.find('/');
  const auto node = static_cast<std::size_t>(
      std::ranges::find(test.nodes, target.substr(0, slash)) - test.nodes.begin());
  std::size_t client = default_client(test, turns[node]++);
  std::istringstream number(target.substr(slash + 1));
  const bool is_client = slash == std::string::npos || (number >> client && number.eof());
  require_usage(node < test.nodes.size() && is_client && !operation.invocation.f.empty(),
                fmt::format("'{}' is not a node and an operation", text));
  const auto workers = static_cast<std::size_t>(test.worker_count);
  operation.worker = node + client * test.nodes.size();
  require_usage(client < workers && operation.worker < workers,
                fmt::format("{} has no client; use a higher --concurrency", target));

  const std::optional<Json> json = try_parse(trim(value).empty() ? "null" : value);
  require_usage(json.has_value(), fmt::format("the value in '{}' is not JSON", text));
  require_usage(!test.spec->checker.is_custom || json->is_object() || json->is_null(),
                fmt::format("the value in '{}' is not a JSON object", text));
  operation.invocation.value = *json;
  return operation;
}

}  // namespace

ClientScript generate_script(const Test& test, std::size_t count) {
  const auto workers = static_cast<std::size_t>(test.worker_count);
  Random random(test.options.seed);
  const ScriptGenerator generate = make_script_generator(test, count, random);
  ClientScript script;
  for (std::size_t i = 0; i < count; ++i) {
    const bool is_last_read = test.spec->script_ends_with_read && i + 1 == count;
    const bool writes = i < 2 || (!is_last_read && random.chance(0.5));
    const Invocation next =
        generate({static_cast<int>(i % workers), writes, i + workers >= count}, random);
    if (next.f.empty()) break;
    script.push_back({i % workers, next, {}});
  }
  return script;
}

ClientScript example_script(const Test& test) {
  const std::size_t count = 50 + 10 * static_cast<std::size_t>(test.worker_count);
  TestOptions options = test.options;
  options.seed = 0;
  ClientScript example;
  std::set<std::string> names;
  for (const ScriptedOperation& operation : generate_script(resolve(options), count))
    if (names.insert(operation.invocation.f).second || example.size() < 2)
      example.push_back({example.size() == 1 ? operation.worker : 0, operation.invocation});
  return example;
}

ClientScript parse_script(const Test& test, const std::string& text) try {
  ClientScript script;
  Turns turns;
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
    script.push_back(parse_operation(test, trim(line), turns));
    script.back().wait = wait;
    wait = Time(0);
  }
  require_usage(!script.empty(), "the script has no operations");
  if (!test.spec->checker.is_custom) check_script(test, script);
  return script;
} catch (const UsageError& error) {
  throw UsageError(fmt::format("--script: {}\nAn example for {}: --script {}", error.what(),
                               test.spec->checker.name,
                               shell_quote(to_string(test, example_script(test)))));
}

std::string to_string(const Test& test, const ClientScript& script) {
  Strings steps;
  Turns turns;
  for (const auto& [worker, invocation, wait] : script) {
    if (wait > Time(0)) steps.push_back(fmt::format("wait {}", wait / 1ms));
    const std::size_t node = worker % test.nodes.size(), client = worker / test.nodes.size();
    std::string step = test.nodes[node];
    if (client != default_client(test, turns[node]++)) step += fmt::format("/{}", client);
    step += ' ' + invocation.f;
    // A semicolon in a JSON string would end the step.
    const std::string value = join(split(dump_json(invocation.value), ';'), "\\u003b");
    steps.push_back(invocation.value.is_null() ? step : step + ' ' + value);
  }
  return join(steps, "; ");
}

}  // namespace eddy
