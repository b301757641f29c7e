#include "tests/eddy/run/worker.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace eddy {

const Op& TrialContext::record(Op op) const {
  op.index = std::ssize(trial.history);
  op.time_ns = (loop.now() - trial.began).count();
  op.phase = trial.phase;
  return trial.history.emplace_back(std::move(op));
}

const Op& TrialContext::record_invocation(const Invocation& invocation, std::int64_t process,
                                          const NetworkPort& port) const {
  return record({.process = process,
                 .f = invocation.f,
                 .value = invocation.value,
                 .final = invocation.final,
                 .extra = invocation.extra,
                 .client = port.client(),
                 .node = port.node()});
}

const Op& TrialContext::record_completion(Op op, Completion completion,
                                          const NetworkPort& port) const {
  op.type = completion.type;
  op.value = std::move(completion.value);
  op.error = std::move(completion.error);
  if (op.error == net_timeout && !port.uncorrelated_reply().empty())
    op.error = {op.error, port.uncorrelated_reply()};
  if (!completion.extra.is_null()) op.extra = std::move(completion.extra);
  return record(std::move(op));
}

void TrialContext::run_for(Time duration) const {
  loop.after(duration, [this] { loop.stop(); });
  loop.run();
}

void TrialContext::record_fault(const std::string& f, const Json& value) const {
  record({.type = OpType::info, .process = nemesis_process, .f = f, .value = value});
}

std::unique_ptr<NetworkPort> TrialContext::connect(std::int64_t number, const std::string& node,
                                                   Time reply_timeout) const {
  // A node that gets a forwarded request twice legitimately replies twice.
  auto* const stray = test.options.has_fault(FaultKind::duplicate) ? nullptr : &stray_reply;
  const std::string client = fmt::format("c{}", number);
  return std::make_unique<NetworkPort>(loop, network, client, node, reply_timeout, stray);
}

Worker::Worker(const TrialContext& context, int number, std::string node)
    : context_(context), process_(number), node_(std::move(node)) {
  open_client();
}

void Worker::open_client() {
  const int setup_clients =
      process_ < context_.test.worker_count ? 0 : context_.test.options.node_count;
  port_ = context_.connect(1 + process_ + setup_clients, node_, context_.workload.reply_timeout);
  client_ = context_.workload.client;
  needs_client_ = false;
}

void Worker::fail_over() {
  const Strings& nodes = context_.cluster.ids();
  auto position = static_cast<std::size_t>(std::ranges::find(nodes, node_) - nodes.begin());
  while (context_.cluster.is_crash_stopped(node_)) node_ = nodes[++position % nodes.size()];
  if (needs_client_) return;  // it already has a new process number
  needs_client_ = true;
  process_ += context_.test.worker_count;
  // The client stays in the network, as a survivor may still reply to a forwarded request.
  old_ports_.push_back(std::move(port_));
}

void Worker::perform(const Invocation& invocation, std::function<void()> done) {
  if (context_.cluster.is_crash_stopped(node_)) fail_over();
  // As in Jepsen, a client whose operation timed out stays until its worker begins the next one.
  if (needs_client_) open_client();
  invocation_ = context_.record_invocation(invocation, process_, *port_);
  context_.workload.observe(*invocation_);
  client_(invocation, *port_, [this, done = std::move(done)](Completion completion) {
    // Defer this, because complete() may destroy the client that is calling.
    context_.loop.after(Time(0), [this, done, ended = std::move(completion)]() mutable {
      complete(std::move(ended));
      done();
    });
  });
}

void Worker::complete(Completion completion) {
  const Op& op = context_.record_completion(*std::exchange(invocation_, std::nullopt),
                                            std::move(completion), *port_);
  context_.workload.observe(op);
  if (op.type == OpType::info) {
    process_ += context_.test.worker_count;
    needs_client_ = !context_.workload.reusable_clients;
  }
}

}  // namespace eddy
