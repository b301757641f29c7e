#!/usr/bin/python3
"""Shows, without eddy, that PySyncObj can acknowledge a write and then lose it. See README.md.

Three nodes run in this process, with the library's own TCP transport and default settings. A node
only runs when this script calls its doTick(), so leaving that out pauses the node.
"""

import os
import socket
import time

from pysyncobj import FAIL_REASON, SyncObj, SyncObjConf, replicated


class Store(SyncObj):
    def __init__(self, address, addresses):
        super().__init__(address, addresses, SyncObjConf(autoTick=False))
        self.values = {}

    @replicated
    def write(self, key, value):
        self.values[key] = value


def unused_address():
    with socket.create_server(("127.0.0.1", 0)) as server:
        return "%s:%d" % server.getsockname()


def run(nodes, until):
    while not until():
        for node in nodes:
            node.doTick(0.001)


addresses = [unused_address() for _ in range(3)]
nodes = [Store(address, addresses) for address in addresses]

print("The cluster stores enough data to need a snapshot of several chunks.")
for key in range(20):
    nodes[0].write(key, os.urandom(30_000))
run(nodes, until=lambda: all(len(node.values) == 20 for node in nodes))

print("The leader appends x = 1 to its log, and pauses before it replicates the entry.")
old_leader = next(node for node in nodes if node._isLeader())
others = [node for node in nodes if node is not old_leader]
results = []
old_leader.write("x", 1, callback=lambda _, failure: results.append(failure))
old_leader.doTick()

print("The others elect a leader, commit more entries, and compact their logs.")
timed_out = time.monotonic() + 5  # by then, the connections to the old leader are closed
run(others, until=lambda: time.monotonic() > timed_out and any(node._isLeader() for node in others))
for key in "abc":
    others[0].write(key, 0)
run(others, until=lambda: all("c" in node.values for node in others))
for node in others:
    node.forceLogCompaction()
run(others, until=lambda: all(node._getRaftLogSize() == 2 for node in others))

print("The old leader resumes, and receives a snapshot.")
run(nodes, until=lambda: "c" in old_leader.values)
print("The write of x was acknowledged:", results == [FAIL_REASON.SUCCESS])
print("Nodes that have x:", sum("x" in node.values for node in nodes))
