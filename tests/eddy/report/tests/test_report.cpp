#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "tests/catch.hpp"
#include "tests/eddy/check/tests/test_script.hpp"
#include "tests/eddy/check/text.hpp"
#include "tests/eddy/report/diagnosis.hpp"
#include "tests/eddy/report/store.hpp"
#include "tests/eddy/report/suite_table.hpp"

namespace fs = std::filesystem;
using namespace eddy;

namespace {

/// A sentence that mentions these things.
Sentence about(std::vector<std::int64_t> op_indices, Strings nodes, Json value = {}) {
  Sentence sentence = "it is";
  sentence.op_indices = std::move(op_indices);
  sentence.nodes = std::move(nodes);
  sentence.value = std::move(value);
  return sentence;
}

const Message hello = {"n0", "n1", {{"type", "hello"}}};

/// The log of a network with these faults in which n0 has sent this message to n1.
MessageLog log_of(const Message& message, const LinkFaults& faults) {
  VirtualLoop loop;
  Network network(loop, Random(1), {.latency = {10ms}});
  MessageLog log;
  for (const char* node : {"n0", "n1"})
    network.add(node, Network::Role::node, [](const Message&) {});
  network.observe([&](const NetworkEvent& event) { log.observe(event); });
  network.faults() = faults;
  network.send(message);
  loop.after(1s, [&] { loop.stop(); });
  loop.run();
  return log;
}

/// The message's line in the log.
Json logged_with(const LinkFaults& faults, Time origin = Time(0)) {
  return Json::parse(log_of(hello, faults).to_jsonl(origin));
}

/// Adds a message that arrives, or is lost, at once.
void log_message(MessageLog& log, const Message& message, Time time, bool arrives = true) {
  using enum NetworkEvent::Kind;
  const bool has_client = message.src[0] == 'c' || message.dest[0] == 'c';
  const Traffic::Kind traffic = has_client ? Traffic::Kind::client : Traffic::Kind::server;
  const std::uint64_t id = log.messages().size();
  for (const NetworkEvent::Kind kind : {sent, arrives ? received : lost})
    log.observe({kind, traffic, time, id, message});
}

struct RunDirectory {
  RunDirectory() { fs::create_directories(path); }
  ~RunDirectory() { fs::remove_all(path); }
  void add(const fs::path& name, const std::string& text) const {
    fs::create_directories((path / name).parent_path());
    std::ofstream(path / name, std::ios::binary) << text;
  }
  fs::path path = fs::temp_directory_path() / ("eddy-report-" + std::to_string(getpid()));
};

}  // namespace

