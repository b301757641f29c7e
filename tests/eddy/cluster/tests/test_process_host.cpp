#include <signal.h>

#include <fstream>

#include "tests/catch.hpp"
#include "tests/cpu_time.hpp"
#include "tests/eddy/check/text.hpp"
#include "tests/eddy/cluster/os.hpp"
#include "tests/eddy/cluster/process_host.hpp"

using namespace eddy;

namespace {

struct HostWithLog : ProcessHost {
  using ProcessHost::ProcessHost;
  std::deque<std::string> last_log_lines() const { return log_.last_lines(); }
};

/// A node that is a shell command.
struct Shell {
  explicit Shell(const std::string& command)
      : host(loop, {{"/bin/sh", "-c", command}}, "n0", {}, [this](const Message&) { ++received; }) {
    host.start();
  }

  void run_for(Time span) {
    loop.after(span, [this] { loop.stop(); });
    loop.run();
  }

  template <class F>
  void run_until(F condition) {
    for (int ms = 0; !condition(); ++ms) {
      REQUIRE(ms < 100'000);
      run_for(1ms);
    }
  }

  /// Returns the failure in which the node ends.
  std::string failure() {
    try {
      loop.run();
    } catch (const NodeFailure& failure) {
      return failure.what();
    }
    return "";
  }

  RealLoop loop;
  int received = 0;
  HostWithLog host;
};

const Message hello = {"n0", "n1", {{"type", "hello"}}};
const Message one_mib = {"c1", "n0", {{"type", "echo"}, {"echo", std::string(1 << 20, 'x')}}};

/// Whether there is such a process that has not ended.
bool lives(pid_t pid) {
  std::ifstream stat("/proc/" + std::to_string(pid) + "/stat");
  std::string word;
  char state = 'R';
  stat >> word >> word >> state;
  return kill(pid, 0) == 0 && state != 'Z';
}

}  // namespace

TEST_CASE("a process that exits is a failure with its status and its last log lines") {
  const std::string failure = Shell("echo my last words >&2; exit 7").failure();
  CHECK(contains(failure, "exited with status 7"));
  CHECK(contains(failure, "my last words"));
  CHECK(contains(Shell("exec >&-; sleep 0.05; exit 3").failure(), "exited with status 3"));
  CHECK(contains(Shell("exec >&-; exec sleep 1000").failure(), "closed its standard output"));
  CHECK(contains(Shell("sleep 1000 & exit 3").failure(), "exited with status 3"));
}

TEST_CASE("a process that exits is a failure although its child keeps printing") {
  // Once eddy has read a line, the child is running. Parsing is slower than printing.
  Shell node(R"(yes '{"src":"n0","dest":"n1"}' & read line; exit 3)");
  node.run_until([&] { return node.received > 0; });
  node.host.deliver(hello);
  CHECK(contains(node.failure(), "exited with status 3"));
}

TEST_CASE("a process that has left its group still gets signals, and can be ended") {
  const Pipe ready = make_pipe();
  ChildProcess child([&] {
    while (getpgrp() != getpid()) usleep(1000);
    setpgid(0, getpgid(getppid()));
    close(ready.write_end);
    return pause();
  });
  close(ready.write_end);
  REQUIRE(setpgid(child.pid(), child.pid()) == 0);
  for (std::string nothing; read_available(ready.read_end, nothing);) continue;
  close(ready.read_end);
  child.send_signal(SIGSTOP);
  CHECK(wait_for_child(child.pid(), WUNTRACED) != 0);
  const int status = child.terminate();
  CHECK(WTERMSIG(status) == SIGKILL);
}

TEST_CASE("endless output and unread input are bounded", "[.slow]") {
  CHECK(contains(Shell("exec cat /dev/zero").failure(), "more than 33554432 bytes without"));
  CHECK(Shell("head -c 3000000 /dev/zero >&2; exit 7").failure().size() < 100'000);
  Shell sleeper("exec sleep 1000");
  const auto flood = [&] {
    for (int mib = 0; mib < 300; ++mib) sleeper.host.deliver(one_mib);
  };
  CHECK_THROWS_WITH(flood(), ContainsSubstring("n0 stopped reading its input"));
}

TEST_CASE("writing a long backlog takes linear time", "[.slow]") {
  const auto write = [](int mib) {
    Shell node("cat > /dev/null; true");
    for (int i = 0; i < mib; ++i) node.host.deliver(one_mib);
    node.run_until([&] { return node.host.has_read_all(); });
  };
  CHECK(cpu_time_ratio([&] { write(32); }, [&] { write(128); }, 8) < 8);
}

TEST_CASE("whatever a process starts is paused and killed with it") {
  Shell node("sleep 1000 & echo $! >&2; cat; true");
  node.host.deliver(hello);
  node.run_until([&] { return node.received == 1; });
  const pid_t helper = std::stoi(node.host.last_log_lines().back());
  node.host.pause();
  node.host.deliver(hello);
  node.run_for(200ms);
  CHECK(node.received == 1);
  node.host.resume();
  node.run_until([&] { return node.received == 2; });
  CHECK(lives(helper));
  node.host.kill();
  node.run_until([&] { return !lives(helper); });
}

TEST_CASE("a node finds its files again after a kill") {
  Shell node("echo $(ls) >&2; touch file; echo ready >&2; exec sleep 1000");
  const auto run_until_ready = [&](std::size_t lines) {
    node.run_until([&] { return node.host.last_log_lines().size() == lines; });
  };
  run_until_ready(2);
  node.host.kill();
  node.host.start();
  run_until_ready(4);
  CHECK(node.host.last_log_lines() == std::deque<std::string>{"", "ready", "file", "ready"});
}

TEST_CASE("a line of output is a JSON object with src, dest, any body and perhaps an id") {
  bool has_trailing_text = false;
  const Message message =
      parse_output_line(R"({"src":"n0","dest":"c1","body":"x","id":3})", has_trailing_text);
  CHECK(message.dest == "c1");
  CHECK(message.body == "x");
  CHECK(parse_output_line(" \r", has_trailing_text).dest.empty());
  for (const char* bad :
       {"hello", "[]", R"({"src":"n0","body":{}})", R"({"src":1,"dest":"c1","body":{}})",
        R"({"src":"n0","dest":"c1","body":{},"id":"3"})",
        R"({"src":"n0","dest":"c1","body":{},"extra":1})"}) {
    CAPTURE(bad);
    CHECK_THROWS_AS(parse_output_line(bad, has_trailing_text), std::invalid_argument);
  }
}

TEST_CASE("of several values on a line the first one counts") {
  const std::string line = R"({"src":"n0","dest":"c1","body":{"brackets":"}{\"}"}})";
  bool has_trailing_text = true;
  CHECK(parse_output_line(line + " \r", has_trailing_text).dest == "c1");
  CHECK(!has_trailing_text);
  for (const std::string& more : {line, std::string(" # done"), std::string("}")}) {
    CHECK(parse_output_line(line + more, has_trailing_text).body["brackets"] == "}{\"}");
    CHECK(has_trailing_text);
  }
}
