#pragma once

#include <string>
#include <vector>

#include "tests/eddy/run/options.hpp"

// Converts between command lines and TestOptions.

namespace CLI {
class App;  // its header takes long to compile
}

namespace eddy {

/// Adds the options that set the fields of `test`: all of them, or `only` those with these names.
void add_test_options(CLI::App& app, TestOptions& test, const Strings& only = {});

/// Adds the option --nemesis.
void add_faults(CLI::App& app, FaultKinds& faults, const FaultKinds& allowed,
                const std::string& help);

/// Sets the fields that these words of a command line name. Throws UsageError.
void parse_test_options(const Strings& words, TestOptions& test);

/// If the user gave the option although it has no effect, adds the note "NAME does nothing WHEN".
void note_unless(bool has_effect, const CLI::App& app, const std::string& name,
                 const std::string& when, TestOptions& test);

/// Resolves and validates the options that `app` has parsed, and notes those without an effect.
/// Without a consistency model, the test gets its workload's default.
Test finish_options(const CLI::App& app, TestOptions& options);

/// Returns the words for the options that differ from the `defaults`.
Strings changed_options(TestOptions options, TestOptions defaults = {});

Json to_json(Test test);

/// Returns the shell command that reproduces the test. It has the options that differ from the
/// command's `defaults`, then the command's own (`more`), and then the node's arguments.
std::string command_line(TestOptions options, const std::string& command = "test",
                         TestOptions defaults = {}, const std::string& more = "");

}  // namespace eddy
