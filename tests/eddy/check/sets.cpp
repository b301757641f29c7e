// The checkers of broadcast and g-set.

#include <set>
#include <utility>

#include "tests/eddy/check/crash_tolerance.hpp"
#include "tests/eddy/check/stale_reads.hpp"
#include "tests/eddy/check/stats.hpp"
#include "tests/eddy/check/values.hpp"

namespace eddy {
namespace {

/// Whether op a comes later in the history than op b, which may be missing.
bool is_after(const Op* a, const Op* b) {
  return a && (!b || a > b);
}

/// What the history says about one element.
struct Element {
  Json value = nullptr;
  const Op* added = nullptr;         ///< the invocation of the last add
  const Op* known = nullptr;         ///< the first completion that proves it to be in the set
  const Op* last_present = nullptr;  ///< the invocation of the latest read that returned it
  const Op* last_absent = nullptr;   ///< the invocation of the latest read that did not
  const Op* last_reader = nullptr;   ///< the completion of the last read that returned it
  /// How long after `known` some read still missed it; for a lost element, still returned it.
  std::int64_t latency_ms = 0;

  bool is_stable() const { return is_after(last_present, last_absent); }
  bool is_lost() const {
    return known && is_after(last_absent, last_present) && is_after(last_absent, known);
  }
};

/// Follows all elements through the history.
class ElementScanner {
 public:
  ElementScanner(const History& history, const std::string& add, CheckResult& result)
      : history_(history), pairs_(pair_ops(history)), add_(add), result_(result) {}

  /// Returns the elements that were added, in ascending order.
  std::vector<Element> scan() {
    for (const Op& op : history_) {
      if (op.process == nemesis_process) continue;
      if (op.f == add_) on_add(op);
      if (op.f == "read" && op.type == OpType::ok) on_read(*other_half(op), op);
    }
    std::erase_if(elements_, [](const Element& element) { return !element.added; });
    std::ranges::stable_sort(elements_,
                             [](const Element& a, const Element& b) { return a.value < b.value; });
    return std::move(elements_);
  }

 private:
  /// The completion of an invocation, which may be missing, or the reverse.
  const Op* other_half(const Op& op) const {
    const std::size_t position = pairs_[static_cast<std::size_t>(&op - history_.data())];
    return position == unpaired ? nullptr : &history_[position];
  }

  Element& element_of(const Json& value) {
    const std::size_t number = numbers_.number(value);
    if (number == elements_.size()) elements_.push_back({.value = value});
    return elements_[number];
  }

  void on_add(const Op& op) {
    Element& element = element_of(op.value);
    if (op.type == OpType::invoke) element = {.value = op.value, .added = &op};
    if (op.type != OpType::ok) return;
    if (!element.added) throw OpError(op, "acknowledges a value that nobody had sent");
    if (!element.known) element.known = &op;
  }

  void on_read(const Op& begin, const Op& end) {
    if (end.value.is_null())
      result_.add_strict_only("null-list", client_of(end) + " read null instead of a list.");
    if (end.value.is_number() || end.value.is_boolean())
      throw OpError(end, "the value of a read must be a list");
    // Maelstrom's checker takes a string for a list of characters and an object for one of pairs,
    // so neither contains any element.
    const Json& list = end.value;
    if (list.is_array())
      for (const Json& value : list) on_present(begin, end, element_of(value));
    for (Element& element : elements_)
      if (element.added && element.last_reader != &end && is_after(&begin, element.last_absent))
        element.last_absent = &begin;
  }

  void on_present(const Op& begin, const Op& end, Element& element) {
    const auto report = [&](const std::string& kind, const Sentence& what) {
      result_.add_strict_only(kind,
                              Sentence("{} read {}{}", client_of(end), quote(element.value), what),
                              {{"value", element.value}});
    };
    if (!element.added)
      return report("never-" + add_,
                    Sentence("{}, which nobody had {}.", type_mismatch(element.value),
                             add_ == "add" ? "added" : "broadcast"));
    if (std::exchange(element.last_reader, &end) == &end)
      return report("repeated", " more than once in one list.");
    if (!element.known) element.known = &end;
    if (is_after(&begin, element.last_present)) element.last_present = &begin;
    if (const Op* outcome = other_half(*element.added); outcome && outcome->type == OpType::fail)
      report("failed-but-read",
             Sentence(", although its {} by {} had failed.", add_, client_of(*outcome)));
  }

