#include "tests/test_cluster.hpp"

#include <stdexcept>

#include "tests/eddy/cluster/services.hpp"
#include "tests/linked_host.hpp"

namespace glomers {
namespace {

constexpr const char* client_id = "c1";

std::vector<std::string> node_ids(std::size_t count) {
  std::vector<std::string> ids;
  for (std::size_t i = 0; i < count; ++i) ids.push_back("n" + std::to_string(i));
  return ids;
}

}  // namespace

TestCluster::TestCluster(std::size_t node_count, const Install& install, std::uint64_t seed)
    : random_(seed),
      network_(loop_, random_.split(),
               {.latency = {1ms}, .delivery = eddy::Network::Delivery::ideal}),
      cluster_(loop_, network_, node_ids(node_count),
               [&](const std::string& id, eddy::NodeHost::OnMessage on_message) {
                 return std::make_unique<eddy::LinkedHost>(
                     eddy::SteppedHost::Options{loop_, random_.split(), id, on_message}, install);
               }) {
  eddy::add_services(network_, random_.split());
  network_.add(client_id, eddy::Network::Role::client, [this](const auto& m) { receive(m); });
  cluster_.start([this] { loop_.stop(); });
  loop_.run();
}

std::int64_t TestCluster::ask(const std::string& node, Json body) {
  body["msg_id"] = ++last_ask_;
  network_.send({client_id, node, std::move(body)});
  run_for(Time(0));
  return last_ask_;
}

void TestCluster::receive(const Message& reply) {
  Json body = reply.body;
  const auto id = body.at("in_reply_to").get<std::int64_t>();
  body.erase("in_reply_to");
  replies_[id] = std::move(body);
  if (id == awaited_) loop_.stop();
}

Json TestCluster::reply_to(std::int64_t id) const {
  const auto it = replies_.find(id);
  return it == replies_.end() ? Json() : it->second;
}

Json TestCluster::request(const std::string& node, Json body) {
  const std::int64_t id = ask(node, std::move(body));
  awaited_ = id;
  if (!replies_.contains(id)) run_for(5s);
  awaited_ = 0;
  return reply_to(id);
}

/// The last nanosecond lets everything happen that is due at the end of the span.
void TestCluster::run_for(Time span) {
  const eddy::TimerId end = loop_.after(span + 1ns, [this] { loop_.stop(); });
  loop_.run();
  loop_.cancel(end);
}

void TestCluster::set_links(eddy::Latency latency, double fault_probability) {
  network_.set_latency(latency);
  network_.faults().loss = network_.faults().duplicate = fault_probability;
}

void TestCluster::cut(const std::string& a, const std::string& b) {
  cut_one_way(a, b);
  cut_one_way(b, a);
}

void TestCluster::cut_one_way(const std::string& src, const std::string& dest) {
  for (const std::string& end : {src, dest})
    if (!network_.has_endpoint(end)) throw std::invalid_argument("cut: there is no '" + end + "'");
  network_.faults().cut.emplace(src, dest);
}

void TestCluster::restart(const std::string& id) {
  cluster_.kill(id);
  cluster_.restart(id);
  run_for(Time(0));
}

void TestCluster::restart_all() {
  for (const std::string& id : ids()) restart(id);
}

}  // namespace glomers
