#include "tests/eddy/cluster/traced/launcher.hpp"

#include <limits.h>
#include <linux/sched.h>
#include <sys/auxv.h>
#include <sys/mount.h>
#include <sys/personality.h>
#include <sys/shm.h>
#include <sys/stat.h>
#include <sys/time.h>

#include <cstdlib>
#include <cstring>
#include <thread>

#include "tests/eddy/cluster/traced/syscall_filter.hpp"
#include "tests/eddy/cluster/traced/traced_loop.hpp"

// The code of the clock (CLOCK_CODE below), from the linker.
extern "C" const char __start_eddy_clock[];  // NOLINT
extern "C" const char __stop_eddy_clock[];   // NOLINT

namespace eddy::traced {
namespace {

// The memory that eddy shares with a node has the ClockPage, the clock's code, and a path.
constexpr std::size_t code_offset = 64;
constexpr std::size_t path_offset = 4096;
static_assert(sizeof(ClockPage) <= code_offset);

/// A real process takes some time to start. Its input is buffered until then.
constexpr Time max_start_delay = 50ms;

// These functions run inside nodes. Their code is copied to the clock page, so it must not refer to
// any other code or data.
#define CLOCK_CODE(...) __attribute__((__VA_ARGS__, no_sanitize("address", "undefined")))

/// Returns nanoseconds. See ClockPage for how it ends spin loops.
CLOCK_CODE(always_inline) inline std::int64_t read_clock(clockid_t clock) {
  auto& page = *reinterpret_cast<ClockPage*>(page_address);
  page.monotonic_ns += ++page.spin_count * ClockPage::clock_read_ns;
  constexpr int wall_clocks = 1 << CLOCK_REALTIME | 1 << CLOCK_REALTIME_COARSE | 1 << CLOCK_TAI;
  const std::int64_t offset = wall_clocks >> clock & 1 ? page.wall_offset_ns : 0;
  const std::int64_t now = page.monotonic_ns + offset;
  if (page.spin_count % ClockPage::reads_per_call == 0) call_tracer();
  return now;
}

CLOCK_CODE(section("eddy_clock")) int virtual_clock_gettime(clockid_t clock, timespec* time) {
  const std::int64_t now = read_clock(clock);
  *time = {now / 1'000'000'000, now % 1'000'000'000};
  return 0;
}

CLOCK_CODE(section("eddy_clock")) int virtual_gettimeofday(timeval* time, struct timezone* zone) {
  const std::int64_t now = read_clock(CLOCK_REALTIME);
  if (time) *time = {now / 1'000'000'000, now % 1'000'000'000 / 1000};
  if (zone) zone->tz_minuteswest = zone->tz_dsttime = 0;
  return 0;
}

/// Returns code that jumps to a node's copy of one of these functions.
std::string jump_to_copy(auto* function) {
  return jump_to(page_address + code_offset + reinterpret_cast<std::uint64_t>(function) -
                 reinterpret_cast<std::uint64_t>(__start_eddy_clock));
}

/// Writes to the thread's memory, even if it is read-only.
void patch(pid_t tid, std::uint64_t address, std::string_view code) {
  const int memory = open(proc_path(tid, "mem").c_str(), O_RDWR | O_CLOEXEC);
  const ssize_t written = pwrite(memory, code.data(), code.size(), static_cast<off_t>(address));
  close(memory);
  if (written != static_cast<ssize_t>(code.size())) throw_errno("patching a program");
}

/// Returns the offset of the function __vdso_NAME (on ARM: __kernel_NAME) in the vDSO, or 0 if it
/// is missing. The kernel maps the same vDSO into every process.
std::uint64_t offset_in_vdso(const std::string& name) {
  const char* const image = reinterpret_cast<const char*>(getauxval(AT_SYSINFO_EHDR));
  const auto* const header = reinterpret_cast<const Elf64_Ehdr*>(image);
  const auto* const sections = reinterpret_cast<const Elf64_Shdr*>(image + header->e_shoff);
  for (const auto* table = sections; table < sections + header->e_shnum; ++table) {
    if (table->sh_type != SHT_DYNSYM) continue;
    const auto* const symbols = reinterpret_cast<const Elf64_Sym*>(image + table->sh_offset);
    const char* const names = image + sections[table->sh_link].sh_offset;
    for (std::size_t i = 0; i < table->sh_size / sizeof *symbols; ++i)
      if (std::string_view(names + symbols[i].st_name).ends_with("_" + name))
        return symbols[i].st_value;
  }
  return 0;
}

/// Maps the ClockPage by running shmat(2) in a thread that is stopped at the end of a system call.
/// `instruction` is the address of a syscall instruction.
void attach_clock_page(pid_t tid, std::uint64_t instruction, int page_id) {
  const Registers before = get_registers(tid);
  Registers r = before;
  r.begin_call(instruction, SYS_shmat);
  r[0] = static_cast<std::uint64_t>(page_id);
  r[1] = page_address;
  r[2] = SHM_EXEC;
  set_registers(tid, r);
  for (int stop = 0; stop < 2; ++stop) {  // on entry and on exit
    ptrace(PTRACE_SYSCALL, tid, 0, 0);
    wait_for_child(tid, __WALL);
  }
  r = get_registers(tid);
  set_registers(tid, before);
  if (r.result() != page_address)
    throw std::system_error(static_cast<int>(-r.result()), std::generic_category(),
                            "sharing the clock with a node");
}

/// Replaces the functions that read the clock without a system call.
void replace_clock(pid_t tid, std::uint64_t vdso, int page_id) {
  const std::uint64_t scratch = vdso + offset_in_vdso("gettimeofday");  // it is replaced below
  patch(tid, scratch, syscall_stub(SYS_shmat));
  attach_clock_page(tid, scratch + call_offset, page_id);
  const std::pair<std::string, std::string> functions[] = {
      {"clock_gettime", jump_to_copy(virtual_clock_gettime)},
      {"gettimeofday", jump_to_copy(virtual_gettimeofday)},
      {"time", syscall_stub(SYS_time)},
      {"getrandom", syscall_stub(no_syscall)}};  // programs then use the system call
  for (const auto& [name, code] : functions)
    if (const std::uint64_t offset = offset_in_vdso(name)) patch(tid, vdso + offset, code);
}

/// The note with a Go program's build id is on its first page.
bool is_go_program(const std::string& file) {
  return has_in_first_bytes(file, 4096, {"\4\0\0\0Go\0\0", 8});
}

/// Makes cputicks() return 0, because Go before 1.22 takes random numbers from the cycle counter.
void stop_cycle_counter(pid_t tid) {
  if (cycle_counters.empty() || !is_go_program(proc_path(tid, "exe"))) return;
  std::ifstream maps(proc_path(tid, "maps"));
  for (Mapping mapping; maps >> mapping;) {
    if (!contains(mapping.permissions, "x")) continue;
    std::string code(mapping.end - mapping.begin, '\0');
    read_memory(tid, mapping.begin, code.data(), code.size());
    for (const auto& [counter, zero] : cycle_counters)
      if (const std::size_t at = code.find(counter); at != std::string::npos)
        patch(tid, mapping.begin + at, zero);
    return;
  }
}

/// Like fork(), but with new mount and PID namespaces, so the child's id is the same in each run.
pid_t fork_into_namespaces() {
  const std::string user = fmt::format("{0} {0} 1", geteuid());
  const std::string group = fmt::format("{0} {0} 1", getegid());
  const auto clone = [](long more) {
    return static_cast<pid_t>(
        syscall(SYS_clone, SIGCHLD | CLONE_NEWPID | CLONE_NEWNS | more, 0, 0, 0, 0));
  };
  pid_t pid = clone(0);
  if (pid >= 0) return pid;
  pid = clone(CLONE_NEWUSER);  // for users other than root
  if (pid == 0) {
    std::ofstream("/proc/self/setgroups") << "deny";
    std::ofstream("/proc/self/gid_map") << group;
    std::ofstream("/proc/self/uid_map") << user;
  }
  return pid;
}

/// Gives this process and its children private versions of the files that differ from run to run:
/// /proc and the random devices. Returns false if the system does not permit that.
bool mount_private_files(const std::string& random_pipe) {
  if (mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr) != 0) return false;
  // Without this file, Abseil (in V8) times the real cycle counter, for a varying duration.
  if (mount("tmpfs", "/sys/devices/system/cpu/cpu0", "tmpfs", 0, nullptr) == 0)
    std::ofstream("/sys/devices/system/cpu/cpu0/tsc_freq_khz") << "3000000\n";
  return mount("proc", "/proc", "proc", 0, nullptr) == 0 &&
         mount(random_pipe.c_str(), "/dev/random", nullptr, MS_BIND, nullptr) == 0 &&
         mount(random_pipe.c_str(), "/dev/urandom", nullptr, MS_BIND, nullptr) == 0;
}

/// Go programs get an environment of fixed size: even the length of $PATH affects the timing of
/// their garbage collection.
Environment environment_of(const NodeProgram& program, const std::string& directory) {
  Environment environment = fixed_environment(directory);
  if (is_go_program(program.command[0])) {
    std::erase_if(environment, [](const auto& variable) {
      return !contains(Strings{"HOME", "LANG", "LD_LIBRARY_PATH", "TMPDIR", "TZ"}, variable.first);
    });
    environment["PATH"] = "/usr/local/bin:/usr/bin:/bin";
    environment["HOME"] = fmt::format("{:/>48}", environment["HOME"]);  // with leading slashes
  }
  return with_variables(environment, program.variables);
}

/// Like fork(), but the child gets this id. Nodes need distinct ids, because some programs name
/// files after theirs.
pid_t fork_with_id(pid_t id) {
  clone_args arguments = {};
  arguments.exit_signal = SIGCHLD;
  arguments.set_tid = reinterpret_cast<std::uint64_t>(&id);
  arguments.set_tid_size = 1;
  const auto pid = static_cast<pid_t>(syscall(SYS_clone3, &arguments, sizeof arguments));
  return pid < 0 ? fork() : pid;
}

}  // namespace

