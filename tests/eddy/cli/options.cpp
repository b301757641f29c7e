#include "tests/eddy/cli/options.hpp"

#include <fmt/format.h>

#include "tests/eddy/check/checker.hpp"
#include "tests/eddy/cli/flags.hpp"
#include "tests/eddy/cluster/os.hpp"
#include "tests/eddy/cluster/traced/traced_loop.hpp"

namespace eddy {

namespace {

/// Returns "0-4,9,17", or "none".
std::string ranges_text(const OperationNumbers& numbers) {
  std::string text;
  for (std::size_t i = 0; i < numbers.size(); ++i) {
    const std::size_t first = numbers[i];
    while (i + 1 < numbers.size() && numbers[i + 1] == numbers[i] + 1) ++i;
    text += (text.empty() ? "" : ",") + std::to_string(first);
    if (numbers[i] > first) text += '-' + std::to_string(numbers[i]);
  }
  return text.empty() ? "none" : text;
}

OperationNumbers parse_ranges(const std::string& text) {
  const std::string malformed = "--operations: expected increasing numbers, such as 0-4,9: " + text;
  const auto parse = [&](const std::string& digits) {
    require_usage(!digits.empty() && digits.size() <= 7 &&
                      digits.find_first_not_of("0123456789") == std::string::npos,
                  malformed);
    return std::stoul(digits);
  };
  OperationNumbers numbers;
  if (text == "none") return numbers;
  for (const std::string& range : split(text + ',', ',')) {
    const auto dash = range.find('-');
    const std::size_t first = parse(range.substr(0, dash));
    const std::size_t last = dash == std::string::npos ? first : parse(range.substr(dash + 1));
    require_usage(first <= last && (numbers.empty() || numbers.back() < first), malformed);
    for (std::size_t number = first; number <= last; ++number) numbers.push_back(number);
  }
  return numbers;
}

void add_cluster_options(CLI::App& app, TestOptions& test) {
  app.option_defaults()->group("Main options");
  add_text(app, "-w,--workload", "WORKLOAD", test.workload,
           "the path of a custom workload, or one of " + join(workload_names(), ", "));
  add_text(app, "--bin", "PROGRAM", test.bin,
           "program to test (default in virtual time: this repository's solution)");
  add_switch(app, "--simulate", test.simulate, "run the nodes in virtual time, by tracing them");
  add_switch(app, "--lockstep", test.lockstep,
             "faster virtual time, without tracing, for nodes that take their time and random "
             "numbers from the node library");
  app.option_defaults()->group("Cluster options");
  const auto is_assignment = [](const std::string& text) {
    return contains(text, "=") && text[0] != '=' ? "" : "expected NAME=VALUE";
  };
  app.add_option("--env", test.variables,
                 "set a variable in the nodes' environment; may be repeated")
      ->type_name("NAME=VALUE")
      ->allow_extra_args(false)
      ->take_all()
      ->check(is_assignment);
  add_number(app, "--node-count", "N", test.node_count,
             "number of nodes, which are named n0, n1, ...", 1, 10'000);
  add_list(app, "-n,--nodes,--node", "NAME", test.node_names, "names of the nodes");
  add_number(app, "--seed", "N", test.seed, "seed for all random choices (default: random)", 0,
             UINT64_MAX);
}

void add_workload_options(CLI::App& app, TestOptions& test) {
  app.option_defaults()->group("Workload options");
  add_text(app, "--concurrency", "N", test.concurrency,
           "number of clients, e.g. 4, or 2n for two per node");
  add_number(app, "--rate", "N", test.rate, "total operations per second");
  add_number(app, "--time-limit", "SECONDS", test.time_limit_s, "how long to generate load", 0.0001,
             1e6);
  add_text(app, "--topology", "NAME", test.topology,
           "neighbours suggested to each node (broadcast)")
      ->check(CLI::IsMember(Strings{"line", "grid", "tree", "tree2", "tree3", "tree4", "total"}));
  add_number(app, "--setup-delay", "MS", test.setup_delay_ms,
             "time from `init` to the next request, such as `topology`");
  add_number(app, "--key-count", "N", test.key_count,
             "number of keys in use at a time (kafka, txn; default: 10)", 1, 100'000);
  add_number(app, "--max-txn-length", "N", test.max_txn_length,
             "maximum number of reads and writes in a transaction", 1, 10'000);
  add_number(app, "--max-writes-per-key", "N", test.max_writes_per_key,
             "writes after which a key is replaced by a new one (kafka, txn)", 1);
  auto& selected = test.selected_operations;
  const auto select = [&](const std::string& text) { selected = parse_ranges(text); };
  app.add_option_function<std::string>(
         "--operations", select,
         "run only the operations with these numbers, such as 0-4,9, or `none`")
      ->type_name("LIST")
      ->default_function([&] { return selected ? ranges_text(*selected) : ""; });
}

void add_network_options(CLI::App& app, TestOptions& test) {
  app.option_defaults()->group("Network and fault options");
  add_number(app, "--latency", "MS", test.latency_ms,
             "mean latency between nodes, and to services (default: 0)");
  add_enum<Latency::Distribution>(app, "--latency-dist", {"constant", "uniform", "exponential"},
                                  test.latency_distribution, "latency distribution");
  add_enum<Network::Delivery>(app, "--delivery", {"hol", "ideal"}, test.delivery,
                              "with hol, a slow message holds up later ones, as in Maelstrom");
  add_number(app, "--lateness", "MS", test.lateness_ms,
             "simulate a busy machine: the 95th percentile of the nodes' delays");
  add_faults(app, test.faults, all_faults(), "faults to inject");
  add_number(app, "--nemesis-interval", "SECONDS", test.nemesis_interval_s,
             "mean duration of a fault and of the gap between faults", 0.001, 1e6);
  add_switch(app, "--targeted", test.targeted,
             "aim short faults at active nodes, as `eddy fuzz` does");
  add_number(app, "--p-loss", "P", test.p_loss, "probability that `loss` drops a message", 0, 1);
  add_number(app, "--p-duplicate", "P", test.p_duplicate,
             "probability that `duplicate` repeats a message", 0, 1);
}

void add_checking_options(CLI::App& app, TestOptions& test) {
  app.option_defaults()->group("Checking options");
  add_enum<CrashTolerance>(app, "--crash-tolerance", crash_tolerance_names, test.crash_tolerance,
                           "which data must survive crashes (default with crash-stop, "
                           "and in fuzz with any crash: durable)");
  app.add_option("--availability", test.availability,
                 "minimum fraction of operations that must succeed, or `total`")
      ->type_name("FRACTION")
      ->transform(decimal<double>())
      ->transform(
          [](const std::string& text) { return text == "total" ? "1" : text; })  // runs first
      ->check(CLI::Range(0.0, 1.0).description(""))
      ->default_function(
          [&] { return test.availability ? fmt::to_string(*test.availability) : ""; });
  add_switch(app, "--strict", test.strict, "test more strictly than Maelstrom");
  add_number(app, "--message-budget", "FACTOR", test.message_budget,
             "multiply the number of messages after which a test is stopped", 0.01);
  add_switch(app, "--quiescent", test.quiescent,
             "require the nodes to stop sending within 60 s of the last operation");
  add_list(app, "--consistency-models", "MODEL", test.consistency_models,
           test.consistency_models.empty()
               ? "models that transactions must satisfy (default: read-committed for "
                 "txn-rw-register, strict-serializable for txn-list-append)"
               : "models that transactions must satisfy, e.g. read-committed")
      ->transform([](const std::string& name) { return canonical_model_name(trim(name)); })
      ->check(CLI::IsMember(consistency_model_names()).description(""));
}

void add_logging_options(CLI::App& app, TestOptions& test) {
  app.option_defaults()->group("Logging options");
  add_switch(app, "--log-stderr", test.log_stderr, "print what the nodes log");
  add_switch(app, "--log-net-send", test.log_net_send, "print each message when it is sent");
  add_switch(app, "--log-net-recv", test.log_net_recv, "print each message when it is received");
}

void note_idle_options(const CLI::App& app, TestOptions& test) {
  const WorkloadSpec& spec = find_workload(test.workload);
  const std::string in_workload = "in the workload " + spec.checker.name;
  note_unless(spec.has_topology, app, "--topology", in_workload, test);
  for (const char* name : {"--key-count", "--max-writes-per-key"})
    note_unless(spec.has_keys, app, name, in_workload, test);
  for (const char* name : {"--max-txn-length", "--consistency-models"})
    note_unless(spec.has_transactions, app, name, in_workload, test);
  for (const char* name : {"--nodes", "--nodes-file"})
    note_unless(!is_given(app, "--node-count"), app, name, "with --node-count, as in Maelstrom",
                test);
  for (const std::string fault : {"loss", "duplicate"})
    note_unless(contains(fault_names(test.faults), fault), app, "--p-" + fault,
                "without --nemesis " + fault, test);
  note_unless(!test.faults.empty(), app, "--nemesis-interval", "without --nemesis", test);
  note_unless(test.latency_ms > 0, app, "--latency-dist", "without --latency", test);
  note_unless(test.latency_ms > 0 || !test.faults.empty(), app, "--delivery",
              "without --latency or --nemesis", test);
  for (const char* name : {"--quiescent", "--lateness"})
    note_unless(test.simulate, app, name, "in real time", test);
  if (spec.checker.is_custom && test.crash_tolerance == CrashTolerance::durable)
    test.notes.push_back(
        "--crash-tolerance durable: only the custom workload's own checker can find lost data");
  for (const std::string& word : app.remaining()) {
    const std::string item = word.substr(0, word.find(','));
    if (contains(fault_names(), item) || contains(consistency_model_names(), item))
      test.notes.push_back(fmt::format(
          "`{}` went to the node as an argument: separate the items of a list with commas", word));
  }
  for (const std::string& word : test.node_arguments)
    if (word.starts_with("\u2013") || word.starts_with("\u2014"))  // as in Fly.io's command for 6c
      test.notes.push_back(fmt::format(
          "`{}` begins with a typographic dash, so it went to the node, as in Maelstrom{}", word,
          word.ends_with("nemesis") ? ". It injects no partition: type --nemesis" : ""));
}

}  // namespace

void add_test_options(CLI::App& app, TestOptions& test, const Strings& only) {
  const std::string group = app.option_defaults()->get_group();
  add_cluster_options(app, test);
  add_workload_options(app, test);
  add_network_options(app, test);
  add_checking_options(app, test);
  add_logging_options(app, test);
  app.option_defaults()->group("Other options");  // the command's own follow those of the test
  for (CLI::Option* const option : app.get_options())
    if (!only.empty() && option->get_group() != group && !contains(only, option->get_name()))
      app.remove_option(option);
}

void add_faults(CLI::App& app, FaultKinds& faults, const FaultKinds& allowed,
                const std::string& help) {
  const auto set = [&faults](const Strings& names) {
    faults.clear();
    for (const FaultKind fault : faults_named(names))
      if (!contains(faults, fault)) faults.push_back(fault);
  };
  as_list(app.add_option_function<Strings>("--nemesis", set, help), "FAULT")
      ->check(CLI::IsMember(fault_names(allowed)))
      ->default_function([&faults] { return join(fault_names(faults), ","); });
}

void parse_test_options(const Strings& words, TestOptions& test) try {
  CLI::App app;
  add_test_options(app, test);
  app.parse(Strings(words.rbegin(), words.rend()));
} catch (const CLI::ParseError& error) {
  throw UsageError(error.what());
}

void note_unless(bool has_effect, const CLI::App& app, const std::string& name,
                 const std::string& when, TestOptions& test) {
  if (!has_effect && is_given(app, name)) test.notes.push_back(name + " does nothing " + when);
}

Test finish_options(const CLI::App& app, TestOptions& options) {
  options.simulate |= options.lockstep;
  if (options.consistency_models.empty())
    options.consistency_models = {find_workload(options.workload).default_model};
  note_idle_options(app, options);
  for (const auto& [fault, probability] : {std::pair(FaultKind::loss, options.p_loss),
                                           std::pair(FaultKind::duplicate, options.p_duplicate)})
    if (probability == 0 && std::erase(options.faults, fault) > 0)
      options.notes.push_back(
          fmt::format("--nemesis {0} does nothing with --p-{0} 0", fault_spec(fault).name));
  if (options.lockstep && options.has_fault(FaultSpec::loses_unsynced)) {
    const std::string why = "--nemesis power-failure, which has to trace the nodes' writes";
    require_usage(why_not_traced("").empty(), "this system cannot run " + why + ". Use kill");
    options.notes.push_back("--lockstep does nothing with " + why);
    options.lockstep = false;
  }
  if (options.bin.empty())
    options.notes.push_back("there is no --bin, so this tested the repository's solution, " +
                            resolve(options).program);
  Test test = resolve(options);
  validate(test);
  return test;
}

Json to_json(Test test) {
  test.options.crash_tolerance = test.tolerance;
  CLI::App app;
  add_test_options(app, test.options);
  Json json = {{"node-arguments", test.options.node_arguments}};
  for (CLI::Option* const option : app.get_options()) {
    const std::string name = option->get_single_name(), value = value_of(option);
    if (option->get_delimiter() == ',')
      json[name] = split(value, ',');
    else if (!value.empty())
      json[name] = try_parse(value).value_or(value);
  }
  json["workload"] = test.spec->checker.name;
  if (test.spec->checker.is_custom) json["custom"] = true;
  json["bin"] = test.program;
  json["env"] = test.options.variables;
  json["concurrency"] = test.worker_count;
  json["nodes"] = test.nodes;
  return json;
}

Strings changed_options(TestOptions options, TestOptions defaults) {
  Strings words;
  for (const std::string& variable : std::exchange(options.variables, {}))
    words.insert(words.end(), {"--env", variable});
  CLI::App actual, usual;
  add_test_options(actual, options);
  add_test_options(usual, defaults);
  for (CLI::Option* const option : actual.get_options()) {
    if (value_of(option) == value_of(usual.get_option(option->get_name()))) continue;
    words.push_back(option->get_name());
    if (option->get_expected() > 0) words.push_back(value_of(option));
  }
  return words;
}

std::string command_line(TestOptions options, const std::string& command, TestOptions defaults,
                         const std::string& more) {
  std::string text = fmt::format("{} {} -w {} --seed {}", shell_quote(invocation_name()), command,
                                 shell_quote(options.workload), options.seed);
  defaults.workload = options.workload;
  defaults.seed = options.seed;
  if (options.lockstep) options.simulate = defaults.simulate;  // implied
  // Shrinking may have removed these faults.
  if (!options.has_fault(FaultKind::loss)) options.p_loss = defaults.p_loss;
  if (!options.has_fault(FaultKind::duplicate)) options.p_duplicate = defaults.p_duplicate;
  if (!options.node_names.empty()) {
    options.node_names = resolve(options).nodes;  // shrinking may have changed their number
    options.node_count = defaults.node_count;     // --node-count would override the names
  }
  for (const std::string& word : changed_options(options, defaults))
    text += ' ' + shell_quote(word);
  if (!more.empty()) text += ' ' + more;
  if (!options.node_arguments.empty()) text += " --";
  for (const std::string& argument : options.node_arguments) text += ' ' + shell_quote(argument);
  return text;
}

}  // namespace eddy
