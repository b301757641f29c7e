#include "tests/eddy/workloads/workload.hpp"

#include "tests/eddy/workloads/broadcast.hpp"
#include "tests/eddy/workloads/g_counter.hpp"
#include "tests/eddy/workloads/kafka.hpp"
#include "tests/eddy/workloads/txn.hpp"
#include "tests/eddy/workloads/unique_ids.hpp"

namespace eddy {

/// Challenge 1: a node returns what it is sent. The other workloads have their own files.
class Echo : public Workload {
 public:
  using Workload::Workload;

  Op next(const Client&, Random& random) override {
    return {"echo", text("Please echo ", random.below(128))};
  }

  void perform(Client& client) override {
    client.ask({{{"type", "echo"}, {"echo", client.op().argument}}, "echo"});
  }

  void check(const History& history, Verdict& verdict) const override {
    for (const Op& op : history) {
      if (op.outcome == Outcome::fail)
        verdict.add_error("refused", op.name() + " was refused with " + op.error(), {&op});
      if (op.ok() && op.result != op.argument)
        verdict.add_error("wrong-echo",
                          text(op.name(), " sent ", op.argument, ", but got ", op.result), {&op});
    }
  }
};

std::unique_ptr<Workload> make_workload(const Options& options) {
  if (options.workload == "echo") return std::make_unique<Echo>(options);
  if (options.workload == "unique-ids") return std::make_unique<UniqueIds>(options);
  if (options.workload == "broadcast") return std::make_unique<Broadcast>(options);
  if (options.workload == "g-counter") return std::make_unique<GCounter>(options);
  if (options.workload == "kafka") return std::make_unique<Kafka>(options);
  return std::make_unique<Transactions>(options);
}

std::string solution_of(const std::string& workload) {
  const std::string name = workload == "kafka" ? "kafka_log" : join(split(workload, "-"), "_");
  return name + '/' + name;
}

}  // namespace eddy
