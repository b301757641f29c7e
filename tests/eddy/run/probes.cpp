#include "tests/eddy/run/probes.hpp"

#include <map>
#include <set>

namespace eddy {
namespace {

/// Returns what a read found, by key. Its value is a transaction, or an object with the keys.
std::map<Json, Json> values_by_key(const Op& read) {
  std::map<Json, Json> values;
  for (const auto& [name, item] : read.value.items()) {
    const Json& value = read.value.is_array() ? item[2] : item;
    if (!value.empty()) values[read.value.is_array() ? item[1] : Json(name)] = value;
  }
  return values;
}

/// Describes the first key on which the reads differ. The text is empty if there is none.
Sentence describe_difference(const Op& a, const Op& b) {
  const std::map<Json, Json> of_b = values_by_key(b);
  for (const auto& [key, value] : values_by_key(a)) {
    const auto other = of_b.find(key);
    if (other != of_b.end() && other->second == value) continue;
    return Sentence("`{}` still returned {} for key {} on {}, but {} on {}", a.f, value,
                    mention_key(key), mention(a, a.node),
                    other == of_b.end() ? "nothing" : short_json(other->second),
                    mention(b, b.node));
  }
  return {};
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

CheckResult Prober::compare_nodes() {
  context_.trial.phase = Phase::convergence;
  history_.resize(size_without_probes_);
  for (const ClientRequest& request : context_.workload.convergence_requests(history_)) {
    std::optional<Op> first;
    for (std::size_t node = 0; node < ports_.size(); ++node) {
      if (context_.cluster.is_crash_stopped(ports_[node]->node())) continue;
      const Op read = perform(node, [&] { return request; });
      if (!first) first = read;
      Sentence found("`{}` on {} still ended with {}", read.f, mention(read, read.node),
                     read.error);
      if (read.type == OpType::ok) found = describe_difference(*first, read);
      if (found.text.empty()) found = describe_difference(read, *first);
      if (found.text.empty()) continue;
      CheckResult result;
      result.add("convergence", found + ", 120 s after the last operation.");
      return result;
    }
    history_.resize(size_without_probes_);
  }
  return {};
}

void Prober::write_to_each_node() {
  context_.trial.phase = Phase::write;
  const std::size_t size = history_.size();
  for (const Json& key : suspect_keys(context_.test.spec->checker, history_))
    for (std::size_t node = 0; node < ports_.size(); ++node) {
      if (context_.cluster.is_crash_stopped(ports_[node]->node())) continue;
      const auto write = [&] {
        return ClientRequest{context_.workload.write_request(key, ++last_value_),
                             {.allows_any_reply = true}};
      };
      if (perform(node, write).type != OpType::ok) return;
      history_.resize(size);
    }
}

/// Sends requests until one succeeds or the time for retries is over. Returns the last completion.
Op Prober::perform(std::size_t node, const std::function<ClientRequest()>& next_request) {
  EventLoop& loop = context_.loop;
  NetworkPort& port = *ports_[node];
  // No worker reaches these process numbers.
  const std::int64_t process =
      1'000'000 * std::int64_t{context_.test.worker_count} + static_cast<std::int64_t>(node);
  for (const Time deadline = loop.now() + max_retry_time;;) {
    const ClientRequest request = next_request();
    Op op = {.process = process,
             .f = std::string(type_of(request.body)),
             .value = request.body,
             .client = port.client(),
             .node = port.node()};
    op.value.erase("type");
    context_.record(op);
    send_request(port, {op.f, op.value}, request, [&](const Completion& completion) {
      op.type = completion.type;
      op.value = completion.value;
      op.error = completion.error;
      loop.stop();
    });
    loop.run();
    op = context_.record(op);
    if (op.type == OpType::ok || loop.now() >= deadline) return op;
    loop.after(random_.between(Time(0), max_retry_pause), [&] { loop.stop(); });
    loop.run();
  }
}

}  // namespace eddy
