// The kafka workload: clients send messages to logs, poll them, and commit offsets.

#include <limits>
#include <memory>
#include <set>
#include <utility>

#include "tests/eddy/check/kafka/kafka_history.hpp"
#include "tests/eddy/workloads/key_pool.hpp"
#include "tests/eddy/workloads/workload.hpp"

namespace eddy {
namespace {

template <bool (*matches)(const Json&)>
bool is_object_of(const Json& json) {
  return json.is_object() && std::all_of(json.begin(), json.end(), matches);
}

bool is_record(const Json& json) {
  return json.is_array() && json.size() == 2 && is_int64(json[0]);
}

constexpr FieldType offsets_by_key = {"an object of keys and offsets, integers within 64 bits",
                                      is_object_of<is_int64>};
constexpr FieldType records_by_key = {
    "an object of keys and lists of [offset, message], offsets within 64 bits",
    is_object_of<is_list_of<is_record>>};

/// The highest offset of each key in the reply to a poll, {key: [[offset, message], ...], ...}; -1
/// if the key's list is empty.
Offsets highest_offsets(const Json& messages_by_key) {
  Offsets highest;
  for (const auto& [key, messages] : messages_by_key.items()) {
    update_max(highest, key, -1);
    for (const Json& message : messages) update_max(highest, key, message[0].get<std::int64_t>());
  }
  return highest;
}

Invocation send_invocation(const Json& key, std::int64_t message) {
  return {"send", Json::array({Json::array({"send", key_name(key), message})})};
}

Invocation poll_invocation() {
  return {"poll", Json::array({Json::array({"poll"})})};
}

/// A producer and consumer. Each poll continues where the last one ended, and commits the offsets
/// that it reached. A crash sends nothing and completes as info, so that a new client takes over.
class KafkaClient {
 public:
  /// Maelstrom's client drops a poll whose commit is refused, but continues after it, which looks
  /// like skipped messages. In a strict test, a new client takes over instead.
  explicit KafkaClient(bool strict)
      : on_refused_commit_(strict ? OnError::always_info : OnError::fail_if_definite) {}

  void operator()(const Invocation& invocation, ClientPort& port, OnDone done) {
    if (invocation.f == "send") return send(invocation, port, done);
    if (invocation.f == "poll") return poll(invocation, port, done);
    if (invocation.f == "assign") return assign(invocation, port, done);
    done({OpType::info, invocation.value});  // crash
  }

 private:
  void send(const Invocation& invocation, ClientPort& port, OnDone done) {
    const Json& key = invocation.value.at(0).at(1);
    const Json& message = invocation.value.at(0).at(2);
    ClientRequest request = {{{"type", "send"}, {"key", key_name(key)}, {"msg", message}},
                             {"offset", json_type::integer}};
    send_request(port, invocation, std::move(request), done, [=, this, &port](const Json& reply) {
      const Json sent = Json::array({"send", key, Json::array({reply["offset"], message})});
      const Completion completion = {OpType::ok, Json::array({sent})};
      if (!invocation.final) return done(completion);
      // A probe also finds out whether the node still accepts commits.
      commit({{key_name(key), reply["offset"]}}, invocation, completion, port, done);
    });
  }

  void poll(const Invocation& invocation, ClientPort& port, OnDone done) {
    const auto on_reply = [this, invocation, &port, done](const Json& reply) {
      const Json& messages = reply["msgs"];
      Completion polled = {OpType::ok, Json::array({Json::array({"poll", messages})})};
      Json commits = Json::object();
      for (const auto& [key, offset] : highest_offsets(messages)) {
        if (!next_offsets_.contains(key)) polled.extra["unrequested"].push_back(key);
        const bool is_last = offset == std::numeric_limits<std::int64_t>::max();
        update_max(next_offsets_, key, is_last ? offset : offset + 1);
        if (!messages[key].empty()) commits[key] = offset;
      }
      if (commits.empty() || invocation.final) return done(polled);  // a final poll only reads
      commit(commits, invocation, polled, port, done);
    };
    const ClientRequest request = {{{"type", "poll"}, {"offsets", next_offsets_}},
                                   {"msgs", records_by_key}};
    send_request(port, invocation, request, done, on_reply);
  }