Launcher::Launcher(std::string directory, bool has_disk, Random& random)
    : directory_(std::move(directory)), has_disk_(has_disk), random_(random) {
  mkfifo(random_pipe_.c_str(), 0666);
  random_fd_ = open(random_pipe_.c_str(), O_RDWR | O_NONBLOCK | O_CLOEXEC);
  if (random_fd_ < 0) throw_errno("cannot create the pipe " + random_pipe_);
  page_id_ = shmget(IPC_PRIVATE, path_offset + PATH_MAX, IPC_CREAT | 0700);
  void* const memory = shmat(page_id_, nullptr, 0);
  if (memory == reinterpret_cast<void*>(-1)) throw_errno("shmat");
  shmctl(page_id_, IPC_RMID, nullptr);  // it is freed after the last detach
  page_ = static_cast<ClockPage*>(memory);
}

Launcher::~Launcher() {
  shmdt(page_);
  close(random_fd_);
}

void Launcher::launch(const NodeProgram& program, StandardStreams streams, pid_t own_pid,
                      const std::function<void(pid_t)>& follow) {
  const Time delay = random_.between(Time(0), max_start_delay);
  const bool is_restart = page_->wall_offset_ns != 0;
  const Time step = is_restart ? random_.between(-max_wall_clock_step, max_wall_clock_step) : 0s;
  *page_ = {page_->monotonic_ns, (first_wall_clock - boot_time + step).count(), 0};
  std::memcpy(reinterpret_cast<char*>(page_) + code_offset, __start_eddy_clock,
              static_cast<std::size_t>(__stop_eddy_clock - __start_eddy_clock));
  fill_random_pipe();

  const Pipe attached = make_pipe();  // the child waits for a byte, which means that it is traced
  pid_t child = fork_into_namespaces();
  if (child < 0) child = fork();
  if (child < 0) throw_errno("fork");
  if (child > 0) {
    close(attached.read_end);
    constexpr long options = PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK |
                             PTRACE_O_TRACEEXEC | PTRACE_O_TRACESECCOMP | PTRACE_O_TRACESYSGOOD |
                             PTRACE_O_EXITKILL;
    if (ptrace(PTRACE_SEIZE, child, 0, options) != 0) throw_errno("ptrace");
    if (write(attached.write_end, "", 1) != 1) throw_errno("starting a node");
    follow(child);
    close(attached.write_end);
    return;
  }

  close(attached.write_end);
  if (char byte = 0; read(attached.read_end, &byte, 1) != 1) _exit(1);
  if (getpid() == 1) mount_private_files(random_pipe_);  // why_not_repeatable() reports failure
  if (chdir(directory_.c_str()) != 0) _exit(1);
  if (getpid() == 1 && fork_with_id(own_pid) != 0) {
    // The first process of a namespace is special to the kernel, so it only starts the node.
    syscall(SYS_close_range, 0, ~0U, 0);
    while (wait(nullptr) > 0) continue;
    _exit(0);
  }
  const Environment environment = environment_of(program, directory_);
  personality(ADDR_NO_RANDOMIZE);
  install_syscall_filter(has_disk_);
  std::this_thread::sleep_for(delay);
  exec_program(program.command, streams, environment);
}

