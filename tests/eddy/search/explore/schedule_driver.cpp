#include "tests/eddy/search/explore/schedule_driver.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "tests/eddy/cluster/injection.hpp"
#include "tests/eddy/cluster/services.hpp"

namespace eddy {
namespace {

/// Tiny tests have hundreds of events, or thousands if nodes have heartbeats.
constexpr std::uint64_t max_events = 100'000;

constexpr std::hash<std::string> hash_of;

std::uint64_t ticks(Time time) {
  return static_cast<std::uint64_t>(time.count());
}

/// Mixes the numbers into the hash, in order.
void mix(StateHash& hash, std::initializer_list<std::uint64_t> numbers) {
  for (const std::uint64_t each : numbers) hash = Random(hash * 0x9e3779b97f4a7c15U + each).next();
}

/// Hashes the events of each member of the network, in order, and the messages in flight. A
/// member's state depends only on what happened to it and when, so two trials with the same events
/// are in the same state.
class StateHasher {
 public:
  void observe(const NetworkEvent& event) {
    auto& messages = in_flight_[event.message.dest];
    if (event.kind == NetworkEvent::Kind::sent) {
      messages.emplace(event.message_id, hash_of(to_line(event.message)));
      return;
    }
    const auto sent = messages.extract(event.message_id);  // empty for a duplicate
    if (event.kind == NetworkEvent::Kind::lost) return;
    const std::uint64_t hash = sent ? sent.mapped() : hash_of(to_line(event.message));
    mix(members_[event.message.dest], {hash, ticks(event.time)});
  }

  /// Records an event other than a message.
  void add(const std::string& member, const std::string& what, Time time) {
    mix(members_[member], {hash_of(what), ticks(time)});
  }

  // Dequeued messages are delivered in the same order, so that order is part of the state.
  void on_dequeue(const std::string& receiver) { dequeued_.push_back(receiver); }
  void on_delivery(const std::string& receiver) {
    const auto first = std::find(dequeued_.begin(), dequeued_.end(), receiver);
    if (first != dequeued_.end()) dequeued_.erase(first);
  }

  StateHash state() const {
    StateHash state = 0;
    for (const auto& [member, past] : members_) mix(state, {hash_of(member), past});
    for (const auto& [receiver, messages] : in_flight_)
      for (const auto& [id, message] : messages) mix(state, {message});  // it names its receiver
    for (const std::string& receiver : dequeued_) mix(state, {hash_of(receiver)});
    return state;
  }

 private:
  std::map<std::string, std::uint64_t> members_;  ///< hashes of what happened to them
  /// Hashes of the messages in flight, by receiver and message id.
  std::map<std::string, std::map<std::uint64_t, std::uint64_t>> in_flight_;
  Strings dequeued_;  ///< the receivers of messages that are not yet delivered
};

/// The network and the hosts call it before each message and each timer. These calls are the choice
/// points. It also starts the script's operations, and ends all faults at the time limit.
class ScheduleDriver : public TrialDriver {
 public:
  ScheduleDriver(const ExploredTest& test, const Schedule& schedule, DriverLog& log,
                 const StateHashes* known)
      : test_(test), schedule_(schedule), log_(log), known_(known) {}

  void begin(const TrialContext& context, Workers& workers,
             std::function<void()> on_over) override {
    context_ = &context;
    workers_ = &workers;
    on_over_ = std::move(on_over);
    context.loop.after(test_.time_limit(), [this] { close(); });
    plan_operation();
  }

  void observe(const NetworkEvent& event) override { hasher_.observe(event); }

 private:
  /// A message that was set aside.
  struct Held {
    std::string receiver;
    const Message* message;  ///< owned by the network
    std::uint64_t hash;
    bool until_timer;  ///< waits for the receiver's next timer instead of its next event
  };

  /// A fault that has begun, and how it ends.
  struct ActiveFault {
    std::string what;
    Time ends;
    std::function<void()> end;
  };

  bool has_choice_points() const { return context_ && !closed_; }
  bool is_node(const std::string& id) const { return contains(context_->cluster.ids(), id); }

  // Choice points

