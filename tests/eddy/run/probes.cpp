#include "tests/eddy/run/probes.hpp"

#include <set>

namespace eddy {
namespace {

/// How long an operation is retried, and the longest pause between two attempts.
constexpr Time max_retry_time = 15s;
constexpr Time max_retry_pause = 1s;

/// Identifies the differences between nodes, whichever reads showed them.
Json differences_in(const CheckResult& result) {
  Json differences = result.metrics.value("differences", Json());
  for (const auto& [kind, findings] : result.findings)
    for (const Finding& each : findings)
      differences.push_back({each.count, each.sentence.key, each.sentence.value});
  return differences;
}

/// A node may be stuck on only some keys. Returns the last few that were used, preferring those of
/// operations with unknown outcomes.
std::set<Json> suspect_keys(const Checker& checker, const History& history) {
  constexpr std::size_t max_keys = 4;
  std::set<Json> keys;
  for (const OpType type : {OpType::info, OpType::ok})
    for (auto op = history.rbegin(); op != history.rend() && keys.size() < max_keys; ++op)
      if (checker.keys_of && op->type == type && op->phase == Phase::main &&
          op->process != nemesis_process)
        for (const Json& key : checker.keys_of(*op)) keys.insert(key);
  if (keys.empty()) keys.insert(0);
  return keys;
}

}  // namespace

bool Prober::read_until_settled(const CatchUp& catch_up) {
  constexpr std::size_t max_rounds = 20;
  context_.trial.phase = Phase::agreement;
  const Workload& workload = context_.workload;
  const auto read_back = [&] { return workload.read_back(history_); };
  if (!has_final_reads() && !probe_survivors(read_back)) return false;
  // A write that timed out may take effect between any two reads, so a new difference proves
  // nothing.
  std::vector<Json> earlier;
  for (Time pause{0}; earlier.size() < max_rounds;) {
    const Json found =
        differences_in(check_final_state(checker_, history_, context_.test.tolerance));
    const bool is_old = contains(earlier, found);
    if (found.empty() || (is_old && pause == workload.max_lag)) break;
    earlier.push_back(found);
    pause = is_old ? workload.max_lag : recovery_time;
    for (const std::string& node : context_.test.nodes) catch_up(node);
    context_.run_for(pause);
    if (!probe_survivors(read_back)) return false;
  }
  return true;
}

void Prober::write_to_each_node() {
  context_.trial.phase = Phase::write;
  const std::size_t size = history_.size();
  const std::set<Json> keys = suspect_keys(checker_, history_);
  std::int64_t value = 1'000'000;  // higher than the values of the main phase
  const auto write_keys = [&] {
    std::vector<Invocation> writes;
    for (const Json& key : keys) writes.push_back(context_.workload.write(key, ++value));
    return probe_with(writes);
  };
  if (probe_survivors(write_keys)) history_.resize(size);
}

/// Whether Maelstrom's final phase has already read all the data of every survivor.
bool Prober::has_final_reads() const {
  std::set<std::string> nodes;
  for (const Op& op : history_) {
    if (op.phase != Phase::final || op.type == OpType::invoke) continue;
    if (!checker_.is_answer(op)) return false;
    nodes.insert(op.node);
  }
  return !context_.workload.final_time_limit && nodes.size() == context_.cluster.survivors().size();
}

/// Returns whether all operations were answered.
bool Prober::probe_survivors(const std::function<Probe()>& make_probe) {
  std::vector<Session> sessions;
  for (std::size_t i = 0; i < ports_.size(); ++i)
    if (Probe probe = make_probe(); probe && !context_.cluster.is_crash_stopped(ports_[i]->node()))
      sessions.push_back({*ports_[i], context_.workload.client, std::move(probe),
                          new_process(static_cast<std::int64_t>(i))});
  running_ = sessions.size();
  for (Session& session : sessions) loop_.after(Time(0), [&] { advance(session, {}); });
  if (running_ > 0) loop_.run();
  return !has_failed_;
}

void Prober::advance(Session& session, const Op& previous) {
  if (std::optional<Invocation> next = session.probe(previous)) {
    next->final = true;
    attempt(session, *next, loop_.now() + max_retry_time);
  } else if (--running_ == 0) {
    loop_.stop();
  }
}

void Prober::attempt(Session& session, const Invocation& invocation, Time deadline) {
  const Op invoked = context_.record_invocation(invocation, session.process, session.port);
  session.client(invocation, session.port, [=, this, &session](Completion completion) {
    const Op op = context_.record_completion(invoked, std::move(completion), session.port);
    if (op.type == OpType::info) session.process = new_process(session.process);
    if (checker_.is_answer(op)) {
      advance(session, op);
    } else if (loop_.now() < deadline) {
      loop_.after(random_.between(Time(0), max_retry_pause),
                  [=, this, &session] { attempt(session, invocation, deadline); });
    } else {
      has_failed_ = true;
      if (--running_ == 0) loop_.stop();
    }
  });
}

/// Returns an unused process, which the report shows in the lane of this worker or process.
std::int64_t Prober::new_process(std::int64_t worker) {
  return generation_++ * context_.test.worker_count + worker % context_.test.worker_count;
}

}  // namespace eddy
