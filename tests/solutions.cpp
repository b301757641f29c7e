#include "tests/solutions.hpp"

#include <stdexcept>

#include "broadcast/broadcast.hpp"
#include "g_counter/g_counter.hpp"
#include "kafka_log/kafka_log.hpp"
#include "txn_rw_register/txn_rw_register.hpp"
#include "unique_ids/unique_ids.hpp"

namespace glomers {
namespace {

template <class Application, class... Options>
Install install(Options... options) {
  return [=](Node& node) { node.keep(std::make_shared<Application>(node, options...)); };
}

}  // namespace

Install solution(const std::string& challenge, const std::vector<std::string>& arguments) {
  std::string command = challenge;
  for (const std::string& argument : arguments) command += ' ' + argument;
  const Time budget = Broadcast::default_latency_budget;

  if (command == "unique_ids") return install<UniqueIds>();
  if (command == "broadcast") return install<Broadcast>(false, budget);
  if (command == "broadcast --durable") return install<Broadcast>(true, budget);
  for (const int budget_ms : {100, 400, 1800})
    if (command == "broadcast --within-ms " + std::to_string(budget_ms))
      return install<Broadcast>(false, from_ms(budget_ms));
  if (command == "g_counter") return install<GCounter>();
  if (command == "kafka_log") return install<KafkaLog>(SharedLog::Options().linger);
  if (command == "txn_rw_register") return install<Transactions>(false);
  if (command == "txn_rw_register --durable") return install<Transactions>(true);
  throw std::invalid_argument("tests/solutions.cpp does not list '" + command + "'");
}

}  // namespace glomers