  /// Passes the choice point before an event of the node. Returns the scheduled deviation, if any.
  std::optional<Deviation> pass_choice_point(std::vector<Deviation> offered,
                                             const std::string& event, const std::string& node) {
    const std::uint32_t number = next_choice_point_++;
    const std::size_t made = log_.deviations.size();
    if (made == schedule_.size()) {
      const StateHash now = state();
      if (known_ && !schedule_.empty() && known_->contains(now)) throw Pruned();
      log_.choice_points.push_back({number, now, std::move(offered)});
      return std::nullopt;
    }
    const Choice& choice = schedule_[made];
    if (choice.point != number) return std::nullopt;
    if (!contains(offered, choice.deviation)) {
      Strings names;
      for (const Deviation deviation : offered) names.push_back(to_string(deviation));
      throw UsageError(fmt::format("--schedule: before {}, '{}' is not possible; choose from {}",
                                   event, to_string(choice.deviation), join(names, ", ")));
    }
    log_.deviations.push_back(
        describe(choice.deviation, event, node, test_.long_fault, sees_timers_));
    return choice.deviation;
  }

  StateHash state() const {
    StateHash state = hasher_.state();
    mix(state, {ticks(context_->loop.now()), ticks(next_operation_.value_or(Time(-1)))});
    mix(state, {begun_, ended_, waits_for_timer_});
    for (const Held& held : held_) mix(state, {held.hash, held.until_timer});
    for (const std::string& node : timer_first_) mix(state, {hash_of(node)});
    for (const auto& [number, fault] : faults_)
      mix(state, {hash_of(fault.what), ticks(fault.ends)});
    return state;
  }

  /// Offers the node's faults in addition to `offered`. Operations may begin before the event.
  std::optional<Deviation> before_event(const std::string& member, std::vector<Deviation> offered,
                                        const std::string& event) {
    if (is_node(member) && !stopped_.contains(member))
      offered.insert(offered.end(), {Deviation::cut, Deviation::deaf, Deviation::mute,
                                     Deviation::paused, Deviation::killed, Deviation::dead});
    if (is_node(member) && can_crash(member)) offered.push_back(Deviation::crashed);
    offered = filter_deviations(offered, test_.faults);
    for (;;) {
      std::vector<Deviation> now = offered;
      if (next_can_begin()) now.push_back(Deviation::early);
      const auto chosen = pass_choice_point(std::move(now), event, member);
      if (chosen != Deviation::early) return chosen;
      begin_operation();
    }
  }

  void on_dequeue(const Message& message) override { hasher_.on_dequeue(message.dest); }

  Action before_delivery(const Message& message, bool involves_client) override {
    const std::string& receiver = message.dest;
    hasher_.on_delivery(receiver);
    if (!context_) return Action::deliver;
    const bool to_node = is_node(receiver);
    if (!to_node && (involves_client || !contains(service_names, receiver))) return Action::deliver;
    const bool is_held =
        std::ranges::any_of(held_, [&](const Held& held) { return held.message == &message; });
    if (is_held || timer_first_.contains(receiver)) return Action::hold;
    const std::string name =
        fmt::format("{}'s {} to {}", message.src, type_of(message.body), receiver);
    const std::string event = fmt::format("{} #{}", name, ++messages_[name]);
    // `init` is never a choice point.
    if (!has_choice_points() || message.src == init_client || stopped_.contains(receiver))
      return Action::deliver;

    std::vector<Deviation> offered;
    if (!involves_client) offered = {Deviation::lost, Deviation::overtaken};
    if (!involves_client && to_node) offered.push_back(Deviation::overdue);
    if (!involves_client && to_node && is_node(message.src))
      offered.push_back(Deviation::duplicated);
    if (to_node) offered.push_back(Deviation::timer_first);
    const auto chosen = before_event(receiver, std::move(offered), event);
    if (!chosen) return Action::deliver;
    switch (*chosen) {
      case Deviation::lost:
        return Action::drop;
      case Deviation::duplicated:
        return Action::duplicate;
      case Deviation::overtaken:
      case Deviation::overdue:
        held_.push_back(
            {receiver, &message, hash_of(to_line(message)), chosen == Deviation::overdue});
        if (chosen == Deviation::overdue) expect_timer(receiver);
        return Action::hold;
      case Deviation::timer_first:
        timer_first_.insert(receiver);
        expect_timer(receiver);
        return Action::hold;
      default:
        inject_fault(*chosen, receiver);
        return Action::deliver;
    }
  }

