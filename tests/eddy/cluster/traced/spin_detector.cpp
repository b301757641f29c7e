#include "tests/eddy/cluster/traced/spin_detector.hpp"

#include <sys/time.h>

namespace eddy {
namespace {

/// How often the tracer checks a thread that does not stop. The first checks of a thread that has
/// busy-waited before come sooner, as it probably does so again.
constexpr Time check_interval = 4ms;
constexpr Time min_check_interval = 100us;
/// The CPU time after which a node fails if all its threads do nothing but compute.
constexpr Time max_cpu = 5s;
/// How many instructions the tracer follows to find out whether a loop makes progress.
constexpr int max_loop_steps = 3000;
/// A thread that busy-waits is stopped for longer and longer, until it makes progress or its node
/// receives input.
constexpr Time min_backoff = 100us;
constexpr Time max_backoff = 50ms;

/// Interrupts the tracer's waits with SIGALRM: after this time, and then at regular intervals.
void check_after(Time first) {
  const itimerval timer = {{0, check_interval / 1us}, {0, first / 1us}};
  setitimer(ITIMER_REAL, &timer, nullptr);
}

Time cpu_time(pid_t pid) {
  clockid_t clock = {};
  timespec used = {};
  if (clock_getcpuclockid(pid, &clock) == 0) clock_gettime(clock, &used);
  return std::chrono::seconds(used.tv_sec) + std::chrono::nanoseconds(used.tv_nsec);
}

/// The general and the floating-point registers.
std::string register_state(pid_t tid) {
  std::string floating(1024, '\0');
  iovec data = {floating.data(), floating.size()};
  ptrace(PTRACE_GETREGSET, tid, NT_PRFPREG, &data);
  return bytes_of(get_registers(tid)) + floating;
}

}  // namespace

SpinDetector::SpinDetector() {
  struct sigaction interrupt_waits = {};
  interrupt_waits.sa_handler = [](int) {};
  sigaction(SIGALRM, &interrupt_waits, nullptr);
  check_after(check_interval);
}

SpinDetector::~SpinDetector() {
  const itimerval off = {};
  setitimer(ITIMER_REAL, &off, nullptr);
}

void SpinDetector::schedule_check(const TracedThread& thread) {
  const Usage& usage = usage_[thread.tid];
  if (usage.busy_waits) check_after(std::clamp(usage.cpu, min_check_interval, check_interval));
}

bool SpinDetector::charge_cpu(const TracedThread& thread) {
  Usage& usage = usage_[thread.tid];
  const Time cpu = cpu_time(thread.pid);
  const Time used = was_stopped_ ? Time(0) : cpu - cpu_at_last_check_;
  cpu_at_last_check_ = cpu;
  was_stopped_ = false;
  if (used < min_check_interval / 2) return false;  // others may have had the processor
  // A program that exhausts its slice probably spins, and each slice costs real time, so shrink it.
  Time& slice = thread.node.time_slice;
  const bool exhausts_slice = usage.cpu < slice && usage.cpu + used >= slice;
  if (exhausts_slice && thread.node.threads.size() > 1) slice /= 4;
  usage.cpu += used;
  return true;
}

void SpinDetector::on_stop(TracedThread& thread, bool enters_syscall) {
  was_stopped_ = true;
  Usage& usage = usage_[thread.tid];
  if (thread.was_preempted && enters_syscall) usage.backoff = Time(0);
  thread.was_preempted = false;
  usage.cpu = Time(0);
  usage.sampled_registers.clear();
}

/// Preempts a thread that busy-waits or has exhausted its time slice. Any other thread continues
/// undisturbed, because the moment of this interrupt differs from run to run.
SpinDetector::Outcome SpinDetector::on_interrupt(TracedThread& thread) {
  TracedNode& node = thread.node;
  Usage& usage = usage_[thread.tid];
  const bool reads_clock = thread.spin_count != node.page->spin_count;
  thread.spin_count = node.page->spin_count;
  if (usage.cpu == Time(0) || reads_clock) return {};  // it will stop by itself
  const bool all_compute = std::ranges::all_of(
      node.threads, [&](const auto& t) { return usage_[t->tid].cpu > Time(0); });
  if (all_compute && usage.cpu > max_cpu)
    node.host.fail(FailureKind::endless_computation,
                   fmt::format("computes without end: it used {} s of CPU time without a blocking "
                               "system call (if it needs more, leave out --simulate)",
                               max_cpu / 1s));
  if (node.threads.size() == 1) return {};
  // Keep the pause short, so that a long computation is not slower in virtual than in real time.
  if (usage.cpu >= node.time_slice)
    return preempt(thread, usage, usage.cpu > check_interval ? check_interval : max_backoff);
  if (thread.was_preempted && !all_compute)  // waiting does not use up the time slice
    usage.cpu = std::min(usage.cpu, check_interval);
  // Stepping is slow, so it needs a reason to suspect a loop.
  const bool repeats = !usage.sampled_registers.insert(register_state(thread.tid)).second;
  if (repeats || usage.busy_waits) return step_through_loop(thread, usage);
  return {};
}

/// Preempts the thread if its registers cycle through the same states, which means that it waits
/// for another thread. It stops in the smallest of these states, so that runs are deterministic.
SpinDetector::Outcome SpinDetector::step_through_loop(TracedThread& thread, Usage& usage) {
  was_stopped_ = true;  // the steps do not count as its CPU time
  std::set<std::string> states;
  for (int step = 1, last_new = 0; step <= max_loop_steps; ++step) {
    ptrace(PTRACE_SINGLESTEP, thread.tid, 0, 0);
    const int status = wait_for_child(thread.tid, __WALL);
    if (!WIFSTOPPED(status) || status >> 8 != SIGTRAP) return {.stop = status};
    const auto [state, is_new] = states.insert(register_state(thread.tid));
    if (is_new) last_new = step;
    if (step > 2 * last_new && state == states.begin()) return preempt(thread, usage, max_backoff);
  }
  usage.busy_waits = thread.was_preempted = false;
  usage.sampled_registers.clear();
  return {};
}

SpinDetector::Outcome SpinDetector::preempt(TracedThread& thread, Usage& usage, Time max_pause) {
  usage.busy_waits = thread.was_preempted = true;
  thread.node.nondeterminism = "busy-waited, or computed for long, until eddy preempted it";
  was_stopped_ = true;  // the next process to run has a different CPU clock
  usage.backoff = std::min(std::max(4 * usage.backoff, min_backoff), max_pause);
  return {.pause = usage.backoff};
}

}  // namespace eddy
