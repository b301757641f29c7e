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

/// The node faults that a schedule injects. Unlike a nemesis's, several of one kind may overlap.
class ExploredFaults {
 public:
  ExploredFaults(const ExploredTest& test, const TrialContext& context, StateHasher& hasher)
      : test_(test), context_(context), hasher_(hasher) {}

  /// Whether the node is paused or dead.
  bool is_stopped(const std::string& node) const { return stopped_.contains(node); }

  bool can_crash_stop(const std::string& node) const {
    const std::size_t count = context_.cluster.ids().size();
    return test_.options.has_fault(FaultKind::crash_stop) && !is_stopped(node) &&
           count - context_.cluster.survivors().size() < max_crash_stops(count);
  }

  void inject(Deviation fault, const std::string& node) {
    if (fault == Deviation::cut || fault == Deviation::deaf || fault == Deviation::mute)
      isolate(fault, node);
    else if (fault == Deviation::crash_stopped)
      crash_stop(node);
    else
      stop(fault, node);
  }

  void end_all() {
    for (auto& [number, fault] : std::exchange(active_, {})) fault.end();
  }

  /// Covers the state that the hasher's events do not imply.
  StateHash hash() const {
    StateHash state = 0;
    for (const auto& [number, fault] : active_) mix(state, {fault.hash, ticks(fault.ends)});
    return state;
  }

 private:
  struct ActiveFault {
    StateHash hash;  ///< of its kind and its node
    Time ends;
    std::function<void()> end;
  };

  void isolate(Deviation fault, const std::string& node) {
    Cut cut;
    for (const std::string& other : context_.cluster.ids()) {
      if (other == node) continue;
      if (fault != Deviation::deaf) cut.insert({node, other});
      if (fault != Deviation::mute) cut.insert({other, node});
    }
    // Faults may overlap, so each op lists all links that are currently cut.
    const auto record = [this] {
      const auto& cuts = context_.network.faults().cut;
      const Cut links(cuts.begin(), cuts.end());
      context_.record_fault(links.empty() ? "stop-partition" : "start-partition",
                            links.empty() ? Json() : Json{{"cut", links}});
    };
    context_.network.faults().add_cut(cut);
    hasher_.add(node, to_string(fault), context_.loop.now());
    record();
    end_later(to_string(fault) + ' ' + node, [=, this] {
      context_.network.faults().remove_cut(cut);
      record();
    });
  }

  void stop(Deviation fault, const std::string& node) {
    const bool pauses = fault == Deviation::paused;
    const FaultSpec& spec = fault_spec(pauses ? FaultKind::pause : FaultKind::kill);
    stopped_[node] = &spec;
    if (pauses)
      context_.cluster.pause(node);
    else
      context_.cluster.kill(node);
    // Faults may overlap, so each op lists all nodes that are currently stopped.
    const auto record = [this, node, &spec](const std::string& f) {
      hasher_.add(node, f, context_.loop.now());
      Json nodes = Json::array();
      for (const auto& [stopped, how] : stopped_)
        if (how == &spec) nodes.push_back(stopped);
      context_.record_fault(nodes.empty() ? spec.end_f : spec.begin_f,
                            nodes.empty() ? Json() : nodes);
    };
    record(spec.begin_f);
    const auto end = [this, node, pauses, record, &spec] {
      stopped_.erase(node);
      record(spec.end_f);
      if (pauses)
        context_.cluster.resume(node);
      else
        context_.cluster.restart(node);
    };
    if (fault == Deviation::killed)
      end();
    else
      end_later(to_string(fault) + ' ' + node, end);
  }

  void crash_stop(const std::string& node) {
    const FaultSpec& spec = fault_spec(FaultKind::crash_stop);
    stopped_[node] = &spec;
    context_.cluster.crash_stop(node);
    hasher_.add(node, spec.begin_f, context_.loop.now());
    context_.record_fault(spec.begin_f, Json::array({node}));
  }

  void end_later(const std::string& fault, std::function<void()> end) {
    const Time when = context_.loop.now() + test_.fault_duration;
    active_[++last_number_] = {hash_of(fault), when, std::move(end)};
    context_.loop.at(when, [this, number = last_number_] {
      if (auto over = active_.extract(number)) over.mapped().end();
    });
  }

  const ExploredTest& test_;
  const TrialContext& context_;
  StateHasher& hasher_;
  std::map<std::string, const FaultSpec*> stopped_;
  std::map<int, ActiveFault> active_;  ///< numbered in the order of their injection
  int last_number_ = 0;
};

/// Begins the script's operations in order, each after its wait and when its worker is idle.
class ScriptRunner {
 public:
  /// `is_late` is called when an operation is due. If it returns true, the operation waits for
  /// on_timer(). `on_end` is called after each operation.
  ScriptRunner(const ExploredTest& test, EventLoop& loop, Workers& workers, StateHasher& hasher,
               std::function<bool(const std::string& event)> is_late, std::function<void()> on_end)
      : test_(test),
        loop_(loop),
        workers_(workers),
        hasher_(hasher),
        is_late_(std::move(is_late)),
        on_end_(std::move(on_end)) {}

