#include "tests/eddy/cli/options.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "tests/eddy/check/checker.hpp"
#include "tests/eddy/check/faults.hpp"
#include "tests/eddy/cluster/os.hpp"

namespace eddy {

std::vector<Flag> test_flags(TestOptions& test) {
  return {
      {.name = "workload",
       .variable = &test.workload,
       .help =
           fmt::format("one of {}; or the path of a custom workload", join(workload_names(), ", ")),
       .letter = 'w'},
      {"bin", &test.bin, "the node's program (default in virtual time: this project's solution)"},
      {"simulate", &test.simulate, "run the nodes in virtual time"},
      {"node-count", &test.node_count, "number of nodes: n0, n1, ...", 1, 10'000},
      {"nodes", &test.node_names, "names of the nodes, comma-separated"},
      {"concurrency", &test.concurrency, "number of clients: 4, or 2n for two per node"},
      {"rate", &test.rate, "total operations per second"},
      {"time-limit", &test.time_limit_s, "how long to generate load, in seconds", 0.0001, 1e6},
      {"seed", &test.seed, "seed for all random choices (default: random)", 0, 0x1p64},
      {.name = "topology",
       .variable = &test.topology,
       .help = "topology that the broadcast workload suggests",
       .choices = {"line", "grid", "tree", "tree2", "tree3", "tree4", "total"}},
      {"key-count", &test.key_count, "number of active keys (kafka, txn; default: 10)", 1, 100'000},
      {"max-txn-length", &test.max_txn_length, "maximum operations per transaction", 1, 10'000},
      {"max-writes-per-key", &test.max_writes_per_key, "maximum writes per key (kafka, txn)", 1},
      {"operations", &test.operations, "run only these operations: 0-4,9,17, or none", 0, 1e7},
      {"latency", &test.latency_ms, "mean latency between nodes, and to services, in ms"},
      {.name = "latency-dist",
       .variable = &test.latency_distribution,
       .help = "distribution of the latencies",
       .choices = {"constant", "uniform", "exponential"}},
      {.name = "delivery",
       .variable = &test.delivery,
       .help = "with hol, a message in flight delays later ones, as in Maelstrom; with ideal, it "
               "does not. Values",
       .choices = {"hol", "ideal"}},
      {"lateness", &test.lateness_ms,
       "simulate a busy machine by delaying wake-ups; the value is the 95th percentile in ms"},
      {.name = "nemesis",
       .variable = &test.faults,
       .help = "faults to inject, comma-separated",
       .choices = fault_names()},
      {"nemesis-interval", &test.nemesis_interval_s,
       "mean duration of a fault and of the gap between faults, in seconds", 0.001, 1e6},
      {"targeted", &test.targeted,
       "aim short faults at active nodes and send operations in bursts, as `eddy fuzz` does"},
      {"p-loss", &test.p_loss, "probability that `loss` drops a message", 0, 1},
      {"p-duplicate", &test.p_duplicate, "probability that `duplicate` repeats a message", 0, 1},
      {.name = "crash-tolerance",
       .variable = &test.crash_tolerance,
       .help = "with durable, no acknowledged data may be lost; with survivors, only data on "
               "surviving nodes must be kept. With crash-stop, the default is what the node "
               "declares, or else durable. Values",
       .choices = {"survivors", "durable"}},
      {"availability", &test.availability,
       "minimum fraction of operations that must succeed, or `total`", 0, 1},
      {"strict", &test.strict,
       "test more strictly than Maelstrom, e.g. reject values that nobody wrote"},
      {.name = "consistency-models",
       .variable = &test.consistency_models,
       .help = "models that transactions must satisfy, comma-separated",
       .min = 1,
       .choices = consistency_model_names(),
       .convert = canonical_model_name},
      {"log-stderr", &test.log_stderr, "print what the nodes log"},
      {"log-net-send", &test.log_net_send, "print each message when it is sent"},
      {"log-net-recv", &test.log_net_recv, "print each message when it is received"},
  };
}

std::vector<Flag> test_flags(TestOptions& test, const Strings& names) {
  std::vector<Flag> options = test_flags(test);
  std::erase_if(options, [&](const Flag& flag) { return !contains(names, flag.name); });
  return options;
}

std::vector<Flag> concat(std::initializer_list<std::vector<Flag>> tables) {
  std::vector<Flag> all;
  for (const std::vector<Flag>& table : tables) all.insert(all.end(), table.begin(), table.end());
  return all;
}

void check_ineffective_flags(TestOptions& options, const std::set<std::string>& given) {
  for (const std::string fault : {"loss", "duplicate"})
    require(!given.contains("p-" + fault) || contains(options.faults, fault),
            fmt::format("--p-{0} needs --nemesis {0}", fault));
  const auto remark = [&](const char* name, bool has_effect, const std::string& why) {
    if (given.contains(name) && !has_effect)
      options.notes.push_back(fmt::format("--{} does nothing {}", name, why));
  };
  const WorkloadSpec& spec = find_workload(options.workload);
  const std::string in_workload = "in the workload " + workload_name(options);
  remark("topology", spec.has_topology, in_workload);
  for (const char* name : {"key-count", "max-writes-per-key"})
    remark(name, spec.has_keys, in_workload);
  for (const char* name : {"max-txn-length", "consistency-models"})
    remark(name, spec.has_transactions, in_workload);
  remark("nemesis-interval", !options.faults.empty(), "without --nemesis");
  remark("latency-dist", options.latency_ms > 0, "without --latency");
  for (const char* name : {"nodes", "node", "nodes-file"})
    remark(name, !given.contains("node-count"), "with --node-count, as in Maelstrom");
}

Json to_json(TestOptions options) {
  Json json = {{"node-arguments", options.node_arguments}};
  for (const Flag& flag : test_flags(options))
    if (Json value = flag.value(); !value.is_null()) json[flag.name] = std::move(value);
  json["workload"] = workload_name(options);
  json["bin"] = program_path(options);
  json["concurrency"] = worker_count(options);
  if (options.node_names.empty())
    json.erase("nodes");
  else
    json["nodes"] = node_ids(options);
  return json;
}

std::string changed_options(TestOptions options, TestOptions defaults) {
  std::string text = fmt::format(" -w {} --seed {}", shell_quote(options.workload), options.seed);
  defaults.workload = options.workload;
  defaults.seed = options.seed;
  // A smaller test may have lost a fault, whose option would then be rejected.
  if (!contains(options.faults, "loss")) options.p_loss = defaults.p_loss;
  if (!contains(options.faults, "duplicate")) options.p_duplicate = defaults.p_duplicate;
  if (!options.node_names.empty()) {
    options.node_names = node_ids(options);
    options.node_count = defaults.node_count;  // --node-count would override the names
  }
  const std::vector<Flag> usual = test_flags(defaults);
  for (const Flag& flag : test_flags(options)) {
    const std::string value = flag.text();
    const auto same = std::ranges::find_if(
        usual, [&](const Flag& each) { return each.name == flag.name && each.text() == value; });
    if (same != usual.end()) continue;
    text += " --" + flag.name;
    if (!flag.is_boolean()) text += ' ' + shell_quote(value);
  }
  return text;
}

std::string format_node_arguments(const Strings& arguments) {
  std::string text;
  for (const std::string& argument : arguments)
    text += (text.empty() ? " -- " : " ") + shell_quote(argument);
  return text;
}

std::string command_line(const TestOptions& options) {
  return shell_quote(invocation_name()) + " test" + changed_options(options, {}) +
         format_node_arguments(options.node_arguments);
}

}  // namespace eddy
