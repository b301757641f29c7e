#include "tests/eddy/cluster/module.hpp"

#include <cxxabi.h>
#include <dlfcn.h>
#include <fmt/format.h>

#include <cstdlib>
#include <cstring>
#include <fstream>
#include <map>
#include <memory>
#include <set>
#include <sstream>
#include <stdexcept>

#include "glomers/version.hpp"
#include "tests/eddy/cluster/os.hpp"

namespace eddy {
namespace {

namespace fs = std::filesystem;

struct ModuleSymbol {
  enum class Kind { other, imported, library, variable, exported_variable, thread_local_variable };

  std::string name;
  Kind kind = Kind::other;
};

// The readers use offsets from the format specifications, because no system has headers for both
// formats. They throw std::out_of_range if the file is truncated.

template <class T>
T field_at(std::string_view file, std::uint64_t offset) {
  T value;
  if (file.substr(offset).size() < sizeof value) throw std::out_of_range("end of the module");
  std::memcpy(&value, file.data() + offset, sizeof value);
  return value;
}

std::string string_at(std::string_view file, std::uint64_t offset) {
  const std::string_view rest = file.substr(offset);
  return std::string(rest.substr(0, rest.find('\0')));
}

std::vector<ModuleSymbol> elf_symbols(std::string_view file) {
  using enum ModuleSymbol::Kind;
  constexpr unsigned sht_symtab = 2, sht_dynamic = 6, sht_dynsym = 11, dt_needed = 1;
  constexpr unsigned shf_write = 1, shf_tls = 0x400;
  constexpr unsigned stt_object = 1, stb_local = 0, symbol_size = 24;
  struct Section {
    std::uint32_t name, type;
    std::uint64_t flags, address, offset, size;
    std::uint32_t link, info;
    std::uint64_t alignment, entry_size;
  };
  std::vector<Section> sections(field_at<std::uint16_t>(file, 60));
  for (std::size_t i = 0; i < sections.size(); ++i)
    sections[i] = field_at<Section>(file, field_at<std::uint64_t>(file, 40) + i * sizeof(Section));
  const std::uint64_t section_names = sections.at(field_at<std::uint16_t>(file, 62)).offset;

  std::vector<ModuleSymbol> symbols;
  for (const Section& table : sections) {
    for (auto at = table.offset; table.type == sht_dynamic && at < table.offset + table.size;
         at += 16)
      if (field_at<std::uint64_t>(file, at) == dt_needed)
        symbols.push_back({string_at(file, sections.at(table.link).offset +
                                               field_at<std::uint64_t>(file, at + 8)),
                           library});
    if (table.type != sht_symtab && table.type != sht_dynsym) continue;
    for (auto at = table.offset; at < table.offset + table.size; at += symbol_size) {
      const unsigned info = field_at<std::uint8_t>(file, at + 4);
      const std::size_t index = field_at<std::uint16_t>(file, at + 6);
      const Section section = index < sections.size() ? sections[index] : Section();
      ModuleSymbol& symbol = symbols.emplace_back();
      symbol.name =
          string_at(file, sections.at(table.link).offset + field_at<std::uint32_t>(file, at));
      if (index == 0)
        symbol.kind = imported;
      else if ((section.flags & shf_tls) != 0)
        symbol.kind = thread_local_variable;
      else if ((info & 0xf) == stt_object && (section.flags & shf_write) != 0 &&
               !string_at(file, section_names + section.name).starts_with(".data.rel.ro"))
        symbol.kind = info >> 4 == stb_local ? variable : exported_variable;
    }
  }
  for (const Section& section : sections)  // even a stripped module has sections
    if ((section.flags & shf_tls) != 0) symbols.push_back({"thread_local", thread_local_variable});
  return symbols;
}

std::vector<ModuleSymbol> mach_o_symbols(std::string_view file) {
  using enum ModuleSymbol::Kind;
  constexpr unsigned lc_symtab = 2, lc_segment_64 = 0x19;
  constexpr unsigned n_stab = 0xe0, n_pext = 0x10, n_ext = 1;
  std::vector<ModuleSymbol::Kind> sections = {imported};  // the kind of the symbols in each
  std::uint64_t table = 0;
  std::uint64_t command = 32;
  for (auto left = field_at<std::uint32_t>(file, 16); left > 0; --left) {
    const auto type = field_at<std::uint32_t>(file, command);
    if (type == lc_symtab) table = command;
    for (std::uint64_t i = 0;
         type == lc_segment_64 && i < field_at<std::uint32_t>(file, command + 64); ++i) {
      const std::string name = string_at(file, command + 72 + 80 * i).substr(0, 16);
      const bool is_writable = string_at(file, command + 8) == "__DATA" && name != "__const";
      sections.push_back(name == "__thread_vars" ? thread_local_variable
                         : is_writable           ? variable
                                                 : other);
    }
    command += field_at<std::uint32_t>(file, command + 4);
  }

  std::vector<ModuleSymbol> symbols;
  for (std::uint64_t i = 0; table > 0 && i < field_at<std::uint32_t>(file, table + 12); ++i) {
    const std::uint64_t at = field_at<std::uint32_t>(file, table + 8) + 16 * i;
    const unsigned type = field_at<std::uint8_t>(file, at + 4);
    if ((type & n_stab) != 0) continue;
    ModuleSymbol& symbol = symbols.emplace_back();
    symbol.name = string_at(file, std::uint64_t{field_at<std::uint32_t>(file, table + 16)} +
                                      field_at<std::uint32_t>(file, at));
    if (symbol.name.starts_with('_')) symbol.name.erase(0, 1);
    symbol.kind = sections.at(field_at<std::uint8_t>(file, at + 5));
    if (symbol.kind == variable && (type & (n_pext | n_ext)) == n_ext)
      symbol.kind = exported_variable;
  }
  return symbols;
}

/// Returns no symbols if the file is damaged or has another format.
std::vector<ModuleSymbol> module_symbols(std::string_view file) {
  try {
    if (file.starts_with("\177ELF\2\1")) return elf_symbols(file);
    if (file.starts_with("\xcf\xfa\xed\xfe")) return mach_o_symbols(file);
  } catch (const std::out_of_range&) {
  }
  return {};
}

/// Whether the variable belongs to the compiler, the linker or a sanitizer, or may be shared.
bool is_harmless_variable(const std::string& name) {
  static const Strings prefixes = {"__", ".", "DW.ref.", "completed.", "_DYNAMIC",
                                   "_GLOBAL_OFFSET_TABLE_", "_dyld_private",
                                   // std::__ioinit, type information and virtual tables
                                   "_ZStL8__ioinit", "_ZTI", "_ZTV"};
  const auto is_prefix = [&](const std::string& prefix) { return name.starts_with(prefix); };
  return contains(name, "shared_by_nodes") || std::ranges::any_of(prefixes, is_prefix);
}

/// Whether the shared library is part of the C or C++ runtime, or of a sanitizer.
bool is_runtime_library(const std::string& file) {
  static const Strings names = {"libc",      "libm",      "libdl",     "librt",   "libpthread",
                                "libgcc_s",  "libatomic", "libstdc++", "libc++",  "libc++abi",
                                "libunwind", "libasan",   "libubsan",  "libtsan", "libclang_rt"};
  return file.starts_with("ld-") || contains(names, file.substr(0, file.find('.')));
}

/// Whether the function uses process-wide state: a random generator, the environment, threads or
/// files.
bool uses_process_state(const std::string& name) {
  static const Strings functions = {"rand",    "random",   "drand48",  "lrand48", "mrand48",
                                    "setenv",  "putenv",   "getpid",   "fork",    "pthread_create",
                                    "open",    "open64",   "__open_2", "openat",  "openat64",
                                    "creat",   "creat64",  "fopen",    "fopen64", "mkdir",
                                    "mkstemp", "shm_open", "dlopen"};
  constexpr const char* parts_of_names[] = {"basic_filebuf",  "basic_fstream", "basic_ifstream",
                                            "basic_ofstream", "filesystem",    "_M_start_thread"};
  return contains(functions, name) || std::ranges::any_of(parts_of_names, [&](const char* part) {
           return contains(name, part);
         });
}

std::string demangled(const std::string& name) {
  if (!name.starts_with("_Z")) return name;
  const std::unique_ptr<char, void (*)(void*)> text(
      abi::__cxa_demangle(name.c_str(), nullptr, nullptr, nullptr), std::free);
  return text ? text.get() : name;
}

std::string module_of(const std::string& bin) {
  std::error_code error;
  const fs::path real = fs::weakly_canonical(bin, error);  // `bin` may be a link
  return (error ? fs::absolute(bin) : real).string() + ".so";
}

#ifdef EDDY_STATIC
constexpr bool loads_modules = false;
#else
constexpr bool loads_modules = true;
#endif

/// Loads the module, and never unloads it.
const glomers::ProgramModule& load(const std::string& bin) {
  const std::string file = module_of(bin);
  const auto error = [&](const std::string& why) {
    return std::invalid_argument(fmt::format("cannot simulate {}: {}", file, why));
  };
  if (!fs::exists(file))
    throw std::invalid_argument(fmt::format(
        "{} was not built with glomers_node() (CMake): there is no {} beside it", bin, file));
  if (!loads_modules)
    throw error("this eddy is a single file that cannot load modules. Build eddy from source");
  void* const library = dlopen(file.c_str(), RTLD_NOW | RTLD_LOCAL);
  if (!library) throw error(dlerror());
  const auto* module = static_cast<const glomers::ProgramModule*>(dlsym(library, "glomers_module"));
  if (!module) throw error("it is not a node's module, as glomers_node() (CMake) builds them");
  if (std::strcmp(module->build_id, GLOMERS_BUILD_ID) != 0)
    throw error(fmt::format(
        "it was built against another version of the library. Rebuild both with the same one.\n"
        "  module: {}\n  eddy:   {}",
        module->build_id, GLOMERS_BUILD_ID));
  return *module;
}

/// A private copy of a module, with its own static variables.
class ModuleCopy {
 public:
  /// load() must have accepted the module.
  ModuleCopy(const std::string& module, const Strings& arguments)
      : library_(open_copy(module), dlclose) {
    const auto* const exported =
        static_cast<const glomers::ProgramModule*>(dlsym(library_.get(), "glomers_module"));
    install_ = glomers::parse_arguments(exported->program(), arguments);
  }

