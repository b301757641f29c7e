// The broadcast and g-set checkers, after Jepsen's set-full: from some point on, every read must
// return an element that was added. An element is "lost" if the latest read misses it, and "stale"
// if an earlier read did.

#include <set>
#include <utility>

#include "tests/eddy/check/checker.hpp"

namespace eddy {
namespace {

/// Whether `a` comes after `b` in the history. Null comes before every op.
bool is_after(const Op* a, const Op* b) {
  return a && (!b || a > b);
}

/// The ops that concern one element.
struct Element {
  Json value = nullptr;
  const Op* added = nullptr;         ///< the invocation of the last add
  const Op* outcome = nullptr;       ///< its completion
  const Op* known = nullptr;         ///< the first completion that proves it to be in the set
  const Op* last_present = nullptr;  ///< the invocation of the latest read that returned it
  const Op* last_absent = nullptr;   ///< the invocation of the latest read that did not
  const Op* last_reader = nullptr;   ///< the completion of the last read that returned it
  /// The time from `known` to the last read that missed the element or, if it is lost, returned it.
  std::int64_t latency_ms = 0;

  bool is_stable() const { return is_after(last_present, last_absent); }
  bool is_lost() const {
    return known && is_after(last_absent, last_present) && is_after(last_absent, known);
  }
};

/// Tracks all elements through the history.
class ElementScanner {
 public:
  ElementScanner(const std::string& add, CheckResult& result) : add_(add), result_(result) {}

  /// Returns the elements that were added, in ascending order.
  std::vector<Element> scan(const History& history) {
    std::set<std::string> finished_nodes;
    for (const auto& [op, partner] : pair_ops(history)) {
      if (op.process == nemesis_process) continue;
      if (op.f == add_) on_add(op, partner);
      if (op.f != "read" || op.type != OpType::ok) continue;
      // Reading a node again must not give it more time than Maelstrom does.
      const bool is_first = op.phase != Phase::main && finished_nodes.insert(op.node).second;
      if (op.phase != Phase::agreement || is_first) on_read(*partner, op);
    }
    std::erase_if(elements_, [](const Element& element) { return !element.added; });
    std::ranges::stable_sort(elements_, std::less<>(), &Element::value);
    return std::move(elements_);
  }

 private:
  Element& element_of(const Json& value) {
    const std::size_t number = numbers_.intern(value);
    if (number == elements_.size()) elements_.push_back({.value = value});
    return elements_[number];
  }

  void on_add(const Op& op, const Op* partner) {
    Element& element = element_of(op.value);
    if (op.type == OpType::invoke) element = {.value = op.value, .added = &op, .outcome = partner};
    if (op.type != OpType::ok) return;
    if (!element.added) throw OpError(op, "acknowledges a value that nobody had sent");
    if (!element.known) element.known = &op;
  }

  void on_read(const Op& invocation, const Op& completion) {
    if (completion.value.is_null())
      result_.add_harmless("null-list", client_of(completion) + " read null instead of a list.");
    if (completion.value.is_number() || completion.value.is_boolean())
      throw OpError(completion, "the value of a read must be a list");
    // Maelstrom's checker treats a string as a list of characters and an object as a list of pairs,
    // so neither contains any element.
    if (completion.value.is_array())
      for (const Json& value : completion.value)
        on_present(invocation, completion, element_of(value));
    for (Element& element : elements_) {
      // A write that timed out may only just have taken effect. check_final_state() decides.
      const bool is_new = invocation.phase == Phase::agreement && element.known &&
                          element.known->phase != Phase::main;
      if (element.added && element.last_reader != &completion && !is_new &&
          is_after(&invocation, element.last_absent))
        element.last_absent = &invocation;
    }
  }

  void on_present(const Op& invocation, const Op& completion, Element& element) {
    const auto report = [&](const std::string& kind, const Sentence& what) {
      result_.add_strict_only(kind, Sentence("{} read {}{}", client_of(completion),
                                             mention_value(element.value), what));
    };
    if (!element.added)
      return report("never-" + add_,
                    add_ == "add" ? ", which nobody had added." : ", which nobody had broadcast.");
    if (element.last_reader == &completion)
      return report("repeated", " more than once in one list.");
    element.last_reader = &completion;
    if (!element.known) element.known = &completion;
    if (is_after(&invocation, element.last_present)) element.last_present = &invocation;
    if (element.outcome && element.outcome->type == OpType::fail)
      report("failed-but-read",
             Sentence(", although its {} by {} had failed.", add_, client_of(*element.outcome)));
  }

