#include "tests/eddy/workloads/workload.hpp"

#include "tests/eddy/workloads/broadcast.hpp"
#include "tests/eddy/workloads/echo.hpp"
#include "tests/eddy/workloads/g_counter.hpp"
#include "tests/eddy/workloads/kafka.hpp"
#include "tests/eddy/workloads/txn.hpp"
#include "tests/eddy/workloads/unique_ids.hpp"

namespace eddy {
namespace {

template <class Derived>
std::unique_ptr<Workload> make(const Options& options) {
  return std::make_unique<Derived>(options);
}

struct Challenge {
  std::string_view workload;
  const char* solution;
  std::unique_ptr<Workload> (*make)(const Options&);
};

constexpr Challenge challenges[] = {{"echo", "echo", make<Echo>},
                                    {"unique-ids", "unique_ids", make<UniqueIds>},
                                    {"broadcast", "broadcast", make<Broadcast>},
                                    {"g-counter", "g_counter", make<GCounter>},
                                    {"kafka", "kafka_log", make<Kafka>},
                                    {"txn-rw-register", "txn_rw_register", make<Transactions>}};

const Challenge& challenge_of(const std::string& workload) {
  for (const Challenge& challenge : challenges)
    if (challenge.workload == workload) return challenge;
  throw UsageError(text("there is no workload '", workload, "'"));
}

}  // namespace

std::unique_ptr<Workload> make_workload(const Options& options) {
  return challenge_of(options.workload).make(options);
}

std::string solution_of(const std::string& workload) {
  const char* const name = challenge_of(workload).solution;
  return text(name, '/', name);
}

}  // namespace eddy
