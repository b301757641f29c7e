#include "tests/eddy/cluster/nemesis.hpp"

#include <algorithm>
#include <utility>

namespace eddy {
namespace {

/// Upper bounds for targeted faults. After a longer outage a node would reply to clients that have
/// timed out, since it cannot tell how old a request is.
constexpr Time max_targeted_pause = 3s;
constexpr Time max_targeted_downtime = 1s;

/// After this long without messages between nodes, those to services and clients trigger faults.
constexpr Time max_peer_silence = 3s;

/// A message is novel if its sender has sent none of its type for this long.
constexpr Time min_novel_silence = 300ms;

std::size_t majority(std::size_t count) {
  return count / 2 + 1;
}

Nodes shuffled(Nodes nodes, Random& random) {
  random.shuffle(nodes);
  return nodes;
}

/// Cuts the links, in both directions, between the first `inside` nodes and the nodes from index
/// `first_outside` on.
Cut cut_between(const Nodes& order, std::size_t inside, std::size_t first_outside) {
  Cut cut;
  for (std::size_t i = 0; i < inside; ++i)
    for (std::size_t j = first_outside; j < order.size(); ++j) {
      cut.insert({order[i], order[j]});
      cut.insert({order[j], order[i]});
    }
  return cut;
}

/// Each node receives from a majority of its neighbours in a ring, with itself in the middle.
Cut ring_of_majorities(const Nodes& nodes, Random& random) {
  const Nodes ring = shuffled(nodes, random);
  const std::size_t count = ring.size();
  Cut cut;
  for (std::size_t first = 0; first < count; ++first) {  // of the majority
    const std::string& middle = ring[(first + majority(count) / 2) % count];
    for (std::size_t i = majority(count); i < count; ++i)
      cut.insert({ring[(first + i) % count], middle});
  }
  return cut;
}

/// Returns the nodes in random order, except that the victim, if any, comes first.
Nodes victim_first(const FaultTarget& target, Random& random) {
  Nodes order = shuffled(target.cluster.ids(), random);
  if (!target.victim.empty())
    std::iter_swap(order.begin(), std::ranges::find(order, target.victim));
  return order;
}

/// Cuts the victim off: alone, with a minority, or from only some of the others.
Partition partition_around(const Nodes& order, Random& random) {
  const std::size_t count = order.size();
  const auto shape = count < 3 ? 0 : random.below(3);
  const std::size_t inside = shape == 1 ? count / 2 : 1;
  const std::size_t first_outside = shape == 2 ? 2 + random.below(count - 2) : inside;
  return {shape == 2   ? "bridge"
          : inside > 1 ? "majority"
                       : "one",
          cut_between(order, inside, first_outside)};
}

/// Cuts the links from the first node, those to it, or a single one.
Partition one_way_around(const Nodes& order, Random& random) {
  if (order.size() < 2) return {"none", {}};
  const std::string& node = order[0];
  const auto kind = random.below(3);
  if (kind == 0) return {"link", {{node, order[1]}}};
  Cut cut;
  for (std::size_t i = 1; i < order.size(); ++i)
    cut.insert(kind == 1 ? Link(node, order[i]) : Link(order[i], node));
  return {kind == 1 ? "mute" : "deaf", cut};
}

/// Two faults may cut the same link. Healing one removes only its own cuts.
template <auto draw, auto draw_around>
Fault cut_links(const FaultTarget& target, Random& random) {
  const Partition partition = target.victim.empty()
                                  ? draw(target.cluster.ids(), random)
                                  : draw_around(victim_first(target, random), random);
  target.network.faults().add_cut(partition.cut);
  return {{{"shape", partition.shape}, {"cut", partition.cut}},
          [=] { target.network.faults().remove_cut(partition.cut); }};
}

Fault stall_links(const FaultTarget& target, Random& random) {
  const Nodes order = victim_first(target, random);
  const Partition partition =
      random.below(4) == 0 ? one_way_around(order, random) : partition_around(order, random);
  target.network.stall(partition.cut);
  return {{{"shape", partition.shape}, {"cut", partition.cut}},
          [=] { target.network.end_stall(); }};
}

/// Sets a field of LinkFaults until the fault ends. `value` is for the history.
template <class T>
Fault set_until_healed(T& field, T setting, const Json& value) {
  field = std::move(setting);
  return {value, [&field] { field = T(); }};
}

Fault lose_messages(const FaultTarget& target, Random&) {
  return set_until_healed(target.network.faults().loss, target.p_loss, target.p_loss);
}

Fault duplicate_messages(const FaultTarget& target, Random&) {
  return set_until_healed(target.network.faults().duplicate, target.p_duplicate,
                          target.p_duplicate);
}

Fault reorder_messages(const FaultTarget& target, Random&) {
  return set_until_healed(target.network.faults().reorder, 0.1, 0.1);
}

Fault hold_messages(const FaultTarget& target, Random& random) {
  constexpr double probabilities[] = {0.1, 0.3, 0.6};
  const double probability = probabilities[random.below(std::size(probabilities))];
  return set_until_healed(target.network.faults().hold, probability, probability);
}

/// Slows down one link, or all links of a node.
Fault slow_down(const FaultTarget& target, Random& random) {
  const Nodes& nodes = target.cluster.ids();
  const std::string& from = nodes[random.below(nodes.size())];
  const std::string& to = nodes[random.below(nodes.size())];
  if (from == to) return set_until_healed(target.network.faults().slow_nodes, {from}, from);
  return set_until_healed(target.network.faults().slow_links, {{from, to}}, {from, to});
}

/// Affects all services at once, because most nodes use only one.
Fault disturb_services(const FaultTarget& target, Random& random) {
  LinkFaults& faults = target.network.faults();
  const auto how = random.below(3);
  if (how == 0) return set_until_healed(faults.slow_services, true, "slow");
  if (how == 1) return set_until_healed(faults.refusing_services, true, "refusing");
  return set_until_healed(faults.service_loss, 0.5, "losing");
}

template <auto stop, auto start>
Fault stop_nodes(const FaultTarget& target, Random& random) {
  const Nodes nodes = !target.victim.empty() ? Nodes{target.victim}
                                             : draw_targets(target.cluster.survivors(), random);
  for (const std::string& node : nodes) std::invoke(stop, target.cluster, node);
  return {nodes, [=] {
            for (const std::string& node : nodes) std::invoke(start, target.cluster, node);
          }};
}

constexpr auto pause_nodes = stop_nodes<&Cluster::pause, &Cluster::resume>;
constexpr auto kill_nodes = stop_nodes<&Cluster::kill, &Cluster::restart>;

Fault crash_node(const FaultTarget& target, Random& random) {
  const std::string node = shuffled(target.cluster.survivors(), random).front();
  target.cluster.crash(node);
  return {Json::array({node}), nullptr};
}

Fault cut_power(const FaultTarget& target, Random& random) {
  const Fault kill = kill_nodes(target, random);
  Json changed_files = Json::object();
  for (const Json& node : kill.value)
    changed_files[node] = target.cluster.host(node).lose_unsynced();
  return {changed_files, kill.heal};
}

/// Lets each clock run up to a tenth too fast or too slow.
Fault skew_clocks(const FaultTarget& target, Random& random) {
  Cluster& cluster = target.cluster;
  Json rates = Json::object();
  for (const std::string& node : cluster.ids()) {
    rates[node] = 1 + 0.1 * (2 * random.uniform() - 1);
    cluster.host(node).set_clock_rate(rates[node]);
  }
  return {rates, [&cluster] {
            for (const std::string& node : cluster.ids()) cluster.host(node).set_clock_rate(1);
          }};
}

}  // namespace

Fault inject(const FaultKind& kind, const FaultTarget& target, Random& random) {
  static const std::map<FaultId, Fault (*)(const FaultTarget&, Random&)> injectors = {
      {FaultId::partition, cut_links<draw_partition, partition_around>},
      {FaultId::one_way, cut_links<draw_one_way, one_way_around>},
      {FaultId::stall, stall_links},
      {FaultId::loss, lose_messages},
      {FaultId::duplicate, duplicate_messages},
      {FaultId::reorder, reorder_messages},
      {FaultId::hold, hold_messages},
      {FaultId::slow, slow_down},
      {FaultId::services, disturb_services},
      {FaultId::pause, pause_nodes},
      {FaultId::kill, kill_nodes},
      {FaultId::skew, skew_clocks},
      {FaultId::power_failure, cut_power},
      {FaultId::crash_stop, crash_node}};
  return injectors.at(kind.id)(target, random);
}

Partition draw_partition(const Nodes& nodes, Random& random) {
  const auto shape = random.below(4);
  if (shape == 3) return {"majorities-ring", ring_of_majorities(nodes, random)};
  const char* const names[] = {"one", "majority", "minority-third"};
  const std::size_t sizes[] = {1, nodes.size() / 2, (nodes.size() - 1) / 3};
  return {names[shape], cut_between(shuffled(nodes, random), sizes[shape], sizes[shape])};
}

Partition draw_one_way(const Nodes& nodes, Random& random) {
  return one_way_around(shuffled(nodes, random), random);
}

Nodes draw_targets(Nodes nodes, Random& random) {
  random.shuffle(nodes);
  const std::size_t counts[] = {1, majority(nodes.size()) - 1, majority(nodes.size()),
                                nodes.size()};
  nodes.resize(counts[random.below(std::size(counts))]);
  return nodes;
}

std::size_t max_crashes(std::size_t node_count) {
  return node_count == 2 ? 1 : (node_count - 1) / 2;
}

void Nemesis::start(const Strings& faults) {
  for (const std::string& name : faults) {
    const FaultKind& kind = fault_kind(name);
    std::size_t count =
        kind.has(FaultKind::permanent) ? max_crashes(target_.cluster.ids().size()) : 1;
    if (count > 1) count = 1 + random_.below(count);
    while (count-- > 0) faults_.push_back({kind});
  }
  for (ScheduledFault& scheduled : faults_) {
    // A third of the crashes wait for the end of the load, when no later write repairs the damage.
    if (!scheduled.kind.has(FaultKind::permanent))
      schedule(scheduled, Time(0));
    else if (random_.chance(2.0 / 3))
      scheduled.timer = loop_.after(random_.between(Time(0), 4 * interval_),
                                    [this, &scheduled] { inject_permanent(scheduled); });
  }
}

void Nemesis::suspend() {
  for (ScheduledFault& scheduled : faults_) {
    loop_.cancel(scheduled.timer);
    if (scheduled.kind.has(FaultKind::permanent)) inject_permanent(scheduled);
  }
}

void Nemesis::stop() {
  suspend();
  for (ScheduledFault& scheduled : faults_)
    if (scheduled.heal) toggle(scheduled);
}

void Nemesis::schedule(ScheduledFault& scheduled, Time delay) {
  scheduled.timer = loop_.after(delay, [this, &scheduled] {
    toggle(scheduled);
    schedule(scheduled, random_.between(Time(0), 2 * interval_));
  });
}

void Nemesis::inject_permanent(ScheduledFault& scheduled) {
  if (std::exchange(scheduled.was_injected, true)) return;
  record_(scheduled.kind.begin_f, inject(scheduled.kind, target_, random_).value);
}

void Nemesis::toggle(ScheduledFault& scheduled) {
  if (scheduled.heal) {
    std::exchange(scheduled.heal, nullptr)();
    return record_(scheduled.kind.end_f, nullptr);
  }
  // As in Maelstrom, wait until all nodes are up. Otherwise an interpreter on a busy machine might
  // never finish starting, and healing one fault could restart a node that another one killed.
  if (scheduled.kind.has(FaultKind::kills) && !target_.cluster.all_are_up()) return;
  const Fault fault = inject(scheduled.kind, target_, random_);
  scheduled.heal = fault.heal;
  record_(scheduled.kind.begin_f, fault.value);
}

void TargetedNemesis::start(const Strings& faults) {
  std::uint64_t seed = seed_;
  for (const std::string& name : fault_names()) {
    ++seed;
    if (!contains(faults, name) || fault_kind(name).has(FaultKind::permanent)) continue;
    TargetedFault& fault = faults_.emplace_back(TargetedFault{fault_kind(name), Random(seed)});
    fault.max_novel_wait = 2 * static_cast<int>(fault.random.below(3)) * interval_;
    wait(fault);
  }
}

void TargetedNemesis::stop() {
  is_stopped_ = true;
  for (TargetedFault& fault : faults_) reset(fault);
}

void TargetedNemesis::observe(const NetworkEvent& event) {
  if (is_stopped_ || faults_.empty() || event.kind != NetworkEvent::Kind::sent) return;
  const Nodes& nodes = target_.cluster.ids();
  const std::string& sender = event.message.src;
  if (!contains(nodes, sender)) return;
  if (contains(nodes, event.message.dest)) {
    Time& last = last_sent_[{sender, std::string(type_of(event.message.body))}];
    if (event.time > std::exchange(last, event.time) + min_novel_silence) on_novel_message(sender);
    for (auto& [node, count] : activity_) count *= 0.9;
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
    const bool stops = fault.kind.has(FaultKind::stops);
    if (!fault.awaits_novel_message || !fault.random.chance(stops ? 0.15 : 0.5)) continue;
    if (stops) {  // deferred, because the node's handler is still running
      begin_after(fault, sender, Time(0), draw_duration(fault));
    } else {  // in time to affect this very message
      reset(fault);
      begin(fault, sender, draw_duration(fault));
    }
    if (fault.kind.has(FaultKind::between_nodes)) disrupted_sender_ = sender;
  }
}

/// `witness` may be the only node that received the last novel message of `origin`. Restarts it to
/// erase that state, and pauses `origin` so that it cannot resend the message.
void TargetedNemesis::restart_witness(const std::string& witness, const std::string& origin) {
  const auto kill = std::ranges::find_if(faults_, [](const TargetedFault& fault) {
    return fault.kind.has(FaultKind::kills) && !fault.heal;
  });
  if (kill == faults_.end()) return;
  begin_after(*kill, witness, Time(0), 1ms);
  for (TargetedFault& fault : faults_)
    if (fault.kind.id == FaultId::pause && !fault.heal)
      begin_after(fault, origin, Time(0), draw_duration(fault));
}

void TargetedNemesis::wait(TargetedFault& fault) {
  Time gap = log_uniform(interval_ / 8, 2 * interval_, fault.random);
  if (fault.kind.has(FaultKind::kills)) gap /= 2;  // kills are short, so inject more of them
  fault.timer = loop_.after(gap, [this, &fault] {
    fault.awaits_novel_message = true;
    fault.timer = loop_.after(fault.random.between(Time(0), fault.max_novel_wait), [this, &fault] {
      fault.countdown = 1 + fault.random.below(3 * target_.cluster.ids().size());
    });
  });
}

void TargetedNemesis::choose_victim(TargetedFault& fault, const std::string& sender) {
  const auto busiest = std::ranges::max_element(
      activity_, [](const auto& a, const auto& b) { return a.second < b.second; });
  const auto choice = fault.random.below(5);
  std::string victim = sender;
  if (choice < 2 && busiest != activity_.end()) victim = busiest->first;
  if (choice == 4) victim.clear();  // the fault draws its nodes, and may take several
  const Time delay = fault.random.chance(0.5) ? Time(0) : log_uniform(1ms, 64ms, fault.random);
  begin_after(fault, victim, delay, draw_duration(fault));
}

void TargetedNemesis::begin_after(TargetedFault& fault, const std::string& victim, Time delay,
                                  Time duration) {
  reset(fault);
  fault.timer = loop_.after(delay, [=, this, &fault] { begin(fault, victim, duration); });
}

void TargetedNemesis::begin(TargetedFault& fault, const std::string& victim, Time duration) {
  // A node needs time to start, and only the fault that killed it may restart it.
  if (fault.kind.has(FaultKind::kills) && !target_.cluster.all_are_up()) return wait(fault);
  target_.victim = contains(target_.cluster.survivors(), victim) ? victim : "";
  const Fault injected = inject(fault.kind, target_, fault.random);
  fault.heal = injected.heal;
  record_(fault.kind.begin_f, injected.value);
  fault.timer = loop_.after(duration, [this, &fault] {
    reset(fault);
    wait(fault);
  });
  if (fault.kind.id == FaultId::pause && !victim.empty() && fault.random.chance(0.8))
    isolate(victim, duration);
}

/// Directs the link faults at a paused node, from shortly after the pause begins until after it
/// ends. The node then wakes up to old replies, and cannot learn what has happened since.
void TargetedNemesis::isolate(const std::string& paused, Time pause) {
  for (TargetedFault& fault : faults_) {
    if (!fault.kind.has(FaultKind::between_nodes)) continue;
    const Time delay = log_uniform(16ms, 256ms, fault.random);
    begin_after(fault, paused, delay, pause + log_uniform(interval_ / 4, interval_, fault.random));
  }
}

/// Heals the fault if it is active, and cancels it if it is pending.
void TargetedNemesis::reset(TargetedFault& fault) {
  loop_.cancel(fault.timer);
  fault.countdown = 0;
  fault.awaits_novel_message = false;
  if (!fault.heal) return;
  fault.heal();  // a resumed node sends at once, which must not trigger this fault again
  fault.heal = nullptr;
  record_(fault.kind.end_f, nullptr);
}

/// Kills are short: a node that restarts within milliseconds rejoins a round that is still in
/// progress.
Time TargetedNemesis::draw_duration(TargetedFault& fault) const {
  if (fault.kind.has(FaultKind::kills))
    return log_uniform(1ms, std::clamp<Time>(interval_, 2ms, max_targeted_downtime), fault.random);
  const Time duration = log_uniform(interval_ / 4, 4 * interval_, fault.random);
  return fault.kind.has(FaultKind::stops) ? std::min(duration, max_targeted_pause) : duration;
}

}  // namespace eddy