  void install(glomers::Node& node) const { install_(node); }

 private:
  /// Writes a new file with a new name, because the dynamic linker never loads the same one twice.
  static void* open_copy(const std::string& module) {
    static std::uint64_t copies = 0;
    std::string file = fs::temp_directory_path() / fmt::format("eddy-module-{}-XXXXXX", ++copies);
    const int fd = mkstemp(file.data());
    const bool is_written =
        fd >= 0 && write(fd, module.data(), module.size()) == std::ssize(module);
    void* const library = is_written ? dlopen(file.c_str(), RTLD_NOW | RTLD_LOCAL) : nullptr;
    if (fd >= 0) {
      unlink(file.c_str());
      close(fd);
    }
    if (library) return library;
    throw std::runtime_error(
        fmt::format("its module has static variables, so each node needs a copy of it, but {} "
                    "cannot be {}. Set TMPDIR to another directory",
                    file, is_written ? std::string("loaded: ") + dlerror() : "written"));
  }

  std::unique_ptr<void, int (*)(void*)> library_;
  glomers::Install install_;  ///< its code is in the library, so it is destroyed first
};

std::string module_contents(const std::string& bin) {
  std::ostringstream contents;
  contents << std::ifstream(module_of(bin), std::ios::binary).rdbuf();
  return contents.str();
}

}  // namespace

ModuleState module_state(std::string_view file) {
  using enum ModuleSymbol::Kind;
  using Needs = ModuleState::Needs;
  ModuleState state;
  bool has_local_symbols = false;
  for (const auto& [name, kind] : module_symbols(file)) {
    if (contains(name, "glomers_local_symbol")) has_local_symbols = true;  // see glomers/main.cpp
    if (kind == imported && uses_process_state(name))
      return {Needs::own_process, fmt::format("uses `{}`", demangled(name))};
    if (kind == library && is_runtime_library(name)) continue;
    if (kind == library) return {Needs::own_process, fmt::format("links the library `{}`", name)};
    if (kind == other || kind == imported || is_harmless_variable(name) || name.empty()) continue;
    if (kind == thread_local_variable) return {Needs::own_process, "has thread_local variables"};
    // The dynamic linker may merge exported variables of two copies.
    if (kind == exported_variable)
      return {Needs::own_process, fmt::format("exports the variable `{}`", demangled(name))};
    state = {Needs::own_copy, fmt::format("has the static variable `{}`", demangled(name))};
  }
  return has_local_symbols ? state : ModuleState{Needs::own_copy, "has no symbol table"};
}

// These results are cached, because every seed of a sweep requests them.

bool has_module(const std::string& bin) {
  static std::set<std::string> found;
  if (loads_modules && !found.contains(bin) && fs::exists(module_of(bin))) found.insert(bin);
  return found.contains(bin);
}

const ModuleState& cached_module_state(const std::string& bin) {
  static std::map<std::string, ModuleState> states;
  const auto known = states.find(bin);
  return known != states.end() ? known->second : states[bin] = module_state(module_contents(bin));
}

const glomers::Program& load_program(const std::string& bin) {
  static std::map<std::string, glomers::Program> loaded;
  const auto known = loaded.find(bin);
  return known != loaded.end() ? known->second
                               : loaded.emplace(bin, load(bin).program()).first->second;
}

const glomers::Install& load_application(const std::string& bin, const Strings& arguments) {
  static std::map<std::pair<std::string, Strings>, glomers::Install> loaded;
  const auto key = std::pair(bin, arguments);
  if (const auto known = loaded.find(key); known != loaded.end()) return known->second;

  const glomers::Install install = glomers::parse_arguments(load(bin).program(), arguments);
  glomers::Node scratch({});
  install(scratch);  // throws if the program rejects the arguments
  if (cached_module_state(bin).needs != ModuleState::Needs::nothing)
    return loaded[key] = [module = std::make_shared<const std::string>(module_contents(bin)),
                          arguments,
                          copy = std::shared_ptr<ModuleCopy>()](glomers::Node& node) mutable {
      copy = std::make_shared<ModuleCopy>(*module, arguments);
      copy->install(node);
    };
  // Each node calls node_program() again, because `install` may capture state created there.
  return loaded[key] = [program = load(bin).program, arguments,
                        own = glomers::Install()](glomers::Node& node) mutable {
    own = glomers::parse_arguments(program(), arguments);
    own(node);
  };
}

std::filesystem::path solutions_directory() {
  return executable_path().parent_path() / "solutions";
}

}  // namespace eddy
