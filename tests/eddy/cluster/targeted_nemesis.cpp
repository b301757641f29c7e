#include "tests/eddy/cluster/targeted_nemesis.hpp"

#include <algorithm>
#include <utility>

#include "tests/eddy/check/text.hpp"

namespace eddy {
namespace {

/// A node cannot tell how long a request has waited for it. After a longer pause, or a longer death
/// followed by a pause, it would reply to clients that have left.
constexpr Time max_targeted_pause = 3s;
constexpr Time max_targeted_death = 1s;

/// If nodes have sent each other nothing for this long, messages to services and clients count.
constexpr Time max_peer_silence = 3s;

constexpr Time silence_before_news = 300ms;

}  // namespace

void TargetedNemesis::start(const std::vector<std::string>& faults) {
  std::uint64_t seed = seed_;
  for (const std::string& name : fault_names()) {
    ++seed;
    if (!contains(faults, name) || fault_kind(name).has(FaultKind::permanent)) continue;
    AimedFault& fault = faults_.emplace_back(AimedFault{fault_kind(name), Random(seed)});
    fault.patience = 2 * static_cast<int>(fault.random.below(3)) * interval_;
    wait(fault);
  }
}

void TargetedNemesis::stop() {
  is_stopped_ = true;
  for (AimedFault& fault : faults_) reset(fault);
}

void TargetedNemesis::observe(const NetworkEvent& event) {
  if (is_stopped_ || faults_.empty() || event.kind != NetworkEvent::Kind::sent) return;
  const Nodes& nodes = target_.cluster.ids();
  const std::string& sender = event.message.src;
  if (!contains(nodes, sender)) return;
  if (contains(nodes, event.message.dest)) {
    Time& last = last_sent_[{sender, std::string(type_of(event.message.body))}];
    if (event.time > std::exchange(last, event.time) + silence_before_news) on_news(sender);
    for (auto& [node, count] : activity_) count *= 0.9;
    activity_[sender] += 1;
    last_peer_message_ = event.time;
  } else if (event.time < last_peer_message_ + max_peer_silence) {
    return;
  }
  for (AimedFault& fault : faults_)
    if (fault.countdown > 0 && --fault.countdown == 0) aim(fault, sender);
}

void TargetedNemesis::on_news(const std::string& sender) {
  const std::string origin = std::exchange(interrupted_, "");
  if (!origin.empty() && origin != sender) return restart_witness(sender, origin);
  for (AimedFault& fault : faults_) {
    const bool stops = fault.kind.has(FaultKind::stops);
    if (!fault.awaits_news || !fault.random.chance(stops ? 0.15 : 0.5)) continue;
    if (stops) {  // not at once, as the node is still running its handler
      strike(fault, sender, Time(0), draw_duration(fault));
    } else {  // in time to affect the news itself
      reset(fault);
      begin(fault, sender, draw_duration(fault));
    }
    if (fault.kind.has(FaultKind::between_nodes)) interrupted_ = sender;
  }
}

/// A fault may have kept the news of `origin` from all nodes but the first that reacts to it.
/// Restarts that node, and pauses `origin` so that it cannot repeat what the node has forgotten.
void TargetedNemesis::restart_witness(const std::string& witness, const std::string& origin) {
  const auto kill = std::ranges::find_if(faults_, [](const AimedFault& fault) {
    return fault.kind.has(FaultKind::kills) && !fault.heal;
  });
  if (kill == faults_.end()) return;
  strike(*kill, witness, Time(0), 1ms);
  for (AimedFault& fault : faults_)
    if (fault.kind.name == "pause" && !fault.heal)
      strike(fault, origin, Time(0), draw_duration(fault));
}

void TargetedNemesis::wait(AimedFault& fault) {
  Time gap = log_uniform(interval_ / 8, 2 * interval_, fault.random);
  if (fault.kind.has(FaultKind::kills)) gap /= 2;  // these are over soon, so there can be more
  fault.timer = loop_.after(gap, [this, &fault] {
    fault.awaits_news = true;
    fault.timer = loop_.after(fault.random.between(Time(0), fault.patience), [this, &fault] {
      fault.countdown = 1 + fault.random.below(3 * target_.cluster.ids().size());
    });
  });
}

void TargetedNemesis::aim(AimedFault& fault, const std::string& sender) {
  const auto busiest = std::ranges::max_element(
      activity_, [](const auto& a, const auto& b) { return a.second < b.second; });
  const auto choice = fault.random.below(5);
  std::string victim = sender;
  if (choice < 2 && busiest != activity_.end()) victim = busiest->first;
  if (choice == 4) victim.clear();  // the fault draws its nodes, and may take several
  const Time delay = fault.random.chance(0.5) ? Time(0) : log_uniform(1ms, 64ms, fault.random);
  strike(fault, victim, delay, draw_duration(fault));
}

void TargetedNemesis::strike(AimedFault& fault, const std::string& victim, Time delay,
                             Time duration) {
  reset(fault);
  fault.timer = loop_.after(delay, [=, this, &fault] { begin(fault, victim, duration); });
}

void TargetedNemesis::begin(AimedFault& fault, const std::string& victim, Time duration) {
  // A node must get the time to start, and only the fault that killed it may restart it.
  if (fault.kind.has(FaultKind::kills) && !target_.cluster.all_are_up()) return wait(fault);
  target_.victim = contains(target_.cluster.survivors(), victim) ? victim : "";
  const Fault injected = inject(fault.kind, target_, fault.random);
  fault.heal = injected.heal;
  record_(fault.kind.begin_f, injected.value);
  fault.timer = loop_.after(duration, [this, &fault] {
    reset(fault);
    wait(fault);
  });
  if (fault.kind.name == "pause" && !victim.empty() && fault.random.chance(0.8))
    cut_off(victim, duration);
}

/// Aims the faults of links at a paused node, from shortly after the pause begins until after it
/// ends. The node then wakes up to old replies, and cannot learn what has happened since.
void TargetedNemesis::cut_off(const std::string& paused, Time pause) {
  for (AimedFault& fault : faults_) {
    if (!fault.kind.has(FaultKind::between_nodes)) continue;
    const Time delay = log_uniform(16ms, 256ms, fault.random);
    strike(fault, paused, delay, pause + log_uniform(interval_ / 4, interval_, fault.random));
  }
}

/// Ends the fault, or stops it from beginning.
void TargetedNemesis::reset(AimedFault& fault) {
  loop_.cancel(fault.timer);
  fault.countdown = 0;
  fault.awaits_news = false;
  if (!fault.heal) return;
  fault.heal();  // a node that resumes sends at once, and must not make this fault strike again
  fault.heal = nullptr;
  record_(fault.kind.end_f, nullptr);
}

/// A node that restarts within milliseconds returns to a protocol round that is still going on.
Time TargetedNemesis::draw_duration(AimedFault& fault) const {
  if (fault.kind.has(FaultKind::kills))
    return log_uniform(1ms, std::clamp<Time>(interval_, 2ms, max_targeted_death), fault.random);
  const Time duration = log_uniform(interval_ / 4, 4 * interval_, fault.random);
  return fault.kind.has(FaultKind::stops) ? std::min(duration, max_targeted_pause) : duration;
}

}  // namespace eddy