  /// Commits the offsets, and then completes the operation with `success` or the commit's error.
  void commit(const Json& offsets, const Invocation& invocation, const Completion& success,
              ClientPort& port, OnDone done) const {
    const ClientRequest request = {
        {{"type", "commit_offsets"}, {"offsets", offsets}}, {}, on_refused_commit_};
    send_request(port, invocation, request, [=](Completion completion) {
      if (completion.type == OpType::ok) completion = success;
      if (completion.error.is_array())
        completion.error[1] = "`commit_offsets`: " + completion.error[1].get<std::string>();
      completion.extra["commits"] = offsets;
      done(completion);
    });
  }

  /// Keys that stay assigned keep their offset. New ones start at 0 and not at the committed
  /// offset: Maelstrom's client also requests that offset, but never finds it in the reply.
  void assign(const Invocation& invocation, ClientPort& port, OnDone done) {
    const auto finish = [this, keys = invocation.value, done](const Json& extra) {
      Offsets assigned;
      for (const std::string key : keys) assigned[key] = next_offsets_[key];  // 0 for a new key
      next_offsets_ = assigned;
      done({OpType::ok, keys, nullptr, extra});
    };
    if (invocation.extra.contains("seek-to-beginning")) {
      next_offsets_.clear();
      return finish(nullptr);
    }
    const ClientRequest request = {{{"type", "list_committed_offsets"}, {"keys", invocation.value}},
                                   {"offsets", offsets_by_key},
                                   OnError::always_fail};
    send_request(port, invocation, request, done, [finish](const Json& reply) {
      finish({{"committed", reply["offsets"]}});
    });
  }

  OnError on_refused_commit_;
  Offsets next_offsets_;  ///< where the next poll begins, for each assigned key
};

/// Removes the key from `offsets` if its offset has been reached.
void remove_reached(Offsets& offsets, const std::string& key, std::int64_t reached) {
  if (offsets.contains(key) && offsets[key] <= reached) offsets.erase(key);
}

Json keys_of(const Offsets& offsets) {
  Json keys = Json::array();
  for (const auto& [key, offset] : offsets) keys.push_back(key);
  return keys;
}

class KafkaGenerator {
 public:
  explicit KafkaGenerator(const WorkloadOptions& options)
      : worker_count_(options.worker_count),
        is_strict_(options.strict),
        p_assign_(options.strict ? 1.0 / 6 : 1.0 / 64),
        pool_(options.key_count > 0 ? options.key_count : 10, options.max_writes_per_key) {}

  /// Generates as many sends as polls. Occasionally it first assigns the operation's key.
  Invocation next(int /*worker*/, Random& random) {
    if (!upcoming_) upcoming_ = pool_.next(random);
    const std::string key = std::to_string(upcoming_->key);
    if (random.chance(p_assign_)) return assign(key, random);
    const KeyPool::Access access = *upcoming_;
    upcoming_.reset();
    return access.is_write ? send_invocation(key, access.value) : poll_invocation();
  }

  void observe(const Op& op) {
    const auto consumer = consumers_.find(static_cast<int>(op.process % worker_count_));
    if (op.type != OpType::ok) return;
    if (op.f == "send") {
      const Json& send = op.value[0];  // ["send", key, [offset, message]]
      update_max(highest_, send[1], send[2][0]);
      update_max(unpolled_, send[1], send[2][0]);
    } else if (op.f == "poll") {
      for (const auto& [key, offset] : highest_offsets(op.value[0][1])) {
        update_max(highest_, key, offset);
        remove_reached(unpolled_, key, offset);
        if (consumer != consumers_.end()) remove_reached(consumer->second.unread, key, offset);
      }
    }
  }

  /// Each worker gets a new client and polls all keys from the beginning, until it has read
  /// everything that was known when it began.
  std::optional<FinalStep> next_final(int worker, Random& random) {
    Consumer& consumer = consumers_.try_emplace(worker, Consumer{highest_}).first->second;
    if (consumer.unread.empty()) return std::nullopt;
    const int step = consumer.steps++;
    if (step == 0) return FinalStep{{"crash"}};
    if (step == 1)
      return FinalStep{{.f = "assign",
                        .value = keys_of(consumer.unread),
                        .extra = {{"seek-to-beginning", true}}}};
    // Maelstrom's polls commit the same offsets on every node, which hides any disagreement.
    // In a strict test, only the first worker commits.
    Invocation poll = poll_invocation();
    poll.final = is_strict_ && worker != 0;
    return FinalStep{poll, step == 2 ? Time(0) : random.between(0ms, 400ms)};
  }

 private:
  /// A worker in the final phase.
  struct Consumer {
    Offsets unread;  ///< the offsets that it has not reached yet
    int steps = 0;
  };

