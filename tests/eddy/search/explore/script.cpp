// Generates, parses and prints the scripts of explored tests.

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <sstream>

#include "tests/eddy/search/explore/schedule.hpp"

namespace eddy {
namespace {

/// What an operation of a script should do.
struct Turn {
  int thread;
  bool writes;
  bool is_threads_last;
};

/// Draws the operations of one script. Every written value is unique.
class ScriptGenerator {
 public:
  ScriptGenerator(const TestOptions& options, Random& random)
      : name_(options.workload),
        workload_(workload_kind(name_).make(workload_options(options))),
        random_(random) {
    if (!workload_.next_final || name_ == "kafka") return;
    if (const auto step = workload_.next_final(0, random_)) read_ = step->invocation.f;
  }

  Invocation next(const Turn& turn) {
    if (name_ == "g-counter" || name_ == "pn-counter") return counter(turn);
    if (name_ == "kafka") return kafka(turn);
    if (name_ == "lin-kv") return lin_kv(turn);
    if (name_ == "txn-rw-register") return transaction(turn, "w");
    if (name_ == "txn-list-append") return transaction(turn, "append");
    // In other workloads, including custom ones, the final operation is the read.
    Invocation drawn = workload_.next(turn.thread, random_);
    for (int tries = 20; tries > 0 && turn.writes && !drawn.f.empty() && drawn.f == read_; --tries)
      drawn = workload_.next(turn.thread, random_);
    return drawn;
  }

 private:
  /// With powers of two, a sum shows which adds it includes.
  Invocation counter(const Turn& turn) {
    if (!turn.writes) return {"read"};
    const std::int64_t delta = std::int64_t{1} << last_value_++ % 16;
    return {"add", name_ == "pn-counter" && random_.chance(0.5) ? -delta : delta};
  }

  /// A client can poll only after an assign.
  Invocation kafka(const Turn& turn) {
    if (!turn.writes && assigned_.contains(turn.thread))
      return {"poll", Json::array({Json::array({"poll"})})};
    if (turn.writes || turn.is_threads_last)
      return {"send", Json::array({Json::array({"send", "0", ++last_value_})})};
    assigned_.insert(turn.thread);
    return {"assign", Json::array({"0"})};
  }

  /// In the regular schedule, each cas succeeds.
  Invocation lin_kv(const Turn& turn) {
    if (!turn.writes) return {"read", Json::array({0, nullptr})};
    const std::int64_t before = last_value_++;
    if (before == 0 || random_.chance(0.5)) return {"write", Json::array({0, last_value_})};
    return {"cas", Json::array({0, Json::array({before, last_value_})})};
  }

  /// A writer reads a key and writes it twice, with a write of another key in between. Others can
  /// then see an intermediate value, half of a transaction, or lose an update.
  Invocation transaction(const Turn& turn, const char* write) {
    const auto step = [](const char* f, int key, Json value) {
      return Json::array({f, key, std::move(value)});
    };
    if (!turn.writes) return {"txn", Json::array({step("r", 0, nullptr), step("r", 1, nullptr)})};
    Json steps = Json::array({step("r", 0, nullptr)});
    for (const int key : {0, 1, 0}) steps.push_back(step(write, key, ++last_value_));
    return {"txn", steps};
  }

  std::string name_;
  Workload workload_;
  Random& random_;
  std::string read_;  ///< the name of the workload's final operation, if it has one
  std::int64_t last_value_ = 0;
  std::set<int> assigned_;  ///< threads
};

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
  ClientScript examples = example_script(options);
  if (options.workload == "kafka") examples.push_back({0, {"crash"}});
  Words names;
  for (const ScriptedOperation& each : examples) names.push_back(each.invocation.f);
  for (const auto& [thread, invocation, wait] : script) {
    const std::string& f = invocation.f;
    const Json& value = invocation.value;
    const auto name = std::ranges::find(names, f);
    require(name != names.end(),
            fmt::format("--script: {} has no operation '{}'", options.workload, f));
    const Json& example = examples[static_cast<std::size_t>(name - names.begin())].invocation.value;
    bool fits =
        example.is_array() ? has_form_of(value, example) : example.is_null() == value.is_null();
    if (f == "add" && options.workload.ends_with("-counter")) fits = is_int64(value);
    require(fits,
            fmt::format("--script: {} needs {}", f,
                        example.is_null() ? "no value" : "a value like " + json_text(example)));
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

  const Words nodes = node_ids(options);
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
    if (!trimmed(value).empty()) operation.invocation.value = parse_exactly(trimmed(value));
  } catch (const std::exception&) {
    throw std::invalid_argument(fmt::format("--script: the value in '{}' is not JSON", text));
  }
  return operation;
}

ClientScript parse_operations(const TestOptions& options, const std::string& text) {
  ClientScript script;
  Time wait{0};
  for (const std::string& line : split(text, ';')) {
    if (trimmed(line).empty()) continue;
    std::istringstream words(line);
    std::string word;
    std::int64_t ms = 0;
    if (words >> word >> ms && word == "wait" && ms >= 0 && (words >> std::ws).eof()) {
      wait += std::chrono::milliseconds(ms);
      continue;
    }
    script.push_back(parse_operation(options, script, trimmed(line)));
    script.back().wait = std::exchange(wait, Time(0));
  }
  require(!script.empty(), "--script: the script has no operations");
  if (!workload_kind(options.workload).checker.is_custom) check_script(options, script);
  return script;
}

}  // namespace

ClientScript drawn_script(const TestOptions& options, std::size_t count) {
  const auto threads = static_cast<std::size_t>(worker_count(options));
  Random random(options.seed);
  ScriptGenerator generator(options, random);
  // Without final reads, nothing would see the last write.
  const bool ends_with_read =
      options.workload == "lin-kv" || workload_kind(options.workload).has_transactions;
  ClientScript script;
  for (std::size_t i = 0; i < count; ++i) {
    const bool writes = i < 2 || (!(ends_with_read && i + 1 == count) && random.chance(0.5));
    const Invocation next =
        generator.next({static_cast<int>(i % threads), writes, i + threads >= count});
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
  for (const ScriptedOperation& each : drawn_script(first_seed, count))
    if (names.insert(each.invocation.f).second || example.size() < 2)
      example.push_back({example.size() == 1 ? each.thread : 0, each.invocation});
  return example;
}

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
  ClientScript earlier;
  for (const auto& [thread, invocation, wait] : script) {
    if (!text.empty()) text += "; ";
    if (wait > Time(0)) text += fmt::format("wait {}; ", wait / 1ms);
    const std::size_t node = thread % nodes.size(), client = thread / nodes.size();
    text += nodes[node];
    if (client != default_client(options, earlier, node)) text += fmt::format("/{}", client);
    earlier.push_back({thread, invocation});
    text += ' ' + invocation.f;
    if (!invocation.value.is_null()) text += ' ' + json_text(invocation.value);
  }
  return text;
}

}  // namespace eddy