  bool before_timers(const std::string& node) override {
    if (has_choice_points()) {
      const auto chosen = before_event(node, {}, "a timer of " + node);
      if (chosen) inject_fault(*chosen, node);
      if (stopped_.contains(node) || chosen == Deviation::killed) return false;
    }
    hasher_.add(node, "timer", has_choice_points() ? context_->loop.now() : Time(0));
    return true;
  }

  void after_delivery(const Message& message) override {
    if (context_) after_event(message.dest, false);
  }

  void after_timers(const std::string& node) override {
    if (!context_) return;
    timer_first_.erase(node);
    after_event(node, true);
    if (!waits_for_timer_) return;
    waits_for_timer_ = false;
    plan_operation(/*has_waited=*/true);
  }

  void expect_timer(const std::string& node) {
    if (!sees_timers_) context_->loop.after(test_.long_fault, [this, node] { after_timers(node); });
  }

  /// Releases the messages that were waiting for this event.
  void after_event(const std::string& member, bool is_timer) {
    if (++log_.events > max_events)
      throw NodeFailure(FailureKind::endless_events, member,
                        "never stops sending messages and setting timers");
    const std::size_t released = std::erase_if(held_, [&](const Held& held) {
      return held.receiver == member && (is_timer || !held.until_timer);
    });
    if (released > 0 || is_timer) context_->network.release(member);
  }

  // Faults of nodes

  void inject_fault(Deviation fault, const std::string& node) {
    if (fault == Deviation::cut || fault == Deviation::deaf || fault == Deviation::mute)
      isolate(fault, node);
    else if (fault == Deviation::crashed)
      crash(node);
    else
      stop(fault, node);
  }

  void isolate(Deviation fault, const std::string& node) {
    Cut cut;
    for (const std::string& other : context_->cluster.ids()) {
      if (other == node) continue;
      if (fault != Deviation::deaf) cut.insert({node, other});
      if (fault != Deviation::mute) cut.insert({other, node});
    }
    // Faults may overlap, so each op lists all links that are currently cut.
    const auto record = [this] {
      const auto& cuts = context_->network.faults().cut;
      const Cut links(cuts.begin(), cuts.end());
      context_->record_fault(links.empty() ? "stop-partition" : "start-partition",
                             links.empty() ? Json() : Json{{"cut", links}});
    };
    context_->network.faults().add_cut(cut);
    hasher_.add(node, to_string(fault), context_->loop.now());
    record();
    end_later(to_string(fault) + ' ' + node, [=, this] {
      context_->network.faults().remove_cut(cut);
      record();
    });
  }

  void stop(Deviation fault, const std::string& node) {
    const bool pauses = fault == Deviation::paused;
    const FaultKind& kind = fault_kind(pauses ? FaultId::pause : FaultId::kill);
    stopped_[node] = &kind;
    if (pauses)
      context_->cluster.pause(node);
    else
      context_->cluster.kill(node);
    // Faults may overlap, so each op lists all nodes that are currently stopped.
    const auto record = [this, node, &kind](const std::string& f) {
      hasher_.add(node, f, context_->loop.now());
      Json nodes = Json::array();
      for (const auto& [stopped, how] : stopped_)
        if (how == &kind) nodes.push_back(stopped);
      context_->record_fault(nodes.empty() ? kind.end_f : kind.begin_f,
                             nodes.empty() ? Json() : nodes);
    };
    record(kind.begin_f);
    const auto end = [this, node, pauses, record, &kind] {
      stopped_.erase(node);
      record(kind.end_f);
      if (pauses)
        context_->cluster.resume(node);
      else
        context_->cluster.restart(node);
    };
    if (fault == Deviation::killed)
      end();
    else
      end_later(to_string(fault) + ' ' + node, end);
  }

  bool can_crash(const std::string& node) const {
    const std::size_t count = context_->cluster.ids().size();
    return test_.has_fault(FaultId::crash_stop) && !stopped_.contains(node) &&
           count - context_->cluster.survivors().size() < max_crashes(count);
  }

  void crash(const std::string& node) {
    const FaultKind& kind = fault_kind(FaultId::crash_stop);
    stopped_[node] = &kind;
    context_->cluster.crash(node);
    hasher_.add(node, kind.begin_f, context_->loop.now());
    context_->record_fault(kind.begin_f, Json::array({node}));
  }

