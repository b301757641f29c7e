#include "tests/eddy/cluster/nemesis.hpp"

#include <algorithm>
#include <utility>

namespace eddy {
namespace {

/// Upper bounds for targeted pauses and kills. After a longer outage a node would reply to clients
/// that have timed out, since it cannot tell how old a request is.
constexpr Time max_targeted_pause = 3s;
constexpr Time max_targeted_downtime = 1s;

/// After this long without messages between nodes, those to services and clients trigger faults.
constexpr Time max_peer_silence = 3s;

/// A message is novel if its sender has sent none of its type for this long.
constexpr Time min_novel_silence = 300ms;

/// As in Maelstrom, a kill waits until all nodes are up. Otherwise an interpreter on a busy machine
/// might never finish starting, and healing one fault could restart a node that another one killed.
bool can_inject(const FaultSpec& spec, const Cluster& cluster) {
  return !spec.has(FaultSpec::kills) || spec.has(FaultSpec::permanent) || cluster.all_are_up();
}

}  // namespace

void Nemesis::start(const FaultKinds& faults) {
  for (const FaultKind kind : faults) {
    const FaultSpec& spec = fault_spec(kind);
    std::size_t count =
        spec.has(FaultSpec::permanent) ? max_crash_stops(context_.cluster.ids().size()) : 1;
    if (count > 1) count = 1 + random_.below(count);
    for (std::size_t i = 0; i < count; ++i) faults_.push_back({spec});
  }
  for (ScheduledFault& fault : faults_) {
    // A third of the crashes wait for the end of the load, when no later write repairs the damage.
    if (!fault.spec.has(FaultSpec::permanent))
      schedule(fault, Time(0));
    else if (random_.chance(2.0 / 3))
      schedule(fault, random_.between(Time(0), 4 * context_.interval));
  }
}

void Nemesis::on_load_ended() {
  for (ScheduledFault& fault : faults_) {
    context_.loop.cancel(fault.timer);
    if (fault.spec.has(FaultSpec::permanent) && !fault.was_injected) toggle(fault);
  }
}

void Nemesis::stop() {
  on_load_ended();
  for (ScheduledFault& fault : faults_)
    if (fault.heal) toggle(fault);
}

void Nemesis::schedule(ScheduledFault& fault, Time delay) {
  fault.timer = context_.loop.after(delay, [this, &fault] {
    toggle(fault);
    if (!fault.spec.has(FaultSpec::permanent))
      schedule(fault, random_.between(Time(0), 2 * context_.interval));
  });
}

void Nemesis::toggle(ScheduledFault& fault) {
  if (fault.heal) {
    fault.heal();
    fault.heal = nullptr;
  } else if (can_inject(fault.spec, context_.cluster)) {
    fault.heal = inject(fault.spec, context_, random_);
    fault.was_injected = true;
  }
}

void TargetedNemesis::start(const FaultKinds& faults) {
  for (const FaultKind kind : all_faults()) {
    ++seed_;
    if (!contains(faults, kind) || fault_spec(kind).has(FaultSpec::permanent)) continue;
    TargetedFault& fault = faults_.emplace_back(TargetedFault{fault_spec(kind), Random(seed_)});
    fault.max_novel_wait = 2 * static_cast<int>(fault.random.below(3)) * context_.interval;
    wait(fault);
  }
}

void TargetedNemesis::stop() {
  // Empties faults_ first, so that the messages of resumed nodes trigger nothing.
  for (TargetedFault& fault : std::exchange(faults_, {})) reset(fault);
}

void TargetedNemesis::observe(const NetworkEvent& event) {
  if (faults_.empty() || event.kind != NetworkEvent::Kind::sent) return;
  const Strings& nodes = context_.cluster.ids();
  const std::string& sender = event.message.src;
  if (!contains(nodes, sender)) return;
  if (contains(nodes, event.message.dest)) {
    Time& last = last_sent_[{sender, std::string(type_of(event.message.body))}];
    const bool is_novel = event.time > last + min_novel_silence;
    last = event.time;
    if (is_novel) on_novel_message(sender);
    for (auto& [node, count] : activity_) count *= 0.9;  // older messages count less
    activity_[sender] += 1;
    last_peer_message_ = event.time;
  } else if (event.time < last_peer_message_ + max_peer_silence) {
    return;
  }
  for (TargetedFault& fault : faults_)
    if (fault.countdown > 0 && --fault.countdown == 0) choose_victim(fault, sender);
}

void TargetedNemesis::on_novel_message(const std::string& sender) {
  const std::string origin = std::exchange(disrupted_sender_, "");
  if (!origin.empty() && origin != sender) return restart_witness(sender, origin);
  for (TargetedFault& fault : faults_) {
    const bool stops = fault.spec.has(FaultSpec::stops);
    if (!fault.awaits_novel_message || !fault.random.chance(stops ? 0.15 : 0.5)) continue;
    if (stops) {  // deferred, because the node's handler is still running
      begin_after(fault, sender, Time(0), draw_duration(fault));
    } else {  // in time to affect this very message
      reset(fault);
      begin(fault, sender, draw_duration(fault));
    }
    if (fault.spec.has(FaultSpec::between_nodes)) disrupted_sender_ = sender;
  }
}

/// `witness` may be the only node that received the last novel message of `origin`. Restarts it to
/// erase that state, and pauses `origin` so that it cannot resend the message.
void TargetedNemesis::restart_witness(const std::string& witness, const std::string& origin) {
  const auto kill = std::ranges::find_if(faults_, [](const TargetedFault& fault) {
    return fault.spec.has(FaultSpec::kills) && !fault.heal;
  });
  if (kill == faults_.end()) return;
  begin_after(*kill, witness, Time(0), 1ms);
  for (TargetedFault& fault : faults_)
    if (fault.spec.kind == FaultKind::pause && !fault.heal)
      begin_after(fault, origin, Time(0), draw_duration(fault));
}

void TargetedNemesis::wait(TargetedFault& fault) {
  Time gap = log_uniform(context_.interval / 8, 2 * context_.interval, fault.random);
  if (fault.spec.has(FaultSpec::kills)) gap /= 2;  // kills are short, so inject more of them
  fault.timer = context_.loop.after(gap, [this, &fault] {
    if (ignores_load_ && activity_.empty()) return begin(fault, "", draw_duration(fault));
    fault.awaits_novel_message = true;
    fault.timer =
        context_.loop.after(fault.random.between(Time(0), fault.max_novel_wait), [this, &fault] {
          fault.countdown = 1 + fault.random.below(3 * context_.cluster.ids().size());
        });
  });
}

void TargetedNemesis::choose_victim(TargetedFault& fault, const std::string& sender) {
  const auto busiest = std::ranges::max_element(
      activity_, [](const auto& a, const auto& b) { return a.second < b.second; });
  const auto choice = fault.random.below(5);  // 0, 1: the busiest; 2, 3: the sender; 4: none
  std::string victim = sender;
  if (choice < 2 && busiest != activity_.end()) victim = busiest->first;
  if (choice == 4) victim.clear();  // the fault picks its own nodes, possibly several
  const Time delay = fault.random.chance(0.5) ? Time(0) : log_uniform(1ms, 64ms, fault.random);
  begin_after(fault, victim, delay, draw_duration(fault));
}

void TargetedNemesis::begin_after(TargetedFault& fault, const std::string& victim, Time delay,
                                  Time duration) {
  reset(fault);
  fault.timer = context_.loop.after(delay, [=, this, &fault] { begin(fault, victim, duration); });
}

void TargetedNemesis::begin(TargetedFault& fault, const std::string& victim, Time duration) {
  if (!can_inject(fault.spec, context_.cluster)) return wait(fault);
  const bool has_survived = contains(context_.cluster.survivors(), victim);
  fault.heal = inject(fault.spec, context_, fault.random, has_survived ? victim : "");
  fault.timer = context_.loop.after(duration, [this, &fault] {
    reset(fault);
    wait(fault);
  });
  if (fault.spec.kind == FaultKind::pause && !victim.empty() && fault.random.chance(0.8))
    isolate(victim, duration);
}

/// Directs the link faults at a paused node, from shortly after the pause begins until after it
/// ends. The node then wakes up to old replies, and cannot learn what has happened since.
void TargetedNemesis::isolate(const std::string& paused, Time pause) {
  for (TargetedFault& fault : faults_) {
    if (!fault.spec.has(FaultSpec::between_nodes)) continue;
    const Time delay = log_uniform(16ms, 256ms, fault.random);
    begin_after(fault, paused, delay,
                pause + log_uniform(context_.interval / 4, context_.interval, fault.random));
  }
}

/// Heals the fault if it is active, and cancels it if it is pending.
void TargetedNemesis::reset(TargetedFault& fault) {
  context_.loop.cancel(fault.timer);
  fault.countdown = 0;
  fault.awaits_novel_message = false;
  if (!fault.heal) return;
  fault.heal();  // a resumed node sends at once, which must not trigger this fault again
  fault.heal = nullptr;
}

/// Kills are short, so that the restarted node rejoins a round that is still in progress.
Time TargetedNemesis::draw_duration(TargetedFault& fault) const {
  if (fault.spec.has(FaultSpec::kills))
    return log_uniform(1ms, std::clamp<Time>(context_.interval, 2ms, max_targeted_downtime),
                       fault.random);
  const Time duration = log_uniform(context_.interval / 4, 4 * context_.interval, fault.random);
  return fault.spec.has(FaultSpec::stops) ? std::min(duration, max_targeted_pause) : duration;
}

}  // namespace eddy
