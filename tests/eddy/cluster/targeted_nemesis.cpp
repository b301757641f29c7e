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

}  // namespace

void TargetedNemesis::start(const std::vector<std::string>& faults) {
  std::uint64_t seed = seed_;
  for (const std::string& name : fault_names()) {
    ++seed;
    if (contains(faults, name) && !fault_kind(name).has(FaultKind::permanent))
      wait(faults_.emplace_back(AimedFault{fault_kind(name), Random(seed)}));
  }
}

void TargetedNemesis::stop() {
  for (AimedFault& fault : faults_) {
    loop_.cancel(fault.timer);
    fault.countdown = 0;
    if (fault.heal) end(fault);
  }
}

void TargetedNemesis::observe(const NetworkEvent& event) {
  if (faults_.empty() || event.kind != NetworkEvent::Kind::sent) return;
  const Nodes& nodes = target_.cluster.ids();
  const std::string& sender = event.message.src;
  if (!contains(nodes, sender)) return;
  if (contains(nodes, event.message.dest)) {
    for (auto& [node, count] : activity_) count *= 0.9;
    activity_[sender] += 1;
    last_peer_message_ = event.time;
  } else if (event.time < last_peer_message_ + max_peer_silence) {
    return;
  }
  for (AimedFault& fault : faults_)
    if (fault.countdown > 0 && --fault.countdown == 0) aim(fault, sender);
}

void TargetedNemesis::wait(AimedFault& fault) {
  Time gap = log_uniform(interval_ / 8, 2 * interval_, fault.random);
  if (fault.kind.has(FaultKind::kills)) gap /= 2;  // these are over soon, so there can be more
  fault.timer = loop_.after(gap, [this, &fault] {
    fault.countdown = 1 + fault.random.below(3 * target_.cluster.ids().size());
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
  fault.timer = loop_.after(delay, [this, &fault, victim] { begin(fault, victim); });
}

void TargetedNemesis::begin(AimedFault& fault, const std::string& victim) {
  // A node must get the time to start, and only the fault that killed it may restart it.
  if (fault.kind.has(FaultKind::kills) && !target_.cluster.all_are_up()) return wait(fault);
  target_.victim = contains(target_.cluster.survivors(), victim) ? victim : "";
  const Fault injected = inject(fault.kind, target_, fault.random);
  fault.heal = injected.heal;
  record_(fault.kind.begin_f, injected.value);
  fault.timer = loop_.after(draw_duration(fault), [this, &fault] {
    end(fault);
    wait(fault);
  });
}

void TargetedNemesis::end(AimedFault& fault) {
  std::exchange(fault.heal, nullptr)();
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
