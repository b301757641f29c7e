#include "tests/eddy/cluster/simulated_host.hpp"

#include <dlfcn.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>
#include <fstream>
#include <set>
#include <sstream>
#include <stdexcept>
#include <utility>

#include "glomers/ensure.hpp"
#include "glomers/version.hpp"
#include "tests/eddy/cluster/os.hpp"

namespace eddy {
namespace {

namespace fs = std::filesystem;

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

/// The module is never unloaded.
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

/// A module that is loaded once more, with static variables of its own.
class ModuleCopy {
 public:
  /// load() must have accepted the module.
  ModuleCopy(const std::string& module, const std::vector<std::string>& arguments)
      : library_(open_copy(module), dlclose) {
    const auto* const exported =
        static_cast<const glomers::ProgramModule*>(dlsym(library_.get(), "glomers_module"));
    install_ = glomers::parse_arguments(exported->program(), arguments);
  }

  void install(glomers::Node& node) const { install_(node); }

 private:
  /// The dynamic linker loads a file, and a name, only once.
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

// These results are cached, because every seed of a sweep requests them.

bool has_module(const std::string& bin) {
  static std::set<std::string> found;
  if (loads_modules && !found.contains(bin) && fs::exists(module_of(bin))) found.insert(bin);
  return found.contains(bin);
}

const ModuleState& state_of_module(const std::string& bin) {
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

const glomers::Install& load_application(const std::string& bin,
                                         const std::vector<std::string>& arguments) {
  static std::map<std::pair<std::string, std::vector<std::string>>, glomers::Install> loaded;
  const auto key = std::pair(bin, arguments);
  const auto known = loaded.find(key);
  if (known != loaded.end()) return known->second;
  glomers::Install install = glomers::parse_arguments(load(bin).program(), arguments);
  glomers::Node trial({});
  install(trial);  // throws if the program does not accept the arguments
  if (state_of_module(bin).needs != ModuleState::Needs::nothing)
    install = [module = std::make_shared<const std::string>(module_contents(bin)), arguments,
               copy = std::shared_ptr<ModuleCopy>()](glomers::Node& node) mutable {
      copy = std::make_shared<ModuleCopy>(*module, arguments);
      copy->install(node);
    };
  else  // node_program() may create state, too, which its `install` captures
    install = [program = load(bin).program, arguments,
               own = glomers::Install()](glomers::Node& node) mutable {
      own = glomers::parse_arguments(program(), arguments);
      own(node);
    };
  return loaded.emplace(key, install).first->second;
}

std::filesystem::path solutions_directory() {
  return executable_path().parent_path() / "solutions";
}

SimulatedHost::SimulatedHost(EventLoop& loop, glomers::Random random, glomers::Install install,
                             const std::string& id, const NodeLog::Options& log,
                             OnMessage on_message, Latency lateness,
                             std::shared_ptr<Choices> choices)
    : loop_(loop),
      random_(random),
      install_(std::move(install)),
      id_(id),
      log_(id, log),
      on_message_(std::move(on_message)),
      lateness_(lateness),
      choices_(std::move(choices)) {}

void SimulatedHost::start() {
  const Time step = has_started_ ? random_.between(-max_wall_clock_step, max_wall_clock_step) : 0s;
  has_started_ = true;
  node_ = std::make_unique<glomers::Node>(glomers::Node::Options{
      .seed = random_.next(),
      .wall_clock_offset = first_wall_clock + step,
      .log_sink = [this](const std::string& line) { log_.write(line + '\n'); }});
  try {
    install_(*node_);
  } catch (const std::exception& error) {
    throw NodeFailure("broken-start", id_, std::string("did not start: ") + error.what(), "",
                      log_.last_lines());
  }
  last_step_ = clock_.at(loop_.now());
}

void SimulatedHost::kill() {
  node_.reset();
  waiting_.clear();
  paused_ = false;
  set_alarm();
}

void SimulatedHost::pause() {
  if (!node_) return;
  paused_ = true;
  set_alarm();
}

void SimulatedHost::resume() {
  if (!paused_) return;
  paused_ = false;
  // Like a real process, the node cannot tell when a message arrived during the pause.
  const Time received = last_step_;
  for (const Message& message : std::exchange(waiting_, {})) handle(message, received);
  set_alarm();
}

void SimulatedHost::set_clock_rate(double rate) {
  clock_.set_rate(rate, loop_.now());
  set_alarm();
}

void SimulatedHost::deliver(const Message& message) {
  if (!node_) return;
  if (paused_) return waiting_.push_back(message);
  handle(message, step_time());
}

void SimulatedHost::handle(const Message& message, Time received) {
  if (type_of(message.body).empty())  // a process would not take it for a message
    return log_.write(fmt::format("{}: ignored input: {}\n", id_, json_text(message)));
  run_step([&] { node_->deliver(message, step_time(), received); });
}

/// The time to pass to the node. It never goes back, though rounding may set the clock back.
Time SimulatedHost::step_time() const {
  return std::max(last_step_, clock_.at(loop_.now()));
}

void SimulatedHost::run_step(const std::function<void()>& step) {
  try {
    step();
  } catch (const glomers::InvariantError& error) {
    node_->log(error.what());
    const std::string cause = "broke: " + error.invariant;
    throw NodeFailure(cause, id_, cause, "", log_.last_lines());
  }
  last_step_ = node_->now();
  for (Message& message : node_->take_output()) on_message_(std::move(message));
  set_alarm();
}

void SimulatedHost::set_alarm() {
  loop_.cancel(alarm_);
  if (!node_ || paused_) return;
  const auto due = node_->next_due();
  if (!due) return;
  const Time late =
      *due > clock_.at(loop_.now()) ? lateness_.draw(random_) : Time(0);  // only a sleeper is late
  alarm_ = loop_.at(clock_.when(*due) + late, [this, due = *due] { run_timers(due); });
}

void SimulatedHost::run_timers(Time due) {
  if (choices_ && !choices_->before_timers(id_)) return;
  run_step([&] { node_->advance(std::max(due, step_time())); });
  if (choices_) choices_->after_timers(id_);
}

}  // namespace eddy
