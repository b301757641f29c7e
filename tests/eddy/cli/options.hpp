#pragma once

#include <set>
#include <string>
#include <vector>

#include "tests/eddy/cli/flags.hpp"
#include "tests/eddy/run/options.hpp"

// Converts between command lines and TestOptions.

namespace eddy {

/// Returns the flags that set the fields of `test`.
std::vector<Flag> test_flags(TestOptions& test);

/// Returns only the named flags.
std::vector<Flag> test_flags(TestOptions& test, const Strings& names);

/// Resolves and validates the options. One that was `given` but has no effect is a UsageError if it
/// is eddy's own, and gets a note if it is Maelstrom's, whose command lines must keep working.
Test finish_options(TestOptions& options, const std::set<std::string>& given);

Json to_json(Test test);

/// Returns the shell command that reproduces the test. It has the options that differ from the
/// command's `defaults`, then the command's own (`more`), and then the node's arguments.
std::string command_line(TestOptions options, const std::string& command = "test",
                         TestOptions defaults = {}, const std::string& more = "");

}  // namespace eddy