  bool is_over() const { return ended_ == test_.script.size(); }
  bool can_begin_early() const {
    return begun_ > 0 && begun_ < test_.script.size() && is_next_idle();
  }

  /// Schedules the next operation. It no longer waits for a timer.
  void plan_next(bool has_waited = false) {
    waits_for_timer_ = false;
    if (begun_ == test_.script.size() || next_operation_) return;
    const Time wait = has_waited ? Time(0) : test_.script[begun_].wait;
    // Leaves time to handle the messages of the last operation.
    next_operation_ = loop_.now() + wait + (test_.sees_timers() ? Time(1) : 10ms);
    loop_.at(*next_operation_, [this, number = begun_] {
      next_operation_.reset();
      if (begun_ != number) return plan_next();  // it has begun early
      if (!is_next_idle()) return;
      waits_for_timer_ = is_late_(fmt::format("operation {} of the script", begun_ + 1));
      if (!waits_for_timer_) begin_next();
    });
  }

  void begin_next() {
    const ScriptedOperation& operation = test_.script[begun_++];
    waits_for_timer_ = false;
    hasher_.add("operations", "begin", loop_.now());
    workers_.at(operation.worker).perform(operation.invocation, [this, number = begun_] {
      ++ended_;
      hasher_.add("operations", fmt::format("end {}", number), loop_.now());
      if (!waits_for_timer_) plan_next();
      on_end_();
    });
    plan_next();
  }

  void on_timer() {
    if (waits_for_timer_) plan_next(/*has_waited=*/true);
  }

  StateHash hash() const {
    StateHash state = 0;
    mix(state, {begun_, ended_, waits_for_timer_, ticks(next_operation_.value_or(Time(-1)))});
    return state;
  }

 private:
  bool is_next_idle() const { return workers_.at(test_.script[begun_].worker).is_idle(); }

  const ExploredTest& test_;
  EventLoop& loop_;
  Workers& workers_;
  StateHasher& hasher_;
  std::function<bool(const std::string& event)> is_late_;
  std::function<void()> on_end_;

  std::size_t begun_ = 0;  ///< operations started so far
  std::size_t ended_ = 0;
  bool waits_for_timer_ = false;        ///< the next operation is deferred until a timer fires
  std::optional<Time> next_operation_;  ///< when the next operation starts, if planned
};

/// Runs one schedule. Each delivery and each timer is a choice point, until the time limit.
class ScheduleDriver : public TrialDriver {
 public:
  ScheduleDriver(const ExploredTest& test, const Schedule& schedule, DriverLog& log,
                 const StateHashes* known)
      : test_(test), schedule_(schedule), log_(log), known_(known) {}

  void begin(const TrialContext& context, Workers& workers,
             std::function<void()> on_over) override {
    context_ = &context;
    faults_.emplace(test_, context, hasher_);
    const auto ask = [this](const std::string& event) { return is_late(event); };
    script_.emplace(test_, context.loop, workers, hasher_, ask, [this] { end_if_over(); });
    on_over_ = std::move(on_over);
    context.loop.after(test_.options.time_limit(), [this] { end_window(); });
    script_->plan_next();
  }

  void observe(const NetworkEvent& event) override { hasher_.observe(event); }

 private:
  /// A message whose delivery was deferred.
  struct Deferred {
    std::string receiver;
    const Message* message;  ///< owned by the network
    std::uint64_t hash;
    bool until_timer;  ///< waits for the receiver's next timer instead of its next event
  };

