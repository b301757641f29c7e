// Looks up a workload by its name.

#include "tests/eddy/workloads/workload.hpp"

#include "tests/eddy/workloads/broadcast.hpp"
#include "tests/eddy/workloads/echo.hpp"
#include "tests/eddy/workloads/g_counter.hpp"
#include "tests/eddy/workloads/kafka.hpp"
#include "tests/eddy/workloads/txn.hpp"
#include "tests/eddy/workloads/unique_ids.hpp"

namespace eddy {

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
