// Systems without virtual time for processes.

#include "tests/eddy/cluster/traced/traced_loop.hpp"

namespace eddy {

std::unique_ptr<TracedLoop> make_traced_loop(std::uint64_t, Latency, bool) {
  throw std::logic_error(why_not_traced(""));
}

std::string why_not_traced(const std::string&) {
  return "tracing needs Linux on x86-64 or 64-bit ARM: use a virtual machine or a container";
}

std::string why_not_repeatable() {
  return "";
}

}  // namespace eddy
