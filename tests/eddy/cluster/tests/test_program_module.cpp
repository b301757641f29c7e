#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "tests/catch.hpp"
#include "tests/eddy/check/text.hpp"
#include "tests/eddy/cluster/in_process_host.hpp"
#include "tests/eddy/cluster/module.hpp"

// CMake defines EDDY_BROKEN_NODE as the path of a program, which has its module beside it.

namespace eddy {
namespace {

namespace fs = std::filesystem;
using glomers::Json;

/// A directory that is removed after the test.
struct ModuleDirectory {
  ModuleDirectory() { fs::create_directories(path); }
  ~ModuleDirectory() { fs::remove_all(path); }
  // The directory for temporary files has another canonical path on macOS.
  fs::path path =
      fs::canonical(fs::temp_directory_path()) / ("program-module-" + std::to_string(getpid()));
};

std::string loading_error(const std::string& bin) {
  try {
    load_application(bin, {});
    return "";
  } catch (const std::invalid_argument& error) {
    CHECK((!find_module(bin) || !find_module(bin)->program));
    return error.what();
  }
}

/// Makes a program, and copies the module to the place where eddy looks for it.
std::string with_module(const fs::path& bin, const fs::path& module) {
  fs::copy_file(module, bin.string() + ".so");
  std::ofstream(bin) << "#!/bin/sh\n";
  return bin;
}

TEST_CASE("a node can be loaded from its module") {
  VirtualLoop loop;
  std::vector<Json> sent;
  InProcessHost host(loop, glomers::Random(1), load_application(EDDY_BROKEN_NODE, {}), "n0", {},
                     [&](const Message& message) { sent.push_back(message.body); });
  host.start();
  host.deliver(
      {"c0", "n0", {{"type", "init"}, {"msg_id", 1}, {"node_id", "n0"}, {"node_ids", {"n0"}}}});
  host.deliver({"c1", "n0", {{"type", "echo"}, {"msg_id", 2}, {"echo", 5}}});
  REQUIRE(sent.size() == 2);
  CHECK(sent[0]["type"] == "init_ok");
  CHECK(sent[1]["echo"] == 5);
}

TEST_CASE("arguments that the program does not accept are refused") {
  CHECK_THROWS_AS(load_application(EDDY_BROKEN_NODE, {"--no-such", "1"}), std::invalid_argument);
}

TEST_CASE("a program without a module cannot be loaded") {
  const ModuleDirectory directory;
  std::ofstream(directory.path / "node.py") << "#!/usr/bin/env python3\n";
  const std::string text = loading_error(directory.path / "node.py");
  CHECK(contains(text, "node.py has no module that this eddy can load"));
  CHECK_FALSE(find_module(directory.path / "node.py"));
}

TEST_CASE("a node's module that was built with other headers is refused") {
  const ModuleDirectory directory;
  const std::string text = loading_error(with_module(directory.path / "old", EDDY_OTHER_HEADERS));
  CHECK(contains(text, "built against another version of the library"));
  CHECK(contains(text, "module: glomers "));
  CHECK(contains(text, "(headers 0000"));
  CHECK(contains(text, "eddy:   glomers "));
}

TEST_CASE("other files are refused as modules") {
  const ModuleDirectory directory;
  const std::string other = with_module(directory.path / "other", EDDY_NO_PROGRAM);
  CHECK(contains(loading_error(other), "it is not a node's module"));
  std::ofstream(directory.path / "text") << "no object";
  const std::string program = with_module(directory.path / "program", directory.path / "text");
  CHECK(contains(loading_error(program), "cannot simulate " + program + ".so: "));
}

TEST_CASE("nodes do not share what their program's install function captures") {
  const glomers::Install install = load_application(EDDY_BROKEN_NODE, {});
  for (int start = 0; start < 2; ++start) {
    glomers::Node node({});
    CHECK_NOTHROW(install(node));
  }
}

}  // namespace
}  // namespace eddy
