#!/usr/bin/python3 -B
"""Tests of tunnel.py. Those that need eddy use $EDDY, or else build/eddy."""

import functools
import heapq
import itertools
import json
import math
import os
import pathlib
import random
import re
import select
import subprocess
import sys
import tempfile
import unittest

import tunnel

HERE = pathlib.Path(__file__).resolve().parent
EDDY = os.environ.get("EDDY", HERE.parents[3] / "build/eddy")


class Network:
    """Connects two links, "a" and "b", in virtual time. Like eddy, it numbers the messages."""

    def __init__(self, seed=0, loss=0.0, duplicate=0.0, max_delay_s=0.01):
        self.random = random.Random(seed)
        self.loss, self.duplicate, self.max_delay_s = loss, duplicate, max_delay_s
        self.now = 0.0
        self.ids = itertools.count()
        self.in_flight = []
        self.links = {}
        # For each end, what it has sent and delivered. Each epoch has its own list.
        self.sent, self.delivered = {"a": [], "b": []}, {"a": [], "b": []}
        self.start("a")
        self.start("b")

    def start(self, name):
        def transmit(body):
            message_id = next(self.ids)
            for _ in range(1 + (self.random.random() < self.duplicate)):
                if self.random.random() >= self.loss:
                    due = self.now + self.random.uniform(0, self.max_delay_s)
                    heapq.heappush(self.in_flight, (due, message_id, other, json.dumps(body)))

        def begin_epoch():
            self.sent[name].append([])
            self.delivered[name].append([])

        other = "b" if name == "a" else "a"
        begin_epoch()
        self.links[name] = tunnel.Link(
            name, next(self.ids), transmit, lambda s: self.delivered[name][-1].append(s),
            begin_epoch, lambda: self.now)

    def send(self, name):
        segment = self.random.random()
        self.sent[name][-1].append(segment)
        self.links[name].send("data", segment)

    def run(self, seconds):
        end = self.now + seconds
        while self.now < end:
            arrival = self.in_flight[0][0] if self.in_flight else math.inf
            self.now = min(end, arrival, *(link.deadline() for link in self.links.values()))
            if self.now == arrival:
                _, _, dest, body = heapq.heappop(self.in_flight)
                self.links[dest].receive(json.loads(body))
            for link in self.links.values():
                link.run_timers()


class LinkTest(unittest.TestCase):
    def test_hides_loss_duplication_and_reordering(self):
        network = Network(loss=0.2, duplicate=0.2, max_delay_s=0.2)
        for _ in range(10):  # until both ends are in the same epoch
            network.send("a")
            network.run(0.2)
        for _ in range(500):
            network.send(network.random.choice("ab"))
            network.run(0.02)
        network.run(10)
        self.assertEqual(network.delivered["a"][-1], network.sent["b"][-1])
        self.assertEqual(network.delivered["b"][-1], network.sent["a"][-1])
        self.assertGreaterEqual(len(network.sent["a"][-1] + network.sent["b"][-1]), 500)

    def test_falls_silent_when_everything_is_acknowledged(self):
        network = Network()
        network.run(1)
        before = next(network.ids)
        network.send("a")
        network.run(60)
        self.assertEqual(next(network.ids) - before - 1, 2)  # the segment and its acknowledgement

    def test_survives_a_short_partition_but_not_a_long_one(self):
        for seconds, expected in [(tunnel.TIMEOUT_S - 1, 2), (tunnel.TIMEOUT_S + 1, 1)]:
            network = Network()
            network.run(1)
            network.loss = 1
            network.send("a")
            network.run(seconds)
            network.loss = 0
            network.send("a")
            network.run(1)
            self.assertEqual(len(network.delivered["b"][-1]), expected)

    def test_each_epoch_delivers_a_prefix_despite_restarts_and_partitions(self):
        for seed in range(20):
            network = Network(seed, duplicate=0.2, max_delay_s=2)
            for _ in range(500):
                name, action = network.random.choice("ab"), network.random.random()
                if action < 0.02:
                    network.start(name)
                elif action < 0.06:
                    network.loss = network.random.choice([0, 0, 0.3, 1])
                network.send(name)
                network.run(0.2)
            for sender, receiver in ["ab", "ba"]:
                epochs = [segments for segments in network.delivered[receiver] if segments]
                self.assertTrue(epochs)
                self.assertEqual(len({segments[0] for segments in epochs}), len(epochs))
                for segments in epochs:
                    self.assertIn(segments, [sent[:len(segments)] for sent in network.sent[sender]])