  const History& history_;
  const std::vector<std::size_t> pairs_;
  const std::string& add_;
  CheckResult& result_;
  Interner numbers_;
  std::vector<Element> elements_;  ///< by number
};

/// The time from the op that made the element known until just after the other op.
std::int64_t latency_ms(const Element& element, const Op* until) {
  if (!until) return 0;
  return std::max<std::int64_t>(0, until->time_ns + 1 - element.known->time_ns) / 1'000'000;
}

Json values_of(const std::vector<Element>& elements) {
  Json values = Json::array();
  for (const Element& element : elements) values.push_back(element.value);
  return values;
}

std::vector<std::int64_t> sorted_latencies(const std::vector<Element>& elements) {
  std::vector<std::int64_t> sorted;
  for (const Element& element : elements) sorted.push_back(element.latency_ms);
  std::ranges::sort(sorted);
  return sorted;
}

Json quantiles_of(const std::vector<std::int64_t>& sorted) {
  return {{"0", quantile(sorted, 0)},
          {"0.5", quantile(sorted, 0.5)},
          {"0.95", quantile(sorted, 0.95)},
          {"0.99", quantile(sorted, 0.99)},
          {"1", quantile(sorted, 1)}};
}

/// The 8 elements with the highest latency; of equal ones the greater element comes first.
Json worst_of(std::vector<Element> stale) {
  std::ranges::reverse(stale);
  std::ranges::stable_sort(
      stale, [](const Element& a, const Element& b) { return a.latency_ms > b.latency_ms; });
  if (stale.size() > 8) stale.resize(8);
  Json worst = Json::array();
  for (const Element& element : stale)
    worst.push_back({{"element", element.value},
                     {"outcome", "stable"},
                     {"stable-latency", element.latency_ms},
                     {"known", to_json(*element.known)},
                     {"last-absent", to_json(*element.last_absent)}});
  return worst;
}

/// "c2 of n1 did not read value 0, 10.3 s after n0 had acknowledged it."
void explain_lost(const Element& element, CheckResult& result) {
  const Op& known = *element.known;
  const Op& absent = *element.last_absent;
  const double delay_s = static_cast<double>(absent.time_ns - known.time_ns) * 1e-9;
  const Sentence proof =
      known.f == "read"
          ? client_of(known) + " had read it."
          : mention(known, known.node.empty() ? "a node" : known.node) + " had acknowledged it.";
  result.add("lost",
             Sentence("{} did not read value {}, {:.3g} s after {}", client_of(absent),
                      quote(element.value), delay_s, proof),
             {{"value", element.value}});
}

/// Jepsen's set-full checker: from some moment on, an element that operation `add` put into the set
/// must be in every read. An element that was known to be in the set and is missing from the latest
/// read is "lost"; one that an earlier read missed is "stale".
///
/// Figures: "attempt-count", "duplicated-count" (always 0), "worst-stale", and "lost",
/// "never-read", "stale" with their counts and "stable-count". "stable-latencies" and
/// "lost-latencies" are quantiles in whole ms; they are missing if there are no such elements.
CheckResult check_set_full(const History& history, const std::string& add) {
  CheckResult result;
  std::vector<Element> stable;
  std::vector<Element> stale;
  std::vector<Element> lost;
  std::vector<Element> never_read;
  for (Element& element : ElementScanner(history, add, result).scan()) {
    if (element.is_stable()) {
      element.latency_ms = latency_ms(element, element.last_absent);
      stable.push_back(element);
      if (element.latency_ms > 0) stale.push_back(element);
    } else if (element.is_lost()) {
      element.latency_ms = latency_ms(element, element.last_present);
      lost.push_back(element);
      explain_lost(element, result);
    } else {
      never_read.push_back(element);
    }
  }

  result.figures = {{"attempt-count", stable.size() + lost.size() + never_read.size()},
                    {"stable-count", stable.size()},
                    {"lost", values_of(lost)},
                    {"lost-count", lost.size()},
                    {"never-read", values_of(never_read)},
                    {"never-read-count", never_read.size()},
                    {"stale", values_of(stale)},
                    {"stale-count", stale.size()},
                    {"worst-stale", worst_of(stale)},
                    {"duplicated-count", 0}};
  if (!stable.empty()) {
    const std::vector<std::int64_t> ms = sorted_latencies(stable);
    result.figures["stable-latencies"] = quantiles_of(ms);
    result.summary = fmt::format("stable      median {}, max {} ms; {} lost, {} stale\n",
                                 quantile(ms, 0.5), ms.back(), lost.size(), stale.size());
  }
  if (!lost.empty()) result.figures["lost-latencies"] = quantiles_of(sorted_latencies(lost));
  if (lost.empty() && stable.empty()) {
    result.add("nothing-stable",
               "no read began after a value had been acknowledged, so there is nothing to judge.");
    result.verdict = Verdict::unknown;
  }
  return result;
}

/// A value that a node has acknowledged must be in all reads from nodes that have been connected to
/// it for 5 s, or for 2 s if there is no partition.
CheckResult check_value_propagation(const History& history, const NetworkInfo& network) {
  StaleReads stale(history, network, {.limit = 5s, .limit_without_partition = 2s});
  std::vector<const Op*> acknowledged;
  Interner numbers;
  std::vector<const Op*> last_reads;  // by the number of a value that they returned
  const auto last_read = [&](const Json& value) -> const Op*& {
    const std::size_t number = numbers.number(value);
    if (number == last_reads.size()) last_reads.push_back(nullptr);
    return last_reads[number];
  };
  for_each_ok(history, [&](const Op& begin, const Op& end) {
    if (end.f == "broadcast") acknowledged.push_back(&end);
    if (end.f != "read") return;
    for (const Json& value : end.value) last_read(value) = &end;
    for (const Op* known : acknowledged) {
      if (last_read(known->value) == &end || !stale.is_stale(begin, known->time_ns, known->node))
        continue;
      stale.add(begin,
                Sentence("did not read value {}, which {} had acknowledged at", quote(known->value),
                         mention(*known, known->node)),
                known->time_ns, {{"value", known->value}});
    }
  });
  return stale.result();
}

/// Judges the history with check_set_full(). Throws CheckerError where Maelstrom's checker fails.
CheckResult check_g_set(const History& history, const CheckOptions&) {
  // It sorts the elements, so any two must have an order. 1 and 1.0 have none.
  auto is_less = [](const Json& a, const Json& b) {
    const int order = compare_values(a, b);
    if (order == 0 && !same_value(a, b))
      throw CheckerError("not-comparable", Sentence("{} and {} are different, but equal in order",
                                                    quote(a), quote(b)));
    return order < 0;
  };
  try {
    std::set<Json, decltype(is_less)> elements(is_less);
    for (const Op& op : history) {
      if (op.process == nemesis_process) continue;
      if (op.f != "add" && op.f != "read") throw OpError(op, "it is neither add nor read");
      if (op.f == "add" && op.type == OpType::invoke) elements.insert(op.value);
    }
    return check_set_full(history, "add");
  } catch (const OpError& error) {
    const Op* const op = find_op(history, error.index);
    throw CheckerError(
        "invalid-op", Sentence("{} ended its {} with {}", client_of(*op), op->f, quote(op->value)));
  }
}

}  // namespace

Checker broadcast_checker() {
  return {.name = "broadcast",
          .check = [](const auto& history,
                      const auto&) { return check_set_full(history, "broadcast"); },
          .recognizes =
              [](const Op& op) {
                return op.f == "broadcast" || (op.f == "read" && op.value.is_array());
              },
          .check_propagation = check_value_propagation,
          .check_final_reads = check_final_elements};
}

Checker g_set_checker() {
  return {.name = "g-set",
          .check = check_g_set,
          .recognizes =
              [](const Op& op) { return op.f == "add" || (op.f == "read" && op.value.is_array()); },
          .check_final_reads = check_final_elements};
}

}  // namespace eddy
