// Tests what a Process does when a system call fails.

#include <fcntl.h>
#include <sys/resource.h>
#include <unistd.h>

#include <array>
#include <system_error>

#include "tests/eddy/process.hpp"
#include "tests/testing/catch.hpp"

using namespace eddy;

namespace {

const Process::Command cat = {"/bin/cat", {}, {}, "/", "/dev/null"};

/// Returns the lowest free descriptors, which the next process takes for its input pipe and for the
/// read end of its output pipe.
std::array<int, 3> next_descriptors() {
  std::array<int, 3> numbers{};
  for (int& number : numbers) number = open("/dev/null", O_RDONLY);
  for (const int number : numbers) close(number);
  return numbers;
}

}  // namespace

TEST_CASE("a process closes its first pipe if it cannot create the second") {
  const std::array<int, 3> before = next_descriptors();
  rlimit usual = {};
  getrlimit(RLIMIT_NOFILE, &usual);
  const rlimit one_pipe = {static_cast<rlim_t>(before[2]), usual.rlim_max};
  setrlimit(RLIMIT_NOFILE, &one_pipe);
  CHECK_THROWS_AS(Process(cat), std::system_error);
  setrlimit(RLIMIT_NOFILE, &usual);
  CHECK(next_descriptors() == before);
}

TEST_CASE("a process reports an error in reading its output") {
  const int output = next_descriptors()[2];
  Process process(cat);
  CHECK(process.transfer());  // having nothing to read is no error
  dup2(Descriptor(open("/dev/null", O_WRONLY)).get(), output);
  CHECK_THROWS_WITH(process.transfer(), ContainsSubstring("cannot read a node's output"));
}
