#include <sys/ioctl.h>
#include <sys/syscall.h>

#include <filesystem>
#include <fstream>
#include <set>
#include <tuple>

#include "tests/catch.hpp"
#include "tests/eddy/check/text.hpp"
#include "tests/eddy/cluster/os.hpp"
#include "tests/eddy/cluster/tests/test_process_lives.hpp"
#include "tests/eddy/cluster/tests/test_traced_nodes.hpp"

using namespace eddy;
using glomers::Json;

namespace {

/// What the program says after it has done this, and how long that took by its own clock.
double seconds_of(const std::string& wait) {
  TracedNodes nodes({"start = time.monotonic()\n" + wait + "\nsay(time.monotonic() - start)\n" +
                     "time.sleep(1e9)"});
  nodes.run_for(100'000s);
  REQUIRE(nodes.said.size() == 1);
  return nodes.said[0];
}

const std::string echo = "for line in sys.stdin: say(json.loads(line)['body'])";

}  // namespace

TEST_CASE("a timerfd counts its expirations, and keeps its clock and its flags") {
  NEEDS_TRACING();
  TracedNodes nodes({R"(
file = libc.timerfd_create(time.CLOCK_REALTIME, os.O_NONBLOCK | os.O_CLOEXEC)
setting = (ctypes.c_long * 4)(10, 0, int(time.time()) + 10, 0)
libc.timerfd_settime(file, 1, setting, None)  # absolute
time.sleep(35)
libc.timerfd_gettime(file, setting)
count, = struct.unpack('Q', os.read(file, 8))
say([count, setting[2], os.get_blocking(file), os.get_inheritable(file)])
time.sleep(1e9))"});
  nodes.run_for(40s);
  CHECK(nodes.said.at(0) == Json({3, 4, false, false}));
}

TEST_CASE("gettimeofday reads the virtual clock, and takes no longer than clock_gettime") {
  NEEDS_TRACING();
  const auto seconds_with = [](const std::string& call) {
    return seconds_of("now = (ctypes.c_long * 2)()\nfor _ in range(10): " + call +
                      "\nassert abs(now[0] + now[1] / unit - time.time()) < 1e-5");
  };
  CHECK(seconds_with("libc.gettimeofday(now, None); unit = 1e6") ==
        seconds_with("libc.clock_gettime(0, now); unit = 1e9"));
}

TEST_CASE("listing a directory outside the node's own does not affect its clock") {
  NEEDS_TRACING();
  const std::string read_clock = "for _ in range(20): time.time()";
  CHECK(seconds_of(read_clock + "; os.listdir('/')") == seconds_of(read_clock));
}

TEST_CASE("every kind of wait takes virtual time") {
  NEEDS_TRACING();
  for (const char* const wait : {
           "time.sleep(3600)",
           "select.select([], [], [], 3600)",
           "select.poll().poll(3600_000)",
           "select.epoll().poll(3600)",
           "threading.Event().wait(3600)",
           "signal.signal(signal.SIGALRM, lambda *_: None); signal.alarm(3600); signal.pause()",
           "signal.sigtimedwait([signal.SIGUSR1], 3600)",
           "subprocess.run(['sleep', '3600'])",
           "end = time.time() + 3600\nwhile time.time() < end: time.sleep(60)",
           // A timer that has gone off, and is set again before anybody has read that.
           "file = libc.timerfd_create(1, 0)\n"
           "for seconds in 1, 3600:\n"
           "  libc.timerfd_settime(file, 0, (ctypes.c_long * 4)(0, 0, seconds, 0), None)\n"
           "  select.select([file], [], [])",
           // A timer that was closed does not go off in a new one with its number.
           "for seconds in 1, 0:\n"
           "  file = libc.timerfd_create(1, 0)\n"
           "  libc.timerfd_settime(file, 0, (ctypes.c_long * 4)(1, 0, seconds, 0), None)\n"
           "  select.select([file], [], [], 3600 * (1 - seconds))\n"
           "  os.close(file)",
           "ends = socket.socketpair()\n"
           "ends[0].setsockopt(socket.SOL_SOCKET, socket.SO_RCVTIMEO, struct.pack('ll', 3600, 0))\n"
           "try: ends[0].recv(1)\n"
           "except BlockingIOError: pass",
           // The end of a child interrupts no wait of its parent.
           "subprocess.Popen(['sleep', '1'])\n"
           "ends = os.pipe()\n"
           "threading.Timer(3600, os.write, (ends[1], b'x')).start()\n"
           "poller = select.epoll()\n"
           "poller.register(ends[0], select.EPOLLIN)\n"
           "libc.epoll_wait(poller.fileno(), ctypes.create_string_buffer(12), 1, -1)",
       }) {
    INFO(wait);
    const double seconds = seconds_of(wait);
    CHECK(seconds > 3599.9);
    CHECK(seconds < 3661);
  }
}

TEST_CASE("a signal ends a child that sleeps") {
  NEEDS_TRACING();
  CHECK(seconds_of("child = subprocess.Popen(['sleep', '3600'])\ntime.sleep(1)\n"
                   "pidfd_open, pidfd_send_signal = 434, 424\n"  // not every Python has these
                   "file = libc.syscall(pidfd_open, child.pid, 0)\n"
                   "libc.syscall(pidfd_send_signal, file, signal.SIGTERM, None, 0)\n"
                   "child.wait()") < 2);
}

TEST_CASE("any thread may replace the program") {
  NEEDS_TRACING();
  TracedNodes nodes(
      {"threading.Thread(target=os.execlp, args=('sh', 'sh', '-c', 'exit 5')).start()\n"
       "time.sleep(1e9)"});
  CHECK(contains(nodes.failure(), "exited with status 5"));
}

TEST_CASE("a program that spins makes progress") {
  NEEDS_TRACING();
  for (const auto& [work, least, most] : {
           std::tuple("while time.monotonic() < start + 1: pass", 1., 1.1),
           // As .NET does when it starts.
           std::tuple("count, begin, end = 1, 0, 0\n"
                      "while end - begin < 1001:\n"
                      "  begin = time.monotonic_ns()\n"
                      "  for _ in range(count): pass\n"
                      "  end = time.monotonic_ns()\n"
                      "  count *= 2",
                      0., 0.01),
           std::tuple("zero = os.open('/dev/zero', os.O_RDONLY)\n"
                      "for _ in range(60_000): os.read(zero, 1)",
                      0.01, 0.5),
           // A log outside the node's directory, a file that is polled, and a check for forks.
           std::tuple("log = os.open('/tmp', os.O_TMPFILE | os.O_RDWR)\n"
                      "for _ in range(5000): os.write(log, b'%f' % time.time())",
                      0., 0.05),
           std::tuple("file = os.open('/tmp', os.O_TMPFILE | os.O_RDWR)\n"
                      "threading.Timer(0.005, os.pwrite, (file, b'x', 0)).start()\n"
                      "while not os.read(file, 1): pass",
                      0.005, 0.1),
           std::tuple("for _ in range(5000): os.getpid()", 0., 0.1),
           std::tuple("done = False\n"
                      "def finish():\n"
                      "  global done\n"
                      "  time.sleep(1)\n"
                      "  done = True\n"
                      "threading.Thread(target=finish).start()\n"
                      "while not done: pass",
                      1., 1.1),
       }) {
    INFO(work);
    const double seconds = seconds_of(work);
    CHECK(seconds >= least);
    CHECK(seconds < most);
  }
}

TEST_CASE("a program that polls its input without waiting reads it at once") {
  NEEDS_TRACING();
  TracedNodes nodes({"while True:\n  if select.select([sys.stdin], [], [], 0)[0]: say(input())"});
  nodes.run_for(60s);
  nodes.hosts[0]->deliver({"c1", "n0", {}});
  nodes.run_for(10ms);
  CHECK(nodes.said.size() == 1);
}

TEST_CASE("a thread that only repeats a tiny sleep backs off, and still reads its input at once") {
  NEEDS_TRACING();
  CHECK(seconds_of("for _ in range(100): time.sleep(0)") < 0.2);
  TracedNodes nodes(
      {"polls, tiny, unread = 0, (ctypes.c_long * 2)(0, 20_000), ctypes.c_int()\n"
       "while libc.ioctl(0, " +
       std::to_string(FIONREAD) +
       ", ctypes.byref(unread)) or not unread:\n"
       "  polls += 1\n"
       "  libc.syscall(" +
       std::to_string(SYS_nanosleep) +
       ", tiny, None)\n"
       "say(polls); time.sleep(1e9)"});
  nodes.run_for(10s);
  nodes.hosts[0]->deliver({"c1", "n0", {}});
  nodes.run_for(200us);
  REQUIRE(nodes.said.size() == 1);
  CHECK(nodes.said[0] < 2000);
}

TEST_CASE("a thread that computes is not taken for one that busy-waits") {
  NEEDS_TRACING();
  // The interpreter has the same registers again and again, as it counts in memory.
  TracedNodes nodes(
      {"import itertools\n"
       "threading.Timer(3600, print).start()\n"
       "for _ in itertools.repeat(None, 4_000_000): pass\n"
       "say('done')"});
  nodes.run_for(1s);
  CHECK(nodes.said.size() == 1);
  CHECK(nodes.hosts[0]->note() == "");
}

TEST_CASE("a paused node stands still, and a node's clock can run too fast") {
  NEEDS_TRACING();
  TracedNodes nodes({"while True: time.sleep(1); say(time.monotonic())"});
  nodes.run_for(10'500ms);
  CHECK(nodes.said.size() == 10);
  nodes.hosts[0]->pause();
  nodes.run_for(10s);
  CHECK(nodes.said.size() == 10);
  nodes.hosts[0]->resume();
  nodes.run_for(10s);
  CHECK(nodes.said.size() == 20);
  nodes.hosts[0]->set_clock_rate(2);
  nodes.run_for(10s);
  CHECK(nodes.said.size() == 40);
}

TEST_CASE("nodes read their input, and can be killed and started again") {
  NEEDS_TRACING();
  TracedNodes nodes({echo});
  for (int life = 0; life < 3; ++life) {
    nodes.hosts[0]->deliver({"c1", "n0", {{"type", "echo"}, {"life", life}}});
    nodes.run_for(1s);
    CHECK(nodes.said.back()["life"] == life);
    nodes.hosts[0]->kill();
    nodes.hosts[0]->start();
  }
}

TEST_CASE("a power failure discards what a node has written, unless it has synced it") {
  NEEDS_TRACING();
  // Each file starts as 200 synced pages of "o", and is then overwritten with "n". A power failure
  // rarely keeps all of its 1,600 sectors, and with this seed it does not.
  TracedNodes nodes({R"py(
import mmap
size = 200 * 4096
new = b"n" * size
say({name: open(name, "rb").read() == new for name in os.listdir()})
if os.listdir(): time.sleep(1e9)
def old(name, flags=0):
  with open(name, "wb") as file: file.write(b"o" * size); file.flush(); os.fsync(file)
  return os.open(name, os.O_RDWR | flags)
def written(name, flags=0):
  file = old(name, flags)
  os.write(file, new)
  return file
def mapped(name):
  memory = mmap.mmap(old(name), size)
  memory[:] = new
  return memory
written("ok sync"); os.sync()
os.fsync(written("ok fsync"))
os.fdatasync(written("ok fdatasync"))
written("ok O_SYNC", os.O_SYNC)
os.pwrite(old("ok O_DSYNC", os.O_DSYNC), new, 0)
iovec, RWF_DSYNC = (ctypes.c_char_p * 2)(new, size), 2  # not every Python has os.RWF_DSYNC
libc.pwritev2(old("ok RWF_DSYNC"), iovec, 1, ctypes.c_long(0), RWF_DSYNC)
os.write(old("ok O_APPEND", os.O_APPEND | os.O_TRUNC | os.O_SYNC), new)
mapped("ok msync").flush()
mapped("ok fsync of a mapping"); os.fsync(os.open("ok fsync of a mapping", os.O_RDONLY))
file = old("ok sendfile"); os.sendfile(file, os.open("ok sync", os.O_RDONLY), 0, size); os.fsync(file)
file = os.open(".", os.O_TMPFILE | os.O_WRONLY); os.write(file, new); os.fsync(file)
here = os.open(".", os.O_RDONLY); os.fsync(here)
os.link(f"/proc/self/fd/{file}", "ok O_TMPFILE", dst_dir_fd=here, follow_symlinks=True)
written("unsynced")
old("O_SYNC of another descriptor", os.O_SYNC)
os.write(os.open("O_SYNC of another descriptor", os.O_WRONLY), new)
mapped("msync of another page").flush(0, 4096)
memory = mapped("MS_ASYNC")
libc.msync(ctypes.byref(ctypes.c_char.from_buffer(memory)), size, 1)
memory = mapped("msync of an unaligned address")
libc.msync(ctypes.byref(ctypes.c_char.from_buffer(memory), 1), size, 4)
mapped("msync of another mapping"); mmap.mmap(-1, 4096).flush()
time.sleep(1e9))py"},
                    1, true);
  nodes.run_for(1s);
  nodes.hosts[0]->kill();
  const std::vector<std::string> changed = nodes.hosts[0]->lose_unsynced();
  nodes.hosts[0]->start();
  nodes.run_for(1s);
  REQUIRE(nodes.said.at(1).size() == 17);
  for (const auto& file : nodes.said[1].items()) {
    INFO(file.key());
    CHECK(file.value() == file.key().starts_with("ok "));
    CHECK(file.value() != contains(changed, file.key()));
  }
  CHECK(nodes.hosts[0]->note() == "");
}

TEST_CASE("a node sees the real files outside its directory, and a note says if it writes there") {
  NEEDS_TRACING();
  const TemporaryDirectory outside;
  TracedNodes nodes({"outside = '" + outside.path().string() + R"py('
os.mkdir(outside + "/old"); os.rename(outside + "/old", outside + "/new")
os.write(os.open(outside + "/log", os.O_CREAT | os.O_WRONLY), b"x")
open(outside + "/moved", "w"); os.rename(outside + "/moved", "moved")
time.sleep(1e9))py"},
                    1, true);
  nodes.run_for(1s);
  CHECK(std::filesystem::exists(outside.path() / "new"));
  CHECK(contains(nodes.hosts[0]->note(), "/log, outside its directory: power failures do not"));
}

TEST_CASE("a note says if a node relies on files whose directory it never syncs") {
  NEEDS_TRACING();
  const std::string file = "os.fsync(os.open('log', os.O_CREAT | os.O_WRONLY))\n";
  TracedNodes nodes({file + echo, file + "os.fsync(os.open('.', os.O_RDONLY))\n" + echo, echo}, 1,
                    true);
  nodes.run_for(1s);
  CHECK(contains(nodes.hosts[0]->note(), "never synced a directory"));
  CHECK(nodes.hosts[1]->note() == "");
  CHECK(nodes.hosts[2]->note() == "");
}

TEST_CASE("a directory that eddy cannot read is an error if the power may fail") {
  NEEDS_TRACING();
  SKIP_UNLESS(geteuid() != 0, "root can read every directory");
  const std::string failure = TracedNodes({"os.mkdir('closed', 0); os.sync()"}, 1, true).failure();
  CHECK(contains(failure, "node n0 has a file or directory"));
  CHECK(contains(failure, "closed: Permission denied"));
}

TEST_CASE("a program that breaks off ends the test with the cause") {
  NEEDS_TRACING();
  const auto failure = [](const std::string& program) {
    return TracedNodes({echo, program}).failure();
  };
  CHECK(contains(failure("sys.exit(3)"), "node n1 exited with status 3"));
  // One thread ends the process while the others wait.
  CHECK(contains(failure("threading.Timer(1, os._exit, [3]).start(); sys.stdin.read()"),
                 "node n1 exited with status 3"));
  // The first thread has ended, and so has that of a child.
  CHECK(contains(
      failure("def end_thread(): libc.syscall(93 if os.uname()[4] == 'aarch64' else 60, 0)\n"
              "threading.Timer(1, os._exit, [os.fork() and 3]).start()\n"
              "end_thread()"),
      "node n1 exited with status 3"));
  CHECK(contains(failure("os.abort()"), "node n1 was killed by signal 6"));
  CHECK(contains(failure("os.close(1); time.sleep(1e9)"), "node n1 closed its standard output"));
}

TEST_CASE("a program that only computes ends the test", "[computes]") {
  NEEDS_TRACING();
  CHECK(contains(TracedNodes({echo, "while True: pass"}).failure(),
                 "node n1 appears to be in an infinite loop"));
}

TEST_CASE("a node that prints without a pause is slowed down, and still replies") {
  NEEDS_TRACING();
  TracedNodes nodes(
      {"def log():\n  while True: os.write(2, b'waiting\\n')\n"
       "threading.Thread(target=log).start()\n" +
       echo});
  nodes.run_for(2s);
  nodes.hosts[0]->deliver({"c1", "n0", {}});
  nodes.run_for(100ms);
  CHECK(nodes.said.size() == 1);
  CHECK(contains(nodes.hosts[0]->note(), "slowed it down"));
}

TEST_CASE("a process with several threads ends at the same time in each run") {
  NEEDS_TRACING();
  for (const std::string end : {"os._exit(3)", "os.abort()"}) {
    std::set<Time> times;
    for (int run = 0; run < 6; ++run) {
      TracedNodes nodes(
          {"for _ in range(5): threading.Thread(target=signal.pause).start()\n"
           "threading.Timer(3600, print).start()\n"
           "time.sleep(1)\n" +
           end});
      CHECK(nodes.failure() != "");
      times.insert(nodes.loop->now());
    }
    CHECK(times.size() == 1);
  }
}

TEST_CASE("no child of a node outlives it") {
  NEEDS_TRACING();
  const std::string marker = "outlived-" + std::to_string(getpid());
  {
    TracedNodes nodes({"subprocess.Popen(['python3', '-c', 'import time; time.sleep(1e9)', '" +
                       marker + "'], start_new_session=True); time.sleep(1e9)"});
    nodes.run_for(10s);
    CHECK(process_lives(marker));
  }
  CHECK_FALSE(process_lives(marker));
}
