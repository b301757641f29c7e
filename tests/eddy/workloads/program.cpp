// A workload of one's own: a program in any language, which prints requests and checks histories.
// WORKLOADS.md describes it.

#include <fmt/format.h>
#include <poll.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <chrono>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <memory>
#include <stdexcept>
#include <thread>

#include "tests/eddy/time/scheduler.hpp"
#include "tests/eddy/workloads/workload.hpp"
#include "tests/process.hpp"

namespace eddy {
namespace {

using File = std::unique_ptr<std::FILE, int (*)(std::FILE*)>;

/// A file without a name that has this text, and is read from its beginning.
File temporary_file(const std::string& text) {
  File file(std::tmpfile(), std::fclose);
  if (!file || std::fwrite(text.data(), 1, text.size(), file.get()) < text.size() ||
      std::fflush(file.get()) != 0)
    throw_errno("cannot write a temporary file");
  lseek(fileno(file.get()), 0, SEEK_SET);
  return file;
}

/// The end of what a program wrote to its standard error.
std::string end_of(std::FILE* log) {
  std::string text(2000, ' ');
  std::fseek(log, 0, SEEK_END);
  std::fseek(log, -std::min(std::ftell(log), 2000L), SEEK_CUR);
  text.resize(std::fread(text.data(), 1, text.size(), log));
  while (text.ends_with('\n')) text.pop_back();
  return text.empty() ? "" : ":\n" + text;
}

/// Runs a command, whose first word is a file, with this text as its standard input. Returns the
/// lines that it prints, and kills it after `max_lines` or a few more. Throws std::invalid_argument
/// with a text for the user if it fails or takes longer than the time limit, and Interrupted.
std::vector<std::string> run_program(const Words& command, const std::string& input,
                                     std::size_t max_lines, std::optional<Time> time_limit = {}) {
  constexpr std::size_t max_line_bytes = 1 << 20;
  // Files and not pipes: the program may write before it has read everything, or read nothing.
  const File in = temporary_file(input);
  const File log = temporary_file("");
  const Pipe out = make_pipe();
  const pid_t pid = fork();
  if (pid < 0) throw_errno("fork");
  if (pid == 0) {
    set_up_child(fileno(in.get()), out.write_end, fileno(log.get()));
    exec_command(command);
    const char* const hint =
        errno == ENOEXEC ? ": a script needs a first line such as #!/usr/bin/env python3" : "";
    dprintf(STDERR_FILENO, "cannot run it: %s%s\n", std::strerror(errno), hint);
    _exit(127);
  }
  setpgid(pid, pid);  // here, too, as the child may not have run yet
  close(out.write_end);

  std::string text;
  std::string failure;
  Words lines;
  bool has_ended = false;
  const auto started = std::chrono::steady_clock::now();
  const auto is_late = [&] {
    return time_limit && std::chrono::steady_clock::now() - started > *time_limit;
  };
  while (!has_ended && lines.size() < max_lines && failure.empty() && !is_interrupted()) {
    if (is_late()) failure = fmt::format("has not printed enough within {} s", *time_limit / 1s);
    pollfd output = {out.read_end, POLLIN, 0};
    if (poll(&output, 1, 100) <= 0) continue;
    has_ended = !read_available(out.read_end, text);
    for (std::string& line : take_lines(text)) lines.push_back(std::move(line));
    if (text.size() > max_line_bytes) failure = "prints without newlines";
  }
  if (!has_ended) kill(-pid, SIGKILL);
  int status = 0;
  while (waitpid(pid, &status, WNOHANG) == 0) {  // it may close its output and live on
    if (is_late() && failure.empty()) failure = "has not ended";
    if (!failure.empty() || is_interrupted()) kill(-pid, SIGKILL);
    std::this_thread::sleep_for(1ms);
  }
  close(out.read_end);
  if (is_interrupted()) throw Interrupted();
  if (has_ended && failure.empty() && WIFSIGNALED(status))
    failure = std::string("was ended by a signal: ") + strsignal(WTERMSIG(status));
  else if (has_ended && failure.empty() && status != 0)
    failure = fmt::format("exited with status {} instead of 0", WEXITSTATUS(status));
  if (!failure.empty())
    throw std::invalid_argument(
        fmt::format("`{}` {}{}", joined(command, " "), failure, end_of(log.get())));

  if (has_ended && !text.empty()) lines.push_back(text);
  return lines;
}

/// What a program has printed for one test.
struct Requests {
  std::vector<Request> set_up;
  std::vector<Invocation> load;  ///< at least as many as the test may need, or all
  std::vector<Invocation> at_end;
};

/// The operation that sends this body: its type, and its other fields as the value.
Invocation invocation_of(Json body, bool is_final) {
  if (!body.is_object() || type_of(body).empty())
    throw std::invalid_argument("a request is an object with a `type`");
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

void add_request(const std::string& line, Requests& requests) {
  const Json json = parse_exactly(line, max_message_nesting);
  const Json* const set_up = find_ptr(json, "setup");
  const Json* const at_end = find_ptr(json, "final");
  if (!type_of(json).empty() || (!set_up && !at_end))
    requests.load.push_back(invocation_of(json, false));
  else if (!requests.load.empty())
    throw std::invalid_argument("`setup` and `final` come before the other requests");
  else if (set_up)
    requests.set_up.push_back({body_of(invocation_of(*set_up, false)), {}});
  else
    requests.at_end.push_back(invocation_of(*at_end, true));
}

/// Runs the program until it has printed enough requests. This is done before the test, so that a
/// slow program delays nothing.
Requests read_requests(const Words& command, std::size_t count) {
  constexpr std::size_t max_other_requests = 100;
  const std::string name = joined(command, " ");
  Requests requests;
  std::size_t number = 0;
  for (const std::string& line : run_program(command, "", count + max_other_requests, 30s)) {
    ++number;
    try {
      add_request(line, requests);
    } catch (const std::exception& error) {
      throw std::invalid_argument(fmt::format("`{}` printed line {}, {}: {}", name, number,
                                              abbreviate(line), error.what()));
    }
  }
  if (requests.load.empty())
    throw std::invalid_argument(fmt::format("`{}` printed no requests for the load", name));
  return requests;
}

/// The same, but remembers the last result: shrinking runs a seed again and again.
std::shared_ptr<const Requests> requests_of(const Words& command, std::size_t count) {
  static std::pair<Words, std::size_t> last;
  static std::shared_ptr<const Requests> requests;
  if (last.first != command || last.second < count) {
    requests = std::make_shared<const Requests>(read_requests(command, count));
    last = {command, count};
  }
  return requests;
}

/// The value of an operation that succeeded has the fields of both the request and the reply, so
/// that a checker rarely needs more than this one op.
void program_client(const Invocation& invocation, ClientPort& port, Done done) {
  Request request = {body_of(invocation), {.type = invocation.f + "_ok", .has_more = true}};
  call(port, invocation, request, done, [done, value = invocation.value](const Json& reply) {
    Json all = value.is_null() ? Json::object() : value;
    all.update(reply);
    for (const char* const name : {"type", "msg_id", "in_reply_to"}) all.erase(name);
    done({OpType::ok, all.empty() ? Json() : all});
  });
}

/// The text with the clients of the operations that it names by their index: "#17 read 3" becomes
/// "c2 of n1 read 3".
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

Workload make_program(const std::string& file, const WorkloadOptions& options) {
  Words command = {file, "requests", std::to_string(options.seed)};
  command.insert(command.end(), options.nodes.begin(), options.nodes.end());
  const auto requests = requests_of(command, options.max_operations);
  const auto next = [requests, sent = std::size_t{0}](int, Random&) mutable {
    return sent < requests->load.size() ? requests->load[sent++] : Invocation();
  };
  return {.next = next,
          .client = program_client,
          .set_up = requests->set_up,
          .next_final = each_thread(requests->at_end)};
}

/// Each line that the program prints is a mistake: "wrong-sum: #17 read 3, and not 5".
CheckResult check_with(const std::string& file, const History& history) {
  constexpr std::size_t max_mistakes = 10'000;  // a program may print without end
  CheckResult result;
  for (const std::string& line : run_program({file, "check"}, to_jsonl(history), max_mistakes)) {
    if (line.starts_with('{'))
      throw std::invalid_argument(
          fmt::format("`{} check` prints requests. With this argument, it must read a history and "
                      "print what is wrong with it",
                      file));
    const std::size_t word = line.find_first_of(" :");
    const bool has_kind = word != std::string::npos && line.compare(word, 2, ": ") == 0;
    result.add(has_kind ? line.substr(0, word) : "wrong",
               sentence_of(has_kind ? line.substr(word + 2) : line, history));
  }
  return result;
}

}  // namespace

WorkloadKind program_kind(const std::string& file) {
  return {.name = std::filesystem::path(file).stem().string(),
          .make = [file](const auto& options) { return make_program(file, options); },
          .check = [file](const auto& history, const auto&) { return check_with(file, history); }};
}

}  // namespace eddy
