#include "tests/eddy/cli/options.hpp"

#include <fmt/format.h>

#include "tests/eddy/check/checker.hpp"
#include "tests/eddy/cluster/os.hpp"
#include "tests/eddy/cluster/traced/traced_loop.hpp"

namespace eddy {

namespace {

bool has_delays(const TestOptions& options) {
  return options.latency_ms > 0 || !options.faults.empty();
}

}  // namespace

std::vector<Flag> test_flags(TestOptions& test) {
  return {
      {"workload", "WORKLOAD", &test.workload,
       "(or -w) one of " + join(workload_names(), ", ") + "; or the path of a custom workload"},
      {"bin", "PROGRAM", &test.bin,
       "program to test (default in virtual time: this repository's solution for the workload, if "
       "any)"},
      {"simulate", "", &test.simulate, "run the nodes in virtual time"},
      {"lockstep", "", &test.lockstep,
       "faster virtual time, without tracing, for nodes that take their time and random numbers "
       "from the node library"},
      {"node-count", "N", &test.node_count, "number of nodes, which are named n0, n1, ...", 1,
       10'000},
      {"nodes", "NAME,...", &test.node_names,
       "names of the nodes; -n NAME and --nodes-file FILE also set them"},
      {"concurrency", "N", &test.concurrency, "number of clients, e.g. 4, or 2n for two per node"},
      {"rate", "N", &test.rate, "total operations per second"},
      {"time-limit", "SECONDS", &test.time_limit_s, "how long to generate load", 0.0001, 1e6},
      {"seed", "N", &test.seed, "seed for all random choices (default: random)", 0, 0x1p64},
      with_choices({"topology", "NAME", &test.topology,
                    "neighbors suggested to each node in the broadcast workload:"},
                   {"line", "grid", "tree", "tree2", "tree3", "tree4", "total"}),
      {"key-count", "N", &test.key_count,
       "number of keys in use at a time (kafka, txn; default: 10)", 1, 100'000},
      {"max-txn-length", "N", &test.max_txn_length,
       "maximum number of reads and writes in a transaction", 1, 10'000},
      {"max-writes-per-key", "N", &test.max_writes_per_key,
       "writes after which a key is replaced by a new one (kafka, txn)", 1},
      {"operations", "LIST", &test.selected_operations,
       "run only the operations with these numbers, such as 0-4,9,17, or `none`", 0, 1e7},
      {"latency", "MS", &test.latency_ms,
       "mean latency between nodes, and between nodes and services (default: 0)"},
      with_choices({"latency-dist", "NAME", &test.latency_distribution, "latency distribution:"},
                   {"constant", "uniform", "exponential"}),
      with_choices({"delivery", "MODE", &test.delivery,
                    "message delivery: hol (a slow message holds up later ones, as in Maelstrom) "
                    "or ideal (messages do not delay each other)"},
                   {"hol", "ideal"}),
      {"lateness", "MS", &test.lateness_ms,
       "simulate a busy machine: delay nodes at random, with a 95th percentile of MS milliseconds"},
      with_choices({"nemesis", "FAULT,...", &test.faults, "faults to inject:"}, fault_names()),
      {"nemesis-interval", "SECONDS", &test.nemesis_interval_s,
       "mean duration of a fault and of the gap between faults", 0.001, 1e6},
      {"targeted", "", &test.targeted,
       "aim short faults at active nodes and send operations in bursts, as `eddy fuzz` does"},
      {"p-loss", "P", &test.p_loss, "probability that `loss` drops a message", 1e-6, 1},
      {"p-duplicate", "P", &test.p_duplicate, "probability that `duplicate` repeats a message",
       1e-6, 1},
      with_choices(
          {"crash-tolerance", "LEVEL", &test.crash_tolerance,
           "data that must survive crashes: durable (everything acknowledged), "
           "survivors (only data on surviving nodes) or none. Default with --nemesis crash-stop: "
           "durable"},
          {"none", "survivors", "durable"}),
      {"availability", "FRACTION", &test.availability,
       "minimum fraction of operations that must succeed, or `total`", 0, 1},
      {"strict", "", &test.strict,
       "test more strictly than Maelstrom, e.g. reject values that nobody wrote"},
      {"quiescent", "", &test.quiescent,
       "require the nodes to stop sending messages within 60 s of the last operation"},
      {.name = "consistency-models",
       .value_name = "MODEL,...",
       .variable = &test.consistency_models,
       .help = "models that transactions must satisfy, e.g. read-committed or serializable; "
               "tests/eddy/docs/workloads.md lists them all",
       .choices = consistency_model_names(),
       .convert = canonical_model_name},
      {"log-stderr", "", &test.log_stderr, "print what the nodes log"},
      {"log-net-send", "", &test.log_net_send, "print each message when it is sent"},
      {"log-net-recv", "", &test.log_net_recv, "print each message when it is received"},
  };
}

std::vector<Flag> test_flags(TestOptions& test, const Strings& names) {
  std::vector<Flag> options = test_flags(test);
  std::erase_if(options, [&](const Flag& flag) { return !contains(names, flag.name); });
  return options;
}

Test finish_options(TestOptions& options, const std::set<std::string>& given) {
  const WorkloadSpec& spec = find_workload(options.workload);
  const auto note_unless = [&](const char* name, bool has_effect, const std::string& why) {
    if (given.contains(name) && !has_effect)
      options.notes.push_back(fmt::format("--{} does nothing {}", name, why));
  };
  const std::string in_workload = "in the workload " + spec.checker.name;
  note_unless("topology", spec.has_topology, in_workload);
  for (const char* name : {"key-count", "max-writes-per-key"})
    note_unless(name, spec.has_keys, in_workload);
  for (const char* name : {"max-txn-length", "consistency-models"})
    note_unless(name, spec.has_transactions, in_workload);
  note_unless("nemesis-interval", !options.faults.empty(), "without --nemesis");
  options.simulate |= options.lockstep;
  note_unless("quiescent", options.simulate, "in real time");
  note_unless("latency-dist", options.latency_ms > 0, "without --latency");
  for (const char* name : {"nodes", "node", "nodes-file"})
    note_unless(name, !given.contains("node-count"), "with --node-count, as in Maelstrom");

  if (spec.checker.is_custom && options.crash_tolerance == CrashTolerance::durable)
    options.notes.push_back(
        "--crash-tolerance durable: only the custom workload's own checker can find lost data");
  if (options.lockstep && options.has_fault(FaultSpec::loses_unsynced)) {
    const std::string why = "--nemesis power-failure, which has to trace the nodes' writes";
    require_usage(why_not_traced("").empty(), "this system cannot run " + why + ". Use kill");
    note_unless("lockstep", false, "with " + why);
    options.lockstep = false;
  }
  // Fly.io's command for 6c has such a dash.
  for (const std::string& word : options.node_arguments)
    if (word.starts_with("\u2013") || word.starts_with("\u2014"))
      options.notes.push_back(fmt::format(
          "`{}` begins with a typographic dash, so it went to the node, as in Maelstrom{}", word,
          word.ends_with("nemesis") ? ". It injects no partition: type --nemesis" : ""));
  if (options.bin.empty())
    options.notes.push_back("there is no --bin, so this tested the repository's solution, " +
                            resolve(options).program);

  Test test = resolve(options);
  validate(test);
  require_usage(!given.contains("delivery") || has_delays(options),
                "--delivery needs --latency or --nemesis: no message is delayed");
  for (const std::string fault : {"loss", "duplicate"})
    require_usage(!given.contains("p-" + fault) || contains(fault_names(options.faults), fault),
                  fmt::format("--p-{0} needs --nemesis {0}", fault));
  return test;
}

Json to_json(Test test) {
  test.options.crash_tolerance = test.tolerance;
  Json json = {{"node-arguments", test.options.node_arguments}};
  for (const Flag& flag : test_flags(test.options))
    if (Json value = flag.value(); !value.is_null()) json[flag.name] = std::move(value);
  json["workload"] = test.spec->checker.name;
  if (test.spec->checker.is_custom) json["custom"] = true;
  json["bin"] = test.program;
  json["concurrency"] = test.worker_count;
  json["nodes"] = test.nodes;
  return json;
}

std::string command_line(TestOptions options, const std::string& command, TestOptions defaults,
                         const std::string& more) {
  std::string text = fmt::format("{} {} -w {} --seed {}", shell_quote(invocation_name()), command,
                                 shell_quote(options.workload), options.seed);
  defaults.workload = options.workload;
  defaults.seed = options.seed;
  if (options.lockstep) options.simulate = defaults.simulate;  // implied
  // Shrinking may have removed a fault, and its option is rejected without it.
  if (!has_delays(options)) options.delivery = defaults.delivery;
  if (!options.has_fault(FaultKind::loss)) options.p_loss = defaults.p_loss;
  if (!options.has_fault(FaultKind::duplicate)) options.p_duplicate = defaults.p_duplicate;
  if (!options.node_names.empty()) {
    options.node_names = resolve(options).nodes;  // shrinking may have changed their number
    options.node_count = defaults.node_count;     // --node-count would override the names
  }
  const std::vector<Flag> flags = test_flags(options), usual = test_flags(defaults);
  for (std::size_t i = 0; i < flags.size(); ++i) {
    if (flags[i].text() == usual[i].text()) continue;
    text += " --" + flags[i].name;
    if (!flags[i].is_boolean()) text += ' ' + shell_quote(flags[i].text());
  }
  if (!more.empty()) text += ' ' + more;
  if (!options.node_arguments.empty()) text += " --";
  for (const std::string& argument : options.node_arguments) text += ' ' + shell_quote(argument);
  return text;
}

}  // namespace eddy
