#pragma once

// Collects the part of a run that explains a finding.
//
// Most bugs have nothing to do with the network, and eddy cannot know why a node sent a message, so
// it never guesses a cause. Instead it follows the finding's value or key through the messages, and
// reports what it sees. It blames the network or a service only for what eddy did to those
// messages.

#include "tests/eddy/trace.hpp"

namespace eddy {

struct Evidence {
  std::string summary;  ///< one sentence with the finding's problem and the main observations
  Strings details;      ///< the finding's own details, followed by further observations
  Trace trace;          ///< at most 25 lines
};

Evidence evidence_for(const Finding& finding, const Run& run);

}  // namespace eddy
