#include "tests/eddy/cluster/module.hpp"

#include <dlfcn.h>

#include <fstream>
#include <map>
#include <memory>
#include <sstream>
#include <system_error>

#include "glomers/node.hpp"
#include "glomers/version.hpp"
#include "tests/eddy/cluster/os.hpp"

namespace eddy {
namespace {

std::string module_path(const std::string& bin) {
  std::error_code error;
  const fs::path real = fs::weakly_canonical(bin, error);  // `bin` may be a link
  return (error ? fs::absolute(bin) : real).string() + ".so";
}

const glomers::ProgramModule* exports_of(void* library) {
  return static_cast<const glomers::ProgramModule*>(dlsym(library, "glomers_module"));
}

/// Returns why this result of dlopen() cannot be used, or "" if it can.
std::string why_not_usable(void* library) {
  if (!library) return dlerror();
  const glomers::ProgramModule* const exports = exports_of(library);
  if (!exports) return "it is not a node's module, as glomers_node() (CMake) builds them";
  if (std::string_view(exports->build_id) == GLOMERS_BUILD_ID) return "";
  return fmt::format(
      "it was built against another version of the library. Rebuild both with the same one.\n"
      "  module: {}\n  eddy:   {}",
      exports->build_id, GLOMERS_BUILD_ID);
}

/// Loads a private copy of a module, with its own static variables. It needs a file with a new
/// name, because the dynamic linker never loads the same one twice.
std::shared_ptr<void> load_copy(const std::string& contents) {
  static std::uint64_t copies = 0;
  const TemporaryDirectory directory;
  const std::string file = directory.path() / fmt::format("module-{}.so", ++copies);
  std::ofstream(file, std::ios::binary) << contents;
  if (fs::file_size(file) != contents.size()) throw_errno("cannot write " + file);
  void* const library = dlopen(file.c_str(), RTLD_NOW | RTLD_LOCAL);
  if (library) return {library, dlclose};
  throw std::system_error(
      std::make_error_code(std::errc::not_supported),
      fmt::format("cannot load a copy of the module ({}; try another TMPDIR)", dlerror()));
}

/// Installs an application on a node, so that it shares no state with other nodes.
struct IsolatedInstall {
  const Module* original;
  Strings arguments;
  std::shared_ptr<void> copy = nullptr;  ///< of the module, if it has static variables
  glomers::Install install = nullptr;    ///< its code may be in `copy`, so it is destroyed first

  void operator()(glomers::Node& node) {
    install = nullptr;
    if (original->state.needs != ModuleState::Needs::nothing) copy = load_copy(original->contents);
    // Each node calls node_program() again, because `install` may capture state created there.
    const glomers::Program program = exports_of(copy ? copy.get() : original->library)->program();
    install = glomers::parse_arguments(program, arguments);
    install(node);
  }
};

}  // namespace

const Module* find_module(const std::string& bin) {
#ifdef EDDY_STATIC
  return nullptr;  // a statically linked program cannot load modules
#endif
  static std::map<std::string, Module> modules;
  if (modules.contains(bin)) return &modules.at(bin);
  const std::string path = module_path(bin);
  if (std::error_code error; !fs::exists(path, error)) return nullptr;
  Module found;
  std::ostringstream contents;
  contents << std::ifstream(path, std::ios::binary).rdbuf();
  found.contents = contents.str();
  found.state = analyze_module(found.contents);
  found.library = dlopen(path.c_str(), RTLD_NOW | RTLD_LOCAL);
  found.error = why_not_usable(found.library);
  if (found.error.empty()) found.program = exports_of(found.library)->program();
  return &modules.emplace(bin, std::move(found)).first->second;
}

glomers::Install load_application(const std::string& bin, const Strings& arguments) {
  const Module* const found = find_module(bin);
  if (!found)
    throw std::invalid_argument(
        bin + " has no module that this eddy can load: name a program with --bin");
  if (!found->program)
    throw std::invalid_argument(
        fmt::format("cannot simulate {}: {}", module_path(bin), found->error));
  const glomers::Install install =
      glomers::parse_arguments(exports_of(found->library)->program(), arguments);
  glomers::Node scratch({});
  install(scratch);  // throws if the program rejects the arguments
  return IsolatedInstall{found, arguments};
}

std::filesystem::path solutions_directory() {
  return executable_path().parent_path() / "solutions";
}

}  // namespace eddy
