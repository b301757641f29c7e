// Finds a module's global state in its symbol table.

#include <cxxabi.h>

#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <memory>
#include <stdexcept>

#include "tests/eddy/cluster/module.hpp"

namespace eddy {
namespace {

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
    const auto name_at = [&](std::uint64_t offset) {
      return string_at(file, sections.at(table.link).offset + offset);
    };
    if (table.type == sht_dynamic)
      for (auto at = table.offset; at < table.offset + table.size; at += 16)
        if (field_at<std::uint64_t>(file, at) == dt_needed)
          symbols.push_back({name_at(field_at<std::uint64_t>(file, at + 8)), library});
    if (table.type != sht_symtab && table.type != sht_dynsym) continue;
    for (auto at = table.offset; at < table.offset + table.size; at += symbol_size) {
      const unsigned info = field_at<std::uint8_t>(file, at + 4);
      const std::size_t index = field_at<std::uint16_t>(file, at + 6);
      const Section section = index < sections.size() ? sections[index] : Section();
      ModuleSymbol& symbol = symbols.emplace_back();
      symbol.name = name_at(field_at<std::uint32_t>(file, at));
      if (index == 0)
        symbol.kind = imported;
      else if ((info & 0xf) == stt_object && (section.flags & shf_write) != 0 &&
               !string_at(file, section_names + section.name).starts_with(".data.rel.ro"))
        symbol.kind = info >> 4 == stb_local ? variable : exported_variable;
    }
  }
  for (const Section& section : sections)  // by section, which also works for a stripped module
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
    const auto section_count =
        type == lc_segment_64 ? field_at<std::uint32_t>(file, command + 64) : 0;
    for (std::uint64_t i = 0; i < section_count; ++i) {
      const std::string name = string_at(file, command + 72 + 80 * i).substr(0, 16);
      const bool is_writable = string_at(file, command + 8) == "__DATA" && name != "__const";
      sections.push_back(name == "__thread_vars" ? thread_local_variable
                         : is_writable           ? variable
                                                 : other);
    }
    command += field_at<std::uint32_t>(file, command + 4);
  }
  if (table == 0) return {};

  std::vector<ModuleSymbol> symbols;
  for (std::uint64_t i = 0; i < field_at<std::uint32_t>(file, table + 12); ++i) {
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

/// Whether the function uses process-wide state: random numbers, environment, threads or files.
bool uses_process_state(const std::string& name) {
  static const Strings functions = {"rand",    "random",   "drand48",  "lrand48", "mrand48",
                                    "setenv",  "putenv",   "getpid",   "fork",    "pthread_create",
                                    "open",    "open64",   "__open_2", "openat",  "openat64",
                                    "creat",   "creat64",  "fopen",    "fopen64", "mkdir",
                                    "mkstemp", "shm_open", "dlopen"};
  constexpr const char* parts_of_names[] = {"basic_filebuf",  "basic_fstream", "basic_ifstream",
                                            "basic_ofstream", "filesystem",    "_M_start_thread"};
  const auto is_part = [&](const char* part) { return contains(name, part); };
  return contains(functions, name) || std::ranges::any_of(parts_of_names, is_part);
}

std::string demangled(const std::string& name) {
  if (!name.starts_with("_Z")) return name;
  const std::unique_ptr<char, void (*)(void*)> text(
      abi::__cxa_demangle(name.c_str(), nullptr, nullptr, nullptr), std::free);
  return text ? text.get() : name;
}

}  // namespace

ModuleState analyze_module(std::string_view file) {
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

}  // namespace eddy
