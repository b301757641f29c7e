#include "tests/eddy/check/history.hpp"

#include <algorithm>
#include <unordered_map>

namespace eddy {
namespace {

const Strings phase_names = {"main", "final", "agreement", "write"};

[[noreturn]] void reject(const std::string& name, const std::string& rule, const Json& value) {
  throw HistoryError(fmt::format("field `{}` must be {}, not {}", name, rule, short_json(value)));
}

const Json& field(const Json& json, const char* name) {
  const Json* const value = find_ptr(json, name);
  if (!value) throw HistoryError(fmt::format("field `{}` is missing", name));
  return *value;
}

std::int64_t integer_field(const Json& json, const char* name) {
  const Json& value = field(json, name);
  if (!is_int64(value)) reject(name, "a 64-bit integer", value);
  return value.get<std::int64_t>();
}

/// Times are limited so that the difference of any two fits in 64 bits.
std::int64_t time_field(const Json& json) {
  constexpr std::int64_t limit_ns = std::int64_t{1} << 62;
  const std::int64_t time_ns = integer_field(json, "time");
  if (time_ns <= -limit_ns || time_ns >= limit_ns)
    reject("time", "less than 146 years from 0", time_ns);
  return time_ns;
}

OpType type_field(const Json& json) {
  const Json& value = field(json, "type");
  for (const OpType type : {OpType::invoke, OpType::ok, OpType::fail, OpType::info})
    if (value == to_string(type)) return type;
  reject("type", "invoke, ok, fail or info", value);
}

std::int64_t process_field(const Json& json) {
  const Json& value = field(json, "process");
  if (value == "nemesis") return nemesis_process;
  if (!is_int64(value) || value < 0)
    reject("process", "a non-negative integer or \"nemesis\"", value);
  return value.get<std::int64_t>();
}

}  // namespace

const char* to_string(OpType type) {
  constexpr const char* names[] = {"invoke", "ok", "fail", "info"};
  return names[static_cast<int>(type)];
}

OpError::OpError(const Op& op, const std::string& what)
    : HistoryError(fmt::format("op {} ({} {}, process {}): {}", op.index, to_string(op.type), op.f,
                               op.process, what)),
      index(op.index) {}

Json to_json(const Op& op) {
  Json json = {{"index", op.index}, {"time", op.time_ns},    {"type", to_string(op.type)},
               {"f", op.f},         {"process", op.process}, {"value", op.value}};
  if (op.process == nemesis_process) json["process"] = "nemesis";
  if (op.final) json["final"] = true;
  if (!op.error.is_null()) json["error"] = op.error;
  if (!op.node.empty()) json.update({{"client", op.client}, {"node", op.node}});
  if (op.phase != Phase::main) json["phase"] = phase_names[static_cast<std::size_t>(op.phase)];
  if (!op.extra.is_null()) json.update(op.extra);
  return json;
}

Op op_from_json(const Json& json) {
  if (!json.is_object()) throw HistoryError("not a JSON object: " + short_json(json));
  Op op;
  op.index = integer_field(json, "index");
  op.time_ns = time_field(json);
  op.type = type_field(json);
  op.process = process_field(json);
  const Json& f = field(json, "f");
  if (!is_json_string(f)) reject("f", "a string", f);
  op.f = f.get<std::string>();
  op.value = json.value("value", Json());
  const Json final = json.value("final", Json());
  if (!final.is_null() && !final.is_boolean()) reject("final", "true or false", final);
  op.final = final == true;
  op.error = json.value("error", Json());
  static const Strings common = {"index", "time",  "type",  "process",
                                 "f",     "value", "final", "error"};
  for (const auto& [name, value] : json.items()) {
    const auto phase =
        name == "phase" ? std::ranges::find(phase_names, key_name(value)) : phase_names.end();
    if (phase != phase_names.end())
      op.phase = static_cast<Phase>(phase - phase_names.begin());
    else if ((name == "client" || name == "node") && json.contains("client"))
      (name == "node" ? op.node : op.client) = key_name(value);
    else if (!contains(common, name))
      op.extra[name] = value;
  }
  return op;
}

History read_history(const std::string& jsonl) {
  History history;
  for (const std::string& text : split(jsonl, '\n')) {
    try {
      history.push_back(op_from_json(parse_json(text)));
    } catch (const std::runtime_error& error) {  // JsonError or HistoryError
      throw HistoryError(fmt::format("line {}: {}", history.size() + 1, error.what()));
    }
  }
  return history;
}

std::string to_jsonl(const History& history) {
  std::string text;
  for (const Op& op : history) text += dump_json(to_json(op)) + '\n';
  return text;
}

std::vector<OpAndPartner> pair_ops(const History& history) {
  std::vector<OpAndPartner> pairs;
  std::unordered_map<std::int64_t, std::size_t> open;  // positions by process
  for (const Op& op : history) {
    if (!pairs.empty() && op.index <= pairs.back().op.index)
      throw OpError(op, "must have a higher index than the op before it");
    pairs.push_back({op});
    if (op.process == nemesis_process) continue;
    const auto begun = open.find(op.process);
    if (op.type == OpType::invoke) {
      if (begun != open.end())
        throw OpError(op, "begins before the previous operation of its process has ended");
      open[op.process] = pairs.size() - 1;
    } else if (begun != open.end()) {
      auto& [invocation, completion] = pairs[begun->second];
      if (invocation.f != op.f)
        throw OpError(op, fmt::format("completes an operation that began as `{}`", invocation.f));
      completion = &op;
      pairs.back().partner = &invocation;
      open.erase(begun);
    } else if (op.type != OpType::info) {
      throw OpError(op, "completes an operation that never began");
    }
  }
  return pairs;
}

std::vector<Operation> completed_operations(const History& history) {
  std::vector<Operation> completed;
  for (const auto& [op, partner] : pair_ops(history))
    if (partner && op.type != OpType::invoke) completed.push_back({*partner, op});
  return completed;
}

History without_final_writes(History history) {
  std::erase_if(history, [](const Op& op) { return op.phase == Phase::write; });
  return history;
}

const Op* find_op(const History& history, std::int64_t index) {
  const auto op = std::ranges::lower_bound(history, index, {}, &Op::index);
  return op != history.end() && op->index == index ? &*op : nullptr;
}

std::string format_seconds(std::int64_t time_ns) {
  return fmt::format("{:.3f} s", static_cast<double>(time_ns) * 1e-9);
}

}  // namespace eddy