TEST_CASE("the log has each message once, with its arrivals or losses") {
  const Json message = Json::parse(to_line(hello));
  CHECK(logged_with({}) == Json{{"sent_us", 0}, {"took_us", {10'000}}, {"message", message}});
  CHECK(logged_with({}, 2ms)["sent_us"] == -2000);
  LinkFaults doubled;
  doubled.duplicate = 1;
  CHECK(logged_with(doubled)["took_us"] == Json({10'000, 10'000}));
  LinkFaults cut;
  cut.add_cut({{"n0", "n1"}});
  CHECK(logged_with(cut) == Json{{"sent_us", 0}, {"lost_us", {0}}, {"message", message}});
}

TEST_CASE("the log is limited in messages and in the size of their fields") {
  MessageLog log(7);
  const Message large = {"n0", "n1", {{"type", "x"}, {"list", std::string(50'000, 'x')}}};
  for (std::uint64_t id = 0; id < 10; ++id)
    log.observe({NetworkEvent::Kind::sent, Traffic::Kind::server, Time(0), id, large});
  CHECK(log.messages().size() == 7);
  CHECK(log.to_jsonl(Time(0)).ends_with("{\"left_out\":3}\n"));
  CHECK(Json::parse(log.messages()[0].body) == Json{{"type", "x"}, {"list", "(50002 bytes)"}});
}

TEST_CASE("the page refers to no other file") {
  const std::string page = std::string(report_page) + std::string(report_script);
  for (const char* reference : {"\nimport ", " src=", "@import"}) CHECK(!contains(page, reference));
  CHECK(!contains(std::string(report_script), "</script"));
}

TEST_CASE("a report contains the files of its directory") {
  const RunDirectory directory;
  CHECK_THROWS_AS(write_report(directory.path), std::runtime_error);
  directory.add("results.json", R"({"valid": true})");
  directory.add("history.jsonl", "");
  directory.add("messages.jsonl.gz", gzip(""));
  const std::string report = read_file(write_report(directory.path));
  CHECK(contains(report, "id=\"data-results\""));
  CHECK(contains(report, "id=\"data-messages\""));
  CHECK(contains(report, std::string(report_script)));
}

TEST_CASE("a report leaves long values out, but not those of findings") {
  const Json value = std::string(20'000, 'x');
  const std::string history = to_jsonl(Script().read(0, value).read(0, value).history());
  for (const int named : {2, 3}) {  // the second read's invocation or completion
    const Json results = {{"explanations", {{{"op-indices", {named}}}}}};
    const History shown = read_history(history_for_page(history, results));
    CHECK(shown.at(1).value == fmt::format("({} bytes)", split(history, '\n').at(1).size()));
    CHECK(shown.at(3).value == value);
  }
}

TEST_CASE("a missing value comes with the last message that contained it, or with nothing") {
  const auto explained = [](const Json& body, bool arrives) {
    Trial trial;
    trial.history = Script().at_ms(2500).read(1, Json::array()).history();
    trial.history[0].node = "n1";
    trial.result.explanations = {{{"lost", about({0}, {"n1"}, 7), Symptom::missing_value}, ""}};
    MessageLog log;
    log_message(log, {"c1", "n0", {{"type", "broadcast"}, {"message", 7}}}, 0s);
    for (const Time time : {1s, 2s, 3s}) log_message(log, {"n0", "n1", body}, time, arrives);
    return diagnose(trial, log).explanations[0].sentence.text;
  };
  const std::string sent = "it is The last message to n1 that contained 7 was sent at 2.000 s";
  CHECK(explained({{"values", {7}}}, true) == sent + ".");
  CHECK(explained({{"values", {7}}}, false) == sent + ", and was lost.");
  CHECK(explained({{"set", {{"7", true}}}}, false) == sent + ", and was lost.");
  CHECK(explained({{"range", "5-9"}, {"msg_id", 7}}, false) == "it is");
}

TEST_CASE("seq-kv is blamed for a low counter only if it returned an old value") {
  const auto cause_if_read = [](int value) {
    MessageLog log;
    const auto call = [&](const char* node, Json request, Json reply) {
      request["msg_id"] = reply["in_reply_to"] = log.messages().size();
      log_message(log, {node, "seq-kv", request}, 0s);
      log_message(log, {"seq-kv", node, reply}, 0s);
    };
    call("n0", {{"type", "write"}, {"key", "k"}, {"value", 1}}, {{"type", "write_ok"}});
    call("n0", {{"type", "cas"}, {"key", "k"}, {"from", 1}, {"to", 2}}, {{"type", "cas_ok"}});
    call("n1", {{"type", "read"}, {"key", "k"}}, {{"type", "read_ok"}, {"value", value}});
    // Another client's read, at the same time, gets the newest value.
    call("n1", {{"type", "read"}, {"key", "k"}}, {{"type", "read_ok"}, {"value", 2}});
    Trial trial;
    trial.history = Script().at_ms(0).read(1, value).history();
    trial.history.back().node = "n1";
    trial.result.explanations.push_back(
        {{"final-read", about({1}, {"n1"}, value), Symptom::low_sum}, ""});
    trial.result = diagnose(trial, log);
    return trial.result.explanations[0].sentence.text;
  };
  CHECK(contains(cause_if_read(1),
                 "seq-kv gave n1 a stale read: 1 for key \"k\", whose value was 2"));
  CHECK(cause_if_read(2) == "it is");
}

TEST_CASE("the failure of a node that died names the last message that it read") {
  MessageLog log;
  log_message(log, {"c1", "n0", {{"type", "send"}}}, 1s);
  log_message(log, {"c2", "n0", {{"type", "poll"}}}, 2s);
  log_message(log, {"n1", "n0", {{"type", "lost"}}}, 3s, false);
  Trial trial;
  TrialResult& results = trial.result;
  results.error = "n0 exited";
  results.node_failure = NodeFailure("n0", "exited", FailureKind::death);
  results.explanations.push_back({{"node failure", about({}, {"n0"})}, "error"});
  trial.result = diagnose(trial, log);
  CHECK(contains(results.error, R"(read, from c2: {"type":"poll"})"));
}

TEST_CASE("a timeline counts heartbeats, and its excerpt has the messages of a named operation") {
  Trial trial;
  trial.history = Script().at_ms(500).invoke(0, "write").at_ms(520).ok(0).history();
  trial.result.explanations.push_back({{"wrong", about({1}, {})}, ""});
  MessageLog log;
  for (int i = 0; i < 500; ++i)
    log_message(log, {"n0", "n1", {{"type", "append"}, {"round", i}, {"term", 1 + i / 400}}},
                i * 1ms);
  CHECK(build_timeline(trial, log).lines.size() == 4);
  CHECK(contains(build_timeline(trial, log).lines[0], "(and 399 more like it)"));
  for (int i = 0; i < 115; ++i)
    log_message(log, {"n0", "lin-kv", {{"type", i < 100 ? "early" : "decisive"}}},
                i < 100 ? 1ms : 510ms);
  const Strings lines = build_timeline(trial, log).excerpt;
  CHECK(lines.size() <= 40);
  CHECK(std::ranges::count_if(lines, [](const auto& line) { return contains(line, "decisive"); }) ==
        15);
}

TEST_CASE("the excerpt of a long timeline says that messages were not recorded") {
  MessageLog log(100);
  for (int i = 0; i < 103; ++i) log_message(log, {"n0", "lin-kv", {{"type", "read"}}}, i * 1ms);
  CHECK(build_timeline(Trial(), log).excerpt.back() == "(3 later messages were not recorded)");
}

TEST_CASE("the timeline of a long trial has the messages around the first violation") {
  Trial trial;
  trial.history =
      Script().at_ms(30'000).invoke(0, "write").ok(0).at_ms(99'000).invoke(0, "read").history();
  trial.result.explanations.push_back({{"wrong", about({1}, {})}, ""});
  MessageLog log;
  for (int i = 0; i < 60'000; ++i) log_message(log, {"n0", "lin-kv", Json::object()}, i * 1ms);
  const Timeline timeline = build_timeline(trial, log);
  CHECK(contains(timeline.lines.front(), "#5000 n0 -> lin-kv"));
  CHECK(timeline.lines.size() == max_timeline_messages + trial.history.size() + 1);
  CHECK(contains(timeline.excerpt.back(), "#5000 to #54999"));
}

TEST_CASE("a test of the real Maelstrom has its verdict and its figures") {
  const RunDirectory directory;
  directory.add("history.edn", R"(
{:type :invoke, :f :broadcast, :value 3, :time 1000000, :process 0, :index 0}
{:type :ok, :f :broadcast, :value 3, :time 2000000, :process 0, :index 1}
{:type :invoke, :f :read, :value nil, :time 3000000, :process 1, :index 2, :final? true}
{:type :ok, :f :read, :value [3], :time 4000000, :process 1, :index 3, :final? true}
)");
  directory.add(
      "jepsen.log",
      "{:workload :broadcast,\n :rate 10\n :time-limit 2,\n :concurrency 2\n :nodes [\"n0\"]}");
  directory.add("results.edn",
                "{:net {:servers {:msgs-per-op 1.5}, :valid? true}, :workload {:valid? :unknown}, "
                ":valid? false}");
  const Json results = read_results(directory.path);
  CHECK(results["valid"] == false);
  CHECK(contains(results["why"], "workload: Maelstrom reports"));
  CHECK_FALSE(results["workload"].contains("stable-latencies"));
  CHECK(results["options"]["workload"] == "broadcast");
  CHECK(results["options"]["node-count"] == 1);
  CHECK(results["options"]["concurrency"] == 2);
  CHECK(results["net"]["servers"]["msgs-per-op"] == 1.5);
  CHECK(fs::exists(write_report(directory.path)));
}

TEST_CASE("a test of the real Maelstrom may have an empty history") {
  const RunDirectory directory;
  directory.add("history.edn", "");
  directory.add("jepsen.log", "{:workload :echo}");
  CHECK(read_results(directory.path)["options"]["workload"] == "echo");
}

TEST_CASE("text from a node cannot add tags to a table's page") {
  const RunDirectory directory;
  SuitePart part;
  part.status = SuitePart::Status::invalid;
  part.why = "<!--<script>";
  write_table(directory.path, "Tests", "", {part});
  const std::string page = read_file(directory.path / "index.html");
  CHECK(contains(page, "\"invalid\""));
  CHECK(!contains(page, "<!--<script>"));
}
