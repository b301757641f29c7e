// Custom workloads: a program in any language prints requests and checks histories.

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <chrono>
#include <cstring>
#include <filesystem>
#include <iostream>
#include <memory>

#include "tests/eddy/cluster/os.hpp"
#include "tests/eddy/workloads/workload.hpp"

namespace eddy {
namespace {

/// Runs a command with `input` as its standard input, and calls `on_line` for each line of its
/// output that is not blank. Kills the program and its children once it exits or `on_line` returns
/// false. Returns "" on success, or else the cause followed by the tail of its standard error.
std::string read_lines_from(const Strings& command, const std::string& input, Time time_limit,
                            const std::function<bool(const std::string&)>& on_line) {
  constexpr std::size_t max_line_bytes = 1 << 20;
  constexpr std::size_t max_log_bytes = 2000;
  constexpr Time max_silent_wait = 3s;
  std::optional<ChildProcess> program;
  ChildPipes pipes([&](StandardStreams streams) { program.emplace(command, streams); });
  pipes.queue_input(input);
  std::string& log = pipes.log;
  const std::string name = fmt::format("`{}`", join(command, " "));
  const auto failure = [&](const std::string& cause) {
    while (log.ends_with('\n')) log.pop_back();
    return fmt::format("{} {}{}{}", name, cause, log.empty() ? "" : ":\n", log);
  };

  const auto started = std::chrono::steady_clock::now();
  bool has_reported_wait = false;
  for (bool has_exited = false; !has_exited;) {
    if (pipes.queued_bytes() == 0) pipes.close_input();
    pipes.transfer(2ms);
    // End of file does not signal the exit: the program's children may keep the pipes open.
    has_exited = program->has_exited();
    if (is_interrupted()) throw Interrupted();
    if (has_exited) pipes.drain();
    log.erase(0, log.size() - std::min(log.size(), max_log_bytes));
    if (has_exited) pipes.output += '\n';
    for (const std::string& line : take_lines(pipes.output))
      if (!trim(line).empty() && !on_line(line)) return "";
    if (pipes.output.size() > max_line_bytes) return failure("printed a line longer than 1 MiB");

    const Time waited = std::chrono::steady_clock::now() - started;
    if (has_exited || waited < max_silent_wait) continue;
    if (waited > time_limit) return failure(fmt::format("did not finish in {} s", time_limit / 1s));
    if (!has_reported_wait)
      std::cerr << fmt::format("waiting up to {} s for {} to finish\n", time_limit / 1s, name);
    has_reported_wait = true;
  }
  const int status = program->terminate();
  if (WIFSIGNALED(status))
    return failure(std::string("was ended by a signal: ") + strsignal(WTERMSIG(status)));
  if (status == 0) return "";
  return failure(fmt::format("exited with status {}", WEXITSTATUS(status)));
}

/// The requests that a command has printed.
struct CustomRequests {
  Strings command;
  std::size_t count;  ///< the size of `load`, unless the program printed fewer requests
  std::vector<ClientRequest> setup = {};
  std::vector<Invocation> load = {};
  std::vector<Invocation> final_operations = {};
};

/// Converts a request body to an operation: `type` becomes its name, and the rest its value.
Invocation invocation_of(Json body, bool is_final) {
  if (!body.is_object() || type_of(body).empty())
    throw UsageError("a request is an object with a `type`");
  Invocation invocation = {.f = std::string(type_of(body)), .value = nullptr, .final = is_final};
  body.erase("type");
  if (!body.empty()) invocation.value = std::move(body);
  return invocation;
}

Json body_of(const Invocation& invocation) {
  Json body = invocation.value.is_object() ? invocation.value : Json::object();
  body["type"] = invocation.f;
  return body;
}

void add_request(const std::string& line, CustomRequests& requests) {
  const Json json = parse_json(line, max_message_nesting);
  const Json* const setup = find_ptr(json, "setup");
  const Json* const final = find_ptr(json, "final");
  if (!type_of(json).empty() || (!setup && !final))
    requests.load.push_back(invocation_of(json, false));
  else if (!requests.load.empty())
    throw UsageError("`setup` and `final` come before the other requests");
  else if (setup)
    requests.setup.push_back({body_of(invocation_of(*setup, false)), {.allows_any_reply = true}});
  else
    requests.final_operations.push_back(invocation_of(*final, true));
}

/// Runs the program until it has printed enough requests. This is done before the trial, so that a
/// slow program delays nothing.
CustomRequests read_requests(const Strings& command, std::size_t count) {
  constexpr std::size_t max_other_requests = 10'000;  // the output may be infinite
  const std::string name = join(command, " ");
  CustomRequests requests = {command, count};
  std::size_t number = 0;
  const std::string failure = read_lines_from(command, "", 30s, [&](const std::string& line) {
    ++number;
    try {
      add_request(line, requests);
    } catch (const std::exception& error) {
      throw UsageError(fmt::format("`{}` printed non-blank line {}, {}: {}", name, number,
                                   abbreviate(line), error.what()));
    }
    return requests.load.size() < count && number <= requests.load.size() + max_other_requests;
  });
  require_usage(failure.empty(), failure);
  require_usage(!requests.load.empty(),
                fmt::format("`{}` printed no requests for the load in {} lines", name, number));
  return requests;
}

/// Whether a field of a reply repeats that of the request, apart from filling in its nulls.
bool repeats_request(const Json& asked, const Json& replied) {
  if (!asked.is_structured()) return asked.is_null() || asked == replied;
  if (asked.type() != replied.type()) return false;
  for (const auto& field : asked.items())
    if (asked.is_object() && !replied.contains(field.key())) return false;
  return std::equal(asked.begin(), asked.end(), replied.begin(), replied.end(), repeats_request);
}

/// A successful operation's value combines the fields of the request and the reply, so that a
/// checker rarely needs the invocation.
void custom_client(const Invocation& invocation, ClientPort& port, OnDone done) {
  ClientRequest request = {body_of(invocation), {.allows_extra_fields = true}};
  const Json& value = invocation.value;
  send_request(port, invocation, request, done, [done, value](const Json& reply) {
    Json all = value.is_null() ? Json::object() : value;
    all.update(reply);
    for (const char* const name : {"type", "msg_id", "in_reply_to"}) all.erase(name);
    for (const auto& [name, replied] : all.items()) {
      if (!value.contains(name) || repeats_request(value[name], replied)) continue;
      const std::string reason =
          fmt::format("field '{}' differs from the request's, {}", name, short_json(value[name]));
      return done({OpType::info, value, Json::array({malformed_reply, reason, short_json(reply)})});
    }
    done({OpType::ok, all.empty() ? Json() : all});
  });
}

/// Replaces op indices with their clients: "#17 read 3" becomes "c2 of n1 read 3".
Sentence sentence_of(const std::string& text, const History& history) {
  Sentence sentence;
  for (std::size_t at = 0; at < text.size();) {
    std::size_t end = std::min(text.find('#', at), text.size());
    sentence += text.substr(at, end - at);
    if (end == text.size()) break;
    std::int64_t index = -1;
    const char* const rest =
        std::from_chars(text.data() + end + 1, text.data() + text.size(), index).ptr;
    const Op* const op = find_op(history, index);
    sentence += op ? client_of(*op) : Sentence("#");
    at = op ? static_cast<std::size_t>(rest - text.data()) : end + 1;
  }
  return text.ends_with('.') ? sentence : sentence + ".";
}

Workload make_custom(const std::string& file, const WorkloadOptions& options) {
  Strings command = {file, "requests", std::to_string(options.seed)};
  command.insert(command.end(), options.nodes.begin(), options.nodes.end());
  // The last output is cached, because shrinking and exploring rerun one seed many times.
  static std::shared_ptr<const CustomRequests> last;
  if (!last || last->command != command || last->count < options.max_operations)
    last = std::make_shared<const CustomRequests>(read_requests(command, options.max_operations));
  const auto next = [requests = last, sent = std::size_t{0}](int, Random&) mutable {
    return sent < requests->load.size() ? requests->load[sent++] : Invocation();
  };
  return {.next = next,
          .client = custom_client,
          .setup = last->setup,
          .next_final = each_worker(last->final_operations),
          .read_back = [requests = last](const History&) {
            return probe_with(requests->final_operations);
          }};
}

/// Each line that the program prints is an anomaly: "wrong-sum: #17 read 3 instead of 5".
CheckResult check_with(const std::string& file, const History& history) {
  constexpr std::size_t max_anomalies = 10'000;  // the output may be infinite
  Strings lines;
  std::string failure =
      read_lines_from({file, "check"}, to_jsonl(history), 600s, [&](const std::string& line) {
        lines.push_back(line);
        return lines.size() < max_anomalies;
      });
  const auto is_json = [](const auto& line) { return line.starts_with('{') && Json::accept(line); };
  if (failure.empty() && std::ranges::any_of(lines, is_json))
    failure = fmt::format("`{} check` printed JSON instead of a line of text per anomaly", file);
  if (!failure.empty()) {
    lines.resize(std::min<std::size_t>(lines.size(), 10));
    for (const std::string& line : lines) failure += "\nit printed: " + abbreviate(line);
    throw UncheckableHistory("checker-failed", failure);
  }

  CheckResult result;
  for (const std::string& line : lines) {
    const std::size_t word = line.find_first_of(" :");
    const bool has_kind =
        word != 0 && word != std::string::npos && line.compare(word, 2, ": ") == 0;
    result.add(has_kind ? line.substr(0, word) : "wrong",
               sentence_of(has_kind ? line.substr(word + 2) : line, history));
  }
  return result;
}

}  // namespace

WorkloadSpec custom_workload(const std::string& file) {
  // The name is also used for a directory in the store, next to the link `latest`.
  std::string name = std::filesystem::path(file).stem();
  if (name.starts_with('.') || name == "latest") name = "workload-" + name;
  const auto check = [file](const auto& history, const auto&) { return check_with(file, history); };
  return {.checker = {.name = name, .check = check, .is_custom = true},
          .make = [file](const auto& options) { return make_custom(file, options); }};
}

}  // namespace eddy
