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

std::vector<Flag> concat(std::initializer_list<std::vector<Flag>> tables);

/// Handles the options that were `given` but have no effect in this test: throws
/// UsageError for eddy's own, and adds a remark for Maelstrom's, whose command lines
/// must keep working.
void check_ineffective_flags(TestOptions& options, const std::set<std::string>& given);

Json to_json(TestOptions options);

/// Returns the shell command that reproduces the test.
std::string command_line(const TestOptions& options);

/// Formats the options that differ from the defaults: " -w echo --seed 1 --rate 10".
std::string changed_options(TestOptions options, TestOptions defaults);

/// Formats the node's arguments: " -- --durable", or nothing.
std::string format_node_arguments(const Strings& arguments);

}  // namespace eddy
