// Systems without virtual time for processes.

#include <stdexcept>

#include "tests/eddy/traced/traced_loop.hpp"

namespace eddy {

class Tracer {};

TracedLoop::TracedLoop(std::uint64_t, Latency, bool) {
  throw std::logic_error(why_not_traced(""));
}
TracedLoop::~TracedLoop() = default;
Time TracedLoop::now() const {
  return Time(0);
}
void TracedLoop::turn() {}
std::unique_ptr<NodeHost> TracedLoop::make_host(std::vector<std::string>, const std::string&,
                                                const NodeLog::Options&, NodeHost::OnMessage) {
  return nullptr;
}

std::string why_not_traced(const std::string&) {
#ifdef __linux__
  return "virtual time for processes needs an x86-64 or 64-bit ARM processor; leave out --simulate";
#else
  return "virtual time for processes needs Linux; use a virtual machine or a container with it, "
         "or leave out --simulate";
#endif
}

std::string why_not_repeatable() {
  return "";
}

}  // namespace eddy
