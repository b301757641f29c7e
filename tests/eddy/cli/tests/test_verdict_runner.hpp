#pragma once

#include "tests/catch.hpp"
#include "tests/eddy/cli/tests/test_command_line_runner.hpp"

namespace eddy {

inline const std::string simulate_seed_1 = "test --simulate --seed 1 ";
inline const std::string lockstep_seed_1 = "test --lockstep --seed 1 ";
inline const std::string fuzz_seed_1 = "fuzz --jobs 1 --seed 1 ";

inline std::string bin(const std::string& program) {
  return " --bin testdata/verdicts/" + program + ' ';
}

class VerdictRunner : public CommandLine {
 public:
  /// Runs eddy, and checks its exit status.
  void expect(int status, const std::string& arguments) {
    const int actual = run(arguments);
    INFO(arguments << '\n' << output());
    CHECK(actual == status);
  }

  /// Checks that the first line with this label contains the text.
  void expect_line(const std::string& label, const std::string& text) const {
    INFO(output());
    const Strings lines = split(output(), '\n');
    const auto has_label = [&](const std::string& line) { return line.starts_with(label + "  "); };
    const auto line = std::ranges::find_if(lines, has_label);
    CAPTURE(label, text);
    CHECK((line != lines.end() && contains(*line, text)));
  }

  void expect_output(const std::string& text) const {
    INFO(text << " is not in:\n" << output());
    CHECK(contains(output(), text));
  }
};

}  // namespace eddy