void Launcher::patch_program(pid_t tid) {
  ptrace(PTRACE_SYSCALL, tid, 0, 0);  // to the end of execve()
  wait_for_child(tid, __WALL);
  std::ifstream auxv(proc_path(tid, "auxv"), std::ios::binary);  // see getauxval(3)
  if (!auxv) throw_errno("reading a program's auxiliary vector");
  for (std::uint64_t entry[2]; auxv.read(reinterpret_cast<char*>(entry), sizeof entry);) {
    const auto [type, value] = entry;
    if (type == AT_SYSINFO_EHDR) replace_clock(tid, value, page_id_);
    if (type == AT_RANDOM) {
      const std::uint64_t bytes[] = {random_.next(), random_.next()};
      write_memory(tid, value, bytes_of(bytes));
    }
  }
  stop_cycle_counter(tid);
}

void Launcher::fill_random_pipe() {
  while (bytes_in(random_fd_) < PIPE_BUF) {
    std::uint64_t numbers[PIPE_BUF / 8];
    for (std::uint64_t& number : numbers) number = random_.next();
    if (write(random_fd_, numbers, sizeof numbers) < 0) return;
  }
}

std::uint64_t Launcher::make_pipe_file(const std::string& name) {
  const std::string path = pipe_directory_.path() / name;
  unlink(path.c_str());
  if (mkfifo(path.c_str(), 0666) != 0) throw_errno("cannot create the pipe " + path);
  std::memcpy(reinterpret_cast<char*>(page_) + path_offset, path.c_str(), path.size() + 1);
  return page_address + path_offset;
}

}  // namespace eddy::traced