def run_echo_nodes(*options):
    """Tests test_echo_node.py. Returns eddy's exit status, its output, and the history if any."""
    with tempfile.TemporaryDirectory() as store:
        done = subprocess.run(
            [EDDY, "test", "-w", "echo", "--bin", HERE / "test_echo_node.py", "--simulate",
             "--seed", "1", "--node-count", "2", "--concurrency", "4n", "--latency", "5",
             "--store", store, "--no-shrink", *options], capture_output=True, text=True)
        history = pathlib.Path(store, "latest/history.jsonl")
        return done.returncode, done.stdout + done.stderr, history.exists() and history.read_text()


@functools.cache
def obstacle():
    _, output, _ = run_echo_nodes("--time-limit", "0.1")
    return re.search("(this system (forbids|does not permit)|this run may not be).*", output)


def skip(tests, reason):
    """Skips a class of tests, and prints the line that ctest looks for."""
    print(f"SKIPPED: {tests.__name__}: {reason}", flush=True)
    raise unittest.SkipTest(reason)


def skip_if_forbidden(tests):
    """Skips the tests unless the system lets eddy trace the tunnel and repeat a run."""
    if obstacle():
        skip(tests, obstacle()[0])


class NodeTest(unittest.TestCase):
    setUpClass = classmethod(skip_if_forbidden)

    def start_node(self, server):
        """Returns a node that has replied to `init`. Its server is a shell command."""
        script = ("import tunnel; node = tunnel.Node([7000]);"
                  f"node.start(['sh', '-c', {server!r}]); node.serve(lambda body: body)")
        node = subprocess.Popen([sys.executable, "-Bc", script], cwd=HERE, text=True,
                                stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                stderr=subprocess.PIPE)
        self.addCleanup(node.__exit__, None, None, None)  # closes the pipes, and waits
        self.addCleanup(node.kill)
        init = {"type": "init", "msg_id": 1, "node_id": "n0", "node_ids": ["n0", "n1"]}
        self.send(node, 8, {"type": "before init", "msg_id": 1})
        self.send(node, 10, init)
        self.assertIn("init_ok", node.stdout.readline())
        return node

    def send(self, node, message_id, body):
        message = {"id": message_id, "src": "c0", "body": body}
        print(json.dumps(message), file=node.stdin, flush=True)

    def test_ignores_requests_from_before_a_restart(self):
        node = self.start_node("exec sleep 100")
        self.send(node, 9, {"type": "old", "msg_id": 2})
        self.send(node, 11, {"type": "new", "msg_id": 3})
        self.assertIn("new", next(line for line in node.stdout if "in_reply_to" in line))

    def test_nothing_listens_on_the_network_of_the_host(self):
        node = self.start_node("exec sleep 100")
        listener = "0201007F:1B58"  # 127.0.1.2:7000
        self.assertIn(listener, pathlib.Path(f"/proc/{node.pid}/net/tcp").read_text())
        self.assertNotIn(listener, pathlib.Path("/proc/self/net/tcp").read_text())

    def test_server_dies_with_the_node(self):
        for stop in [lambda node: node.kill(), lambda node: node.stdin.close()]:
            node = self.start_node("echo $$; exec sleep 100")
            with open(os.pidfd_open(int(node.stderr.readline()))) as server:
                stop(node)
                self.assertTrue(select.select([server], [], [], 60)[0])

    def test_node_exits_with_the_server(self):
        node = self.start_node("exit 7")
        self.assertEqual(node.wait(), 1)
        self.assertEqual(node.stderr.readline(), "sh exited with status 7\n")

    def test_names_the_setting_that_forbids_namespaces(self):
        script = ("print(0, file=open('/proc/sys/user/max_user_namespaces', 'w'), flush=True);"
                  "import tunnel; tunnel.Node([])")  # the limit applies only inside this namespace
        node = subprocess.run(["unshare", "--map-root-user", sys.executable, "-Bc", script],
                              cwd=HERE, capture_output=True, text=True)
        self.assertEqual(node.returncode, 1)
        self.assertRegex(node.stderr, "forbids user namespaces.*sysctl user.max_user_namespaces=")


class ConnectionTest(unittest.TestCase):
    setUpClass = classmethod(skip_if_forbidden)

    def run_eddy(self, *options):
        """Requires a valid test, and returns its history."""
        status, output, history = run_echo_nodes(*options)
        self.assertEqual(status, 0, output)
        return history

    def test_connections_work_without_faults(self):
        self.run_eddy("--time-limit", "2", "--availability", "total")

    def test_connections_break_cleanly_and_a_seed_repeats(self):
        options = ["--nemesis", "partition,loss,duplicate,reorder,kill", "--nemesis-interval", "3",
                   "--time-limit", "20", "--strict"]
        history = self.run_eddy(*options)
        self.assertIn("ConnectionResetError", history)
        self.assertTrue(self.run_eddy(*options) == history)


if __name__ == "__main__":
    unittest.main(verbosity=2)