  void end_later(const std::string& fault, std::function<void()> end) {
    const std::uint32_t number = next_choice_point_;
    const Time when = context_->loop.now() + test_.long_fault;
    faults_[number] = {fault, when, std::move(end)};
    context_->loop.at(when, [this, number] {
      if (auto over = faults_.extract(number)) over.mapped().end();
      end_if_over();
    });
  }

  // Operations

  bool next_can_begin() const {
    return begun_ < test_.script.size() && begun_ > 0 &&
           workers_->at(test_.script[begun_].worker).is_idle();
  }

  /// Schedules the next operation, normally after its wait in the script. It is deferred if the
  /// schedule says `late` or its worker is busy.
  void plan_operation(bool has_waited = false) {
    if (begun_ == test_.script.size() || next_operation_) return;
    const Time wait = has_waited ? Time(0) : test_.script[begun_].wait;
    const Time handling_time = sees_timers_ ? Time(1) : 10ms;  // for the last operation's messages
    next_operation_ = context_->loop.now() + wait + handling_time;
    context_->loop.at(*next_operation_, [this, number = begun_] {
      next_operation_.reset();
      if (begun_ != number) return plan_operation();  // it has begun early
      if (!workers_->at(test_.script[begun_].worker).is_idle()) return;
      const std::string event = fmt::format("operation {} of the script", begun_ + 1);
      waits_for_timer_ = has_choice_points() && pass_choice_point({Deviation::late}, event, "");
      if (!waits_for_timer_) return begin_operation();
      expect_timer(context_->cluster.ids().front());
    });
  }

  void begin_operation() {
    const ScriptedOperation& operation = test_.script[begun_++];
    waits_for_timer_ = false;
    hasher_.add("operations", "begin", context_->loop.now());
    workers_->at(operation.worker).perform(operation.invocation, [this, number = begun_] {
      ++ended_;
      hasher_.add("operations", fmt::format("end {}", number), context_->loop.now());
      if (!waits_for_timer_) plan_operation();
      end_if_over();
    });
    plan_operation();
  }

  void close() {
    // An idle node has no event before which it could crash.
    for (const std::string& node : context_->cluster.ids()) {
      if (!can_crash(node)) continue;
      hasher_.add(node, "end of the window", context_->loop.now());
      if (pass_choice_point({Deviation::crashed}, "the end of the window", node)) crash(node);
    }
    closed_ = true;
    timer_first_.clear();
    held_.clear();
    for (const std::string& node : context_->cluster.ids()) context_->network.release(node);
    for (const std::string& service : service_names) context_->network.release(service);
    for (auto& [number, fault] : std::exchange(faults_, {})) fault.end();
    waits_for_timer_ = false;
    plan_operation();
    end_if_over();
  }

  void end_if_over() {
    if (!closed_ || ended_ < test_.script.size() || !on_over_) return;
    std::exchange(on_over_, nullptr)();
  }

  const ExploredTest& test_;
  const Schedule& schedule_;
  DriverLog& log_;
  const StateHashes* known_;
  /// Whether nodes report their timers. Processes do not, so a wait for their next timer lasts as
  /// long as a fault instead.
  const bool sees_timers_ = test_.hosting != Hosting::traced;
  // These are null until begin().
  const TrialContext* context_ = nullptr;
  Workers* workers_ = nullptr;
  std::function<void()> on_over_;
  bool closed_ = false;  ///< the time limit has passed, so there are no more choice points

  std::uint32_t next_choice_point_ = 0;
  StateHasher hasher_;
  std::map<std::string, int> messages_;  ///< counts by sender, type and receiver

  std::vector<Held> held_;
  std::set<std::string> timer_first_;  ///< nodes whose messages wait for their next timer
  std::map<std::string, const FaultKind*> stopped_;  ///< the nodes that are paused or dead
  std::map<std::uint32_t, ActiveFault> faults_;      ///< by the choice point after their beginning

  std::size_t begun_ = 0;  ///< operations started so far
  std::size_t ended_ = 0;
  bool waits_for_timer_ = false;        ///< the next operation is deferred until a timer fires
  std::optional<Time> next_operation_;  ///< when the next operation starts, if planned
};

}  // namespace

std::shared_ptr<TrialDriver> make_driver(const ExploredTest& test, const Schedule& schedule,
                                         DriverLog& log, const StateHashes* known) {
  return std::make_shared<ScheduleDriver>(test, schedule, log, known);
}

}  // namespace eddy