std::string eddy::why_not_traced(const std::string& bin) {
  struct stat file = {};
  if (stat(bin.c_str(), &file) == 0 && (file.st_mode & (S_ISUID | S_ISGID)) != 0)
    return "it is setuid or setgid, and would lose its privileges";
  if (access(traced::proc_path(getpid(), "mem").c_str(), R_OK) != 0)
    return "there is no /proc here: mount it (mount -t proc proc /proc)";
  static const bool is_permitted = [] {
    const ChildProcess child([] { return pause(); });
    char byte = 0;
    return ptrace(PTRACE_SEIZE, child.pid(), 0, 0) == 0 &&
           traced::read_memory(child.pid(), reinterpret_cast<std::uint64_t>(&byte), &byte, 1);
  }();
  if (is_permitted) return "";
  return "this system does not permit ptrace(2): enable it (in Docker: --cap-add=SYS_PTRACE; "
         "elsewhere: sysctl kernel.yama.ptrace_scope=1)";
}

std::string eddy::why_not_repeatable() {
  static const bool is_repeatable = [] {
    const pid_t pid = traced::fork_into_namespaces();
    if (pid == 0)
      _exit(!traced::mount_private_files("/dev/urandom") || personality(ADDR_NO_RANDOMIZE) == -1);
    return pid > 0 && wait_for_child(pid) == 0;
  }();
  if (is_repeatable) return "";
  return "this run may not be reproducible from its seed: nodes see the system's process ids, "
         "addresses and random numbers, because it forbids namespaces, mounts or personality(2)";
}