  bool has_choice_points() const { return context_ && !window_is_over_; }
  bool is_node(const std::string& id) const { return contains(context_->cluster.ids(), id); }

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
    require_usage(contains(offered, choice.deviation),
                  fmt::format("--schedule: before {}, '{}' is not possible", event,
                              to_string(choice.deviation)));
    log_.deviations.push_back(
        describe(choice.deviation, event, node, test_.fault_duration, test_.sees_timers()));
    return choice.deviation;
  }

  StateHash state() const {
    StateHash state = hasher_.state();
    mix(state, {ticks(context_->loop.now()), script_->hash(), faults_->hash()});
    for (const Deferred& each : deferred_) mix(state, {each.hash, each.until_timer});
    for (const std::string& node : timer_first_) mix(state, {hash_of(node)});
    return state;
  }

  /// Offers the node's faults in addition to `offered`. Operations may begin before the event.
  std::optional<Deviation> before_event(const std::string& member, std::vector<Deviation> offered,
                                        const std::string& event) {
    if (is_node(member) && !faults_->is_stopped(member))
      offered.insert(offered.end(), {Deviation::cut, Deviation::deaf, Deviation::mute,
                                     Deviation::paused, Deviation::killed, Deviation::dead});
    if (is_node(member) && faults_->can_crash_stop(member))
      offered.push_back(Deviation::crash_stopped);
    offered = filter_deviations(offered, test_.options.faults);
    for (;;) {
      std::vector<Deviation> now = offered;
      if (script_->can_begin_early()) now.push_back(Deviation::early);
      const auto chosen = pass_choice_point(std::move(now), event, member);
      if (chosen != Deviation::early) return chosen;
      script_->begin_next();
    }
  }

  void on_dequeue(const Message& message) override { hasher_.on_dequeue(message.dest); }

  Action before_delivery(const Message& message, bool involves_client) override {
    const std::string& receiver = message.dest;
    hasher_.on_delivery(receiver);
    if (!context_) return Action::deliver;
    const bool to_node = is_node(receiver);
    if (!to_node && (involves_client || !contains(service_names, receiver))) return Action::deliver;
    const bool is_deferred = std::ranges::any_of(
        deferred_, [&](const Deferred& each) { return each.message == &message; });
    if (is_deferred || timer_first_.contains(receiver)) return Action::defer;
    const std::string name =
        fmt::format("{}'s {} to {}", message.src, type_of(message.body), receiver);
    const std::string event = fmt::format("{} #{}", name, ++messages_[name]);
    // `init` is never a choice point.
    if (!has_choice_points() || message.src == init_client || faults_->is_stopped(receiver))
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
        deferred_.push_back(
            {receiver, &message, hash_of(to_line(message)), chosen == Deviation::overdue});
        if (chosen == Deviation::overdue) expect_timer(receiver);
        return Action::defer;
      case Deviation::timer_first:
        timer_first_.insert(receiver);
        expect_timer(receiver);
        return Action::defer;
      default:
        faults_->inject(*chosen, receiver);
        return Action::deliver;
    }
  }

  bool before_timers(const std::string& node) override {
    if (has_choice_points()) {
      const auto chosen = before_event(node, {}, "a timer of " + node);
      if (chosen) faults_->inject(*chosen, node);
      if (faults_->is_stopped(node) || chosen == Deviation::killed) return false;
    }
    hasher_.add(node, "timer", has_choice_points() ? context_->loop.now() : Time(0));
    return true;
  }

  void after_delivery(const Message& message) override {
    if (context_) after_event(message.dest, /*is_timer=*/false);
  }

  void after_timers(const std::string& node) override {
    if (!context_) return;
    timer_first_.erase(node);
    after_event(node, /*is_timer=*/true);
    script_->on_timer();
  }

  bool is_late(const std::string& event) {
    if (!has_choice_points() || !pass_choice_point({Deviation::late}, event, "")) return false;
    expect_timer(context_->cluster.ids().front());
    return true;
  }

  void expect_timer(const std::string& node) {
    if (!test_.sees_timers())
      context_->loop.after(test_.fault_duration, [this, node] { after_timers(node); });
  }

  /// Releases the messages that were waiting for this event.
  void after_event(const std::string& member, bool is_timer) {
    ++log_.events;
    const std::size_t released = std::erase_if(deferred_, [&](const Deferred& each) {
      return each.receiver == member && (is_timer || !each.until_timer);
    });
    if (released > 0 || is_timer) context_->network.release_deferred(member);
  }

  void end_window() {
    // An idle node has no event before which it could crash.
    for (const std::string& node : context_->cluster.ids()) {
      if (!faults_->can_crash_stop(node)) continue;
      hasher_.add(node, "end of the window", context_->loop.now());
      if (pass_choice_point({Deviation::crash_stopped}, "the end of the window", node))
        faults_->inject(Deviation::crash_stopped, node);
    }
    window_is_over_ = true;
    timer_first_.clear();
    deferred_.clear();
    for (const std::string& node : context_->cluster.ids())
      context_->network.release_deferred(node);
    for (const std::string& service : service_names) context_->network.release_deferred(service);
    faults_->end_all();
    script_->plan_next();
    end_if_over();
  }

  void end_if_over() {
    if (!window_is_over_ || !script_->is_over() || !on_over_) return;
    std::exchange(on_over_, nullptr)();
  }

  const ExploredTest& test_;
  const Schedule& schedule_;
  DriverLog& log_;
  const StateHashes* known_;
  // These are empty until begin().
  const TrialContext* context_ = nullptr;
  std::optional<ExploredFaults> faults_;
  std::optional<ScriptRunner> script_;
  std::function<void()> on_over_;
  bool window_is_over_ = false;  ///< the time limit has passed, so there are no more choice points

  std::uint32_t next_choice_point_ = 0;
  StateHasher hasher_;
  std::map<std::string, int> messages_;  ///< counts by sender, type and receiver

  std::vector<Deferred> deferred_;
  std::set<std::string> timer_first_;  ///< nodes whose messages wait for their next timer
};

}  // namespace

std::shared_ptr<TrialDriver> make_driver(const ExploredTest& test, const Schedule& schedule,
                                         DriverLog& log, const StateHashes* known) {
  return std::make_shared<ScheduleDriver>(test, schedule, log, known);
}

}  // namespace eddy
