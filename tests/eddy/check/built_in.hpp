#pragma once

#include "tests/eddy/check/checker.hpp"

// The checkers of the built-in workloads. Use them through find_checker(), which lists them.

namespace eddy {

Checker echo_checker();
Checker unique_ids_checker();
Checker broadcast_checker();
Checker g_set_checker();
Checker g_counter_checker();
Checker pn_counter_checker();
Checker kafka_checker();
Checker lin_kv_checker();
Checker rw_register_checker();
Checker list_append_checker();

}  // namespace eddy