  /// One assign in three also takes all keys with messages that no poll has returned yet.
  Invocation assign(const std::string& key, Random& random) const {
    Json keys = Json::array({key});
    if (random.chance(1.0 / 3))
      for (const auto& [unpolled, offset] : unpolled_)
        if (unpolled != key) keys.push_back(unpolled);
    return {"assign", keys};
  }

  int worker_count_;
  bool is_strict_;
  /// A client polls and commits only its assigned keys, and Maelstrom rarely assigns any, so most
  /// polls of a short test would be empty.
  double p_assign_;
  KeyPool pool_;
  std::optional<KeyPool::Access> upcoming_;  ///< generated, but postponed by an assign
  Offsets highest_;                          ///< the highest offset sent or polled
  Offsets unpolled_;                   ///< the highest offset sent, if no poll has returned it
  std::map<int, Consumer> consumers_;  ///< by worker
};

/// Lists the committed offsets of a few logs at a time, and polls those logs to their ends.
class LogReader {
 public:
  explicit LogReader(const History& history) {
    for (const Op& op : history) {
      const bool is_ok = op.type == OpType::ok;
      if (op.f == "send") {
        update_max(unassigned_, op.value[0][1], is_ok ? op.value[0][2][0].get<std::int64_t>() : -1);
        if (op.type == OpType::invoke) ++sends_[op.value[0][1]];
      } else if (op.f == "poll" && is_ok) {
        for (const auto& [key, offset] : highest_offsets(op.value[0][1]))
          update_max(unassigned_, key, offset);
      }
    }
  }

  std::optional<Invocation> operator()(const Op& previous) {
    constexpr std::size_t keys_per_poll = 3;
    if (previous.f == "assign" || (previous.f == "poll" && has_more(previous.value[0][1])))
      return poll_invocation();
    if (unassigned_.empty()) return std::nullopt;
    unread_.clear();
    empty_polls_ = 0;
    while (unread_.size() < keys_per_poll && !unassigned_.empty())
      unread_.insert(unassigned_.extract(unassigned_.begin()));
    polls_left_ = 0;
    for (const auto& [key, offset] : unread_) polls_left_ += sends_[key];
    const Invocation assign = {"assign", keys_of(unread_)};
    std::erase_if(unread_, [](const auto& log) { return log.second < 0; });
    return assign;
  }

 private:
  /// A poll may return any prefix, even an empty one, so one empty poll marks the end only if no
  /// later message is known.
  bool has_more(const Json& polled) {
    constexpr int max_empty_polls = 100;
    bool is_empty = true;
    for (const auto& [key, offset] : highest_offsets(polled)) {
      remove_reached(unread_, key, offset);
      is_empty &= offset < 0;
    }
    empty_polls_ = is_empty ? empty_polls_ + 1 : 0;
    return is_empty ? !unread_.empty() && empty_polls_ < max_empty_polls : polls_left_-- > 0;
  }

  Offsets unassigned_;  ///< the highest known offset of each log that is still to be read, or -1
  Offsets unread_;      ///< the same for the assigned logs, until a poll reaches it
  std::map<std::string, int> sends_;  ///< by key
  int polls_left_ = 0;   ///< that may return messages; a faulty node might never run out of them
  int empty_polls_ = 0;  ///< in a row
};

Workload make_kafka(const WorkloadOptions& options) {
  const auto generator = std::make_shared<KafkaGenerator>(options);
  return {.next = std::bind_front(&KafkaGenerator::next, generator),
          .client = KafkaClient(options.strict),
          .client_restart_interval = Time(30s) / options.worker_count,
          .observe = std::bind_front(&KafkaGenerator::observe, generator),
          .next_final = std::bind_front(&KafkaGenerator::next_final, generator),
          .final_time_limit = 10s,
          .read_back = [](const History& history) { return LogReader(history); },
          .max_lag = unspecified_lag,
          .write = send_invocation};
}

/// A client can poll only after an assign.
ScriptGenerator kafka_script() {
  return [last = 0, assigned = std::set<int>()](const ScriptTurn& turn, Random&) mutable {
    if (!turn.writes && assigned.contains(turn.worker)) return poll_invocation();
    if (turn.writes || turn.is_last_of_worker) return send_invocation("0", ++last);
    assigned.insert(turn.worker);
    return Invocation{"assign", Json::array({"0"})};
  };
}

}  // namespace

WorkloadSpec kafka_workload() {
  return {.checker = find_checker("kafka"),
          .make = make_kafka,
          .has_keys = true,
          .script_generator = kafka_script()};
}

}  // namespace eddy
