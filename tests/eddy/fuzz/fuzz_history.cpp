// Reads a history as `eddy check` does, from JSON or from Maelstrom's EDN. It is refused, or can be
// written and read again.

#include <cstdint>

#include "glomers/ensure.hpp"
#include "tests/eddy/check/history.hpp"

using namespace eddy;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string text(data, data + size);
  std::string written;
  try {
    written = to_jsonl(read_history(is_edn_history(text) ? edn_to_jsonl(text) : text));
  } catch (const HistoryError&) {  // as it should be
    return 0;
  }
  glomers::ensure(to_jsonl(read_history(written)) == written, "a history stays the same", written);
  return 0;
}