  const std::string& add_;
  CheckResult& result_;
  Interner numbers_;
  std::vector<Element> elements_;  ///< by number
};

/// Returns the time from `element.known` until just after `until`, or 0 if that is null.
std::int64_t latency_ms(const Element& element, const Op* until) {
  if (!until) return 0;
  return std::max<std::int64_t>(0, until->time_ns + 1 - element.known->time_ns) / 1'000'000;
}

/// Adds the metrics "<name>" and "<name>-count".
void add_list_metrics(const std::string& name, const std::vector<Element>& elements,
                      Json& metrics) {
  metrics[name] = Json::array();
  for (const Element& element : elements) metrics[name].push_back(element.value);
  metrics[name + "-count"] = elements.size();
}

Json latency_quantiles(const std::vector<Element>& elements) {
  std::vector<std::int64_t> sorted;
  for (const Element& element : elements) sorted.push_back(element.latency_ms);
  std::ranges::sort(sorted);
  Json quantiles;
  for (const double q : {0.0, 0.5, 0.95, 0.99, 1.0})
    quantiles[fmt::format("{:g}", q)] = quantile(sorted, q);
  return quantiles;
}

/// Returns the 8 elements with the highest latency. Ties go to the greater element.
Json worst_of(std::vector<Element> stale) {
  std::ranges::reverse(stale);
  std::ranges::stable_sort(stale, std::greater<>(), &Element::latency_ms);
  if (stale.size() > 8) stale.resize(8);
  Json worst = Json::array();
  for (const Element& element : stale)
    worst.push_back({{"element", element.value},
                     {"stable-latency", element.latency_ms},
                     {"known", element.known->index},
                     {"last-absent", element.last_absent->index}});
  return worst;
}

/// "c2 of n1 did not read value 0, 10.300 s after n0 had acknowledged it."
Sentence explain_absence(const Element& element) {
  const Op& known = *element.known;
  const Op& absent = *element.last_absent;
  const Sentence proof =
      known.f == "read"
          ? client_of(known) + " had read it."
          : mention(known, known.node.empty() ? "a node" : known.node) + " had acknowledged it.";
  return Sentence("{} did not read value {}, {} after {}", client_of(absent),
                  mention_value(element.value), format_seconds(absent.time_ns - known.time_ns),
                  proof);
}

/// Reports an element that Maelstrom calls lost. A later probe of the node may show that it is
/// late.
void report_absence(const Element& element, const History& history, CheckResult& result) {
  const Op& absent = *element.last_absent;
  const auto is_element = [&](const Json& value) { return same_value(value, element.value); };
  const auto probe =
      std::find_if(history.begin() + (&absent - history.data()), history.end(), [&](const Op& op) {
        return op.phase == Phase::agreement && op.node == absent.node &&
               std::any_of(op.value.begin(), op.value.end(), is_element);
      });
  Sentence sentence = explain_absence(element);
  const bool is_late = probe != history.end();
  if (is_late)
    sentence += Sentence(" It arrived too late for the final read: {} returned it at {}.",
                         mention(*probe, probe->node), format_seconds(probe->time_ns));
  result.add(is_late ? finding_kind::late : finding_kind::lost, sentence, Symptom::missing_value);
}

/// `add` names the operation that adds an element. The metrics are those of Jepsen, with latencies
/// in whole milliseconds.
CheckResult check_set_full(const std::string& add, const History& history, const CheckOptions&) {
  CheckResult result;
  std::vector<Element> stable;
  std::vector<Element> stale;
  std::vector<Element> lost;
  std::vector<Element> never_read;
  for (Element& element : ElementScanner(add, result).scan(history)) {
    if (element.is_stable()) {
      element.latency_ms = latency_ms(element, element.last_absent);
      stable.push_back(element);
      if (element.latency_ms > 0) stale.push_back(element);
    } else if (element.is_lost()) {
      element.latency_ms = latency_ms(element, element.last_present);
      lost.push_back(element);
      report_absence(element, history, result);
    } else {
      never_read.push_back(element);
    }
  }

  result.metrics = {{"attempt-count", stable.size() + lost.size() + never_read.size()},
                    {"stable-count", stable.size()},
                    {"worst-stale", worst_of(stale)},
                    {"duplicated-count", 0}};
  add_list_metrics("lost", lost, result.metrics);
  add_list_metrics("stale", stale, result.metrics);
  add_list_metrics("never-read", never_read, result.metrics);
  if (!stable.empty()) {
    const Json ms = latency_quantiles(stable);
    result.metrics["stable-latencies"] = ms;
    result.summaries["stable"] =
        fmt::format("median {}, max {} ms; {} lost, {} stale", ms["0.5"].dump(), ms["1"].dump(),
                    lost.size(), stale.size());
  }
  if (!lost.empty()) result.metrics["lost-latencies"] = latency_quantiles(lost);
  if (lost.empty() && stable.empty())
    result.add("nothing-stable",
               "no read followed an acknowledged write, so there is nothing to check.",
               Symptom::too_little_data, Verdict::unknown);
  return result;
}

CheckResult check_g_set(const History& history, const CheckOptions& options) {
  // Maelstrom's checker sorts the elements, and fails if two cannot be ordered, such as 1 and 1.0.
  auto is_less = [](const Json& a, const Json& b) {
    const int order = compare_values(a, b);
    if (order == 0 && !same_value(a, b))
      throw UncheckableHistory("not-comparable",
                               Sentence("{} and {} are different values, but sort as equal", a, b));
    return order < 0;
  };
  try {
    std::set<Json, decltype(is_less)> elements(is_less);
    for (const Op& op : history) {
      if (op.process == nemesis_process) continue;
      if (op.f != "add" && op.f != "read")
        throw UncheckableHistory(
            "invalid-op", Sentence("the {} by {} is neither add nor read", op.f, client_of(op)));
      if (op.f == "add" && op.type == OpType::invoke) elements.insert(op.value);
    }
    return check_set_full("add", history, options);
  } catch (const OpError& error) {
    const Op* const op = find_op(history, error.index);
    throw UncheckableHistory("invalid-op", Sentence("the {} by {} has the invalid value {}", op->f,
                                                    client_of(*op), op->value));
  }
}

std::vector<KeyedElement> set_elements(const Op& op) {
  if (op.f != "read") return {KeyedElement{nullptr, op.value}};
  std::vector<KeyedElement> elements;
  if (op.value.is_array())
    for (const Json& value : op.value) elements.push_back({nullptr, value, /*was_read=*/true});
  return elements;
}

}  // namespace

Checker broadcast_checker() {
  return {.name = "broadcast",
          .operation_names = {"broadcast"},
          .marks_final_reads = true,
          .check = std::bind_front(check_set_full, "broadcast"),
          .elements_of = set_elements};
}

Checker g_set_checker() {
  return {.name = "g-set",
          .operation_names = {"add"},
          .check = check_g_set,
          .elements_of = set_elements};
}

}  // namespace eddy
