#include "tests/eddy/cluster/injection.hpp"

#include <algorithm>
#include <utility>

namespace eddy {
namespace {

struct InjectedFault {
  Json value;  ///< a description for the history
  Heal heal;
};

struct Partition {
  std::string shape;  ///< a name for the history
  Cut cut;
};

std::size_t majority(std::size_t count) {
  return count / 2 + 1;
}

/// Cuts the links between nodes[0, inside) and nodes[first_outside, end), in both directions.
Cut cut_between(const Strings& nodes, std::size_t inside, std::size_t first_outside) {
  Cut cut;
  for (std::size_t i = 0; i < inside; ++i)
    for (std::size_t j = first_outside; j < nodes.size(); ++j) {
      cut.insert({nodes[i], nodes[j]});
      cut.insert({nodes[j], nodes[i]});
    }
  return cut;
}

/// Each node receives from a majority of its neighbours in the ring, with itself in the middle.
Cut ring_of_majorities(const Strings& ring) {
  const std::size_t count = ring.size();
  Cut cut;
  for (std::size_t first = 0; first < count; ++first) {  // of the majority
    const std::string& middle = ring[(first + majority(count) / 2) % count];
    for (std::size_t i = majority(count); i < count; ++i)
      cut.insert({ring[(first + i) % count], middle});
  }
  return cut;
}

/// Draws one of Maelstrom's partitions (jepsen.nemesis.combined). "one" isolates a node, "majority"
/// splits the cluster in half, "minority-third" isolates less than a third (none if there are fewer
/// than four), and "majorities-ring" lets each node receive from a different majority.
Partition draw_partition(Strings nodes, Random& random) {
  const auto shape = random.below(4);
  random.shuffle(nodes);
  if (shape == 3) return {"majorities-ring", ring_of_majorities(nodes)};
  const char* const names[] = {"one", "majority", "minority-third"};
  const std::size_t sizes[] = {1, nodes.size() / 2, (nodes.size() - 1) / 3};
  return {names[shape], cut_between(nodes, sizes[shape], sizes[shape])};
}

/// Cuts links in one direction only: those from the first node, those to it, or a single one.
Partition draw_one_way(const Strings& nodes, Random& random) {
  if (nodes.size() < 2) return {"none", {}};
  const auto shape = random.below(3);
  if (shape == 0) return {"link", {{nodes[0], nodes[1]}}};
  Cut cut;
  for (std::size_t i = 1; i < nodes.size(); ++i)
    cut.insert(shape == 1 ? Link(nodes[0], nodes[i]) : Link(nodes[i], nodes[0]));
  return {shape == 1 ? "mute" : "deaf", cut};
}

/// Cuts the first node off: alone, with a minority, or from only some of the others.
Partition draw_isolation(const Strings& nodes, Random& random) {
  const std::size_t count = nodes.size();
  const auto shape = count < 3 ? 0 : random.below(3);
  if (shape == 2) return {"bridge", cut_between(nodes, 1, 2 + random.below(count - 2))};
  const std::size_t inside = shape == 1 ? count / 2 : 1;
  return {inside > 1 ? "majority" : "one", cut_between(nodes, inside, inside)};
}

/// Sets a field of LinkFaults until the fault ends. `value` is for the history.
template <class T>
InjectedFault set_until_healed(T& field, T setting, const Json& value) {
  field = std::move(setting);
  return {value, [&field] { field = T(); }};
}

InjectedFault set_probability(double& field, double probability) {
  return set_until_healed(field, probability, probability);
}

/// Returns the nodes in random order, except that the victim, if any, comes first.
Strings victim_first(Strings nodes, const std::string& victim, Random& random) {
  random.shuffle(nodes);
  if (!victim.empty()) std::iter_swap(nodes.begin(), std::ranges::find(nodes, victim));
  return nodes;
}

/// Two faults may cut the same link. Healing one removes only its own cuts.
InjectedFault cut_links(LinkFaults& links, const Partition& partition) {
  links.add_cut(partition.cut);
  return {{{"shape", partition.shape}, {"cut", partition.cut}},
          [&links, partition] { links.remove_cut(partition.cut); }};
}

InjectedFault stall_links(Network& network, const Strings& nodes, Random& random) {
  const Partition partition =
      random.below(4) == 0 ? draw_one_way(nodes, random) : draw_isolation(nodes, random);
  network.stall(partition.cut);
  return {{{"shape", partition.shape}, {"cut", partition.cut}},
          [&network] { network.end_stall(); }};
}

/// Slows down one link, or all links of a node.
InjectedFault slow_down(LinkFaults& links, const Strings& nodes, Random& random) {
  const std::string& from = nodes[random.below(nodes.size())];
  const std::string& to = nodes[random.below(nodes.size())];
  if (from == to) return set_until_healed(links.slow_nodes, {from}, from);
  return set_until_healed(links.slow_links, {{from, to}}, {from, to});
}

/// Affects all services at once, because most nodes use only one.
InjectedFault disturb_services(LinkFaults& links, Random& random) {
  const auto how = random.below(3);
  if (how == 0) return set_until_healed(links.slow_services, true, "slow");
  if (how == 1) return set_until_healed(links.refusing_services, true, "refusing");
  return set_until_healed(links.service_loss, 0.5, "losing");
}

/// Draws Maelstrom's targets: one node, the largest minority (possibly empty), a majority, or all.
Strings draw_targets(Strings nodes, Random& random) {
  random.shuffle(nodes);
  const std::size_t counts[] = {1, majority(nodes.size()) - 1, majority(nodes.size()),
                                nodes.size()};
  nodes.resize(counts[random.below(std::size(counts))]);
  return nodes;
}

/// Calls the method `stop` for some nodes, and `start` when the fault ends.
template <auto stop, auto start>
InjectedFault stop_nodes(Cluster& cluster, const std::string& victim, Random& random) {
  const Strings nodes =
      victim.empty() ? draw_targets(cluster.survivors(), random) : Strings{victim};
  for (const std::string& node : nodes) (cluster.*stop)(node);
  return {nodes, [&cluster, nodes] {
            for (const std::string& node : nodes) (cluster.*start)(node);
          }};
}

InjectedFault cut_power(Cluster& cluster, const std::string& victim, Random& random) {
  const InjectedFault kill = stop_nodes<&Cluster::kill, &Cluster::restart>(cluster, victim, random);
  Json changed_files = Json::object();
  for (const Json& node : kill.value) changed_files[node] = cluster.host(node).lose_unsynced();
  return {changed_files, kill.heal};
}

/// Skews each clock by up to 10%.
InjectedFault skew_clocks(Cluster& cluster, Random& random) {
  Json rates = Json::object();
  for (const std::string& node : cluster.ids()) {
    rates[node] = 1 + 0.1 * (2 * random.uniform() - 1);
    cluster.host(node).set_clock_rate(rates[node]);
  }
  return {rates, [&cluster] {
            for (const std::string& node : cluster.ids()) cluster.host(node).set_clock_rate(1);
          }};
}

InjectedFault apply_fault(FaultKind kind, const FaultContext& context, const std::string& victim,
                          Random& random) {
  constexpr double hold_probabilities[] = {0.1, 0.3, 0.6};
  LinkFaults& links = context.network.faults();
  Cluster& cluster = context.cluster;
  const Strings& nodes = cluster.ids();
  switch (kind) {
    case FaultKind::partition:
      if (victim.empty()) return cut_links(links, draw_partition(nodes, random));
      return cut_links(links, draw_isolation(victim_first(nodes, victim, random), random));
    case FaultKind::one_way:
      return cut_links(links, draw_one_way(victim_first(nodes, victim, random), random));
    case FaultKind::stall:
      return stall_links(context.network, victim_first(nodes, victim, random), random);
    case FaultKind::loss:
      return set_probability(links.loss, context.p_loss);
    case FaultKind::duplicate:
      return set_probability(links.duplicate, context.p_duplicate);
    case FaultKind::reorder:
      return set_probability(links.reorder, 0.1);
    case FaultKind::hold:
      return set_probability(links.hold, hold_probabilities[random.below(3)]);
    case FaultKind::slow:
      return slow_down(links, nodes, random);
    case FaultKind::services:
      return disturb_services(links, random);
    case FaultKind::pause:
      return stop_nodes<&Cluster::pause, &Cluster::resume>(cluster, victim, random);
    case FaultKind::kill:
      return stop_nodes<&Cluster::kill, &Cluster::restart>(cluster, victim, random);
    case FaultKind::skew:
      return skew_clocks(cluster, random);
    case FaultKind::power_failure:
      return cut_power(cluster, victim, random);
    case FaultKind::crash_stop: {
      const std::string node = victim_first(cluster.survivors(), victim, random).front();
      cluster.crash_stop(node);
      return {Json::array({node}), nullptr};
    }
  }
  throw std::logic_error("unknown fault");
}

}  // namespace

Heal inject(const FaultSpec& spec, const FaultContext& context, Random& random,
            const std::string& victim) {
  const InjectedFault fault = apply_fault(spec.kind, context, victim, random);
  context.record(spec.begin_f, fault.value);
  if (!fault.heal) return nullptr;
  return [&spec, &context, heal = fault.heal] {
    heal();
    context.record(spec.end_f, nullptr);
  };
}

}  // namespace eddy
