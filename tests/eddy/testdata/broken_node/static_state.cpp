// A broadcast node that never talks to another node, and keeps its values in static variables of
// every kind. It passes a test only if the simulator lets nodes share them.

#include <set>
#include <vector>

#include "glomers/node.hpp"

using namespace glomers;

static std::set<int> at_file_scope;
inline std::set<int> inline_variable;
static std::vector<std::set<int>> on_the_heap(1);  // the variable itself never changes

static std::set<int>& function_local() {
  static std::set<int> values;
  return values;
}

static void install(Node& node, const Json&) {
  const std::vector sets = {&at_file_scope, &inline_variable, &on_the_heap[0], &function_local()};
  node.on("topology", [&node](const Message& request) {
    node.reply(request, {{"type", "topology_ok"}});
  });
  node.on("broadcast", [&node, sets](const Message& request) {
    for (std::set<int>* values : sets) values->insert(request.body.at("message").get<int>());
    node.reply(request, {{"type", "broadcast_ok"}});
  });
  node.on("read", [&node, sets](const Message& request) {
    std::set<int> all;
    for (const std::set<int>* values : sets) all.insert(values->begin(), values->end());
    node.reply(request, {{"type", "read_ok"}, {"messages", all}});
  });
}

Program glomers::node_program() {
  return {"static_state", "Keeps its values in static variables.", install};
}
