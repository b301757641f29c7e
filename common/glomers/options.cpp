#include "glomers/options.hpp"

#include <cstdio>
#include <cstdlib>

namespace glomers {
namespace {

double parse_number(const std::string& option, const std::string& text) {
  char* end = nullptr;
  const double number = std::strtod(text.c_str(), &end);
  require_option(!text.empty() && *end == '\0', option + " needs a number, not '" + text + "'");
  return number;
}

[[noreturn]] void print_help(const std::string& path, const std::string& description,
                             const std::vector<Option>& options) {
  std::string text = "Usage: " + path.substr(path.rfind('/') + 1) + " [options]\n\n" + description +
                     "\nExchanges Maelstrom messages on stdin and stdout.\n\nOptions:";
  for (const Option& option : options) {
    text += "\n  " + option.name;
    if (option.value != false) text += " VALUE (default: " + option.value.dump() + ")";
    text += "\n      " + option.help;
  }
  std::puts((text + "\n  --help\n      Print this help").c_str());
  std::exit(0);
}

}  // namespace

Json parse_options(int argc, char** argv, const std::string& description,
                   const std::vector<Option>& options) {
  Json values = Json::object();
  std::string names = "--help";
  for (const Option& option : options) {
    values[option.name] = option.value;
    names += ", " + option.name;
  }
  for (int i = 1; i < argc; ++i) {
    const std::string name = argv[i];
    if (name == "--help") print_help(argv[0], description, options);
    require_option(values.contains(name), "unknown option '" + name + "' (known: " + names + ')');
    Json& value = values[name];
    if (value.is_boolean()) {
      value = true;
      continue;
    }
    require_option(++i < argc, name + " needs a value");
    if (value.is_string())
      value = argv[i];
    else
      value = parse_number(name, argv[i]);
  }
  return values;
}

void require_option(bool condition, const std::string& requirement) {
  if (condition) return;
  std::fprintf(stderr, "%s; see --help\n", requirement.c_str());
  std::exit(254);
}

}  // namespace glomers
