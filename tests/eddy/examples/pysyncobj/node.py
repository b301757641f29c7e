#!/usr/bin/python3
"""A node for the lin-kv workload, built on the Raft library PySyncObj. See README.md."""

import argparse
import base64
import json
import os
import pickle
import sys

# The library imports this optional package if it is installed, which triples its start-up time.
sys.modules["cryptography"] = None

from pysyncobj import FAIL_REASON, SyncObj, SyncObjConf, replicated
from pysyncobj.node import Node
from pysyncobj.poller import POLL_EVENT_TYPE
from pysyncobj.transport import Transport

# Maelstrom's error codes. All but CRASH are definite: the operation had no effect, and never will.
CRASH = 13
ABORT = 14
KEY_DOES_NOT_EXIST = 20
PRECONDITION_FAILED = 22

# These commands never reached the log, or another entry was committed in their place. This does not
# hold for LEADER_CHANGED: the old leader may have replicated the command.
DEFINITE_FAILURES = {FAIL_REASON.QUEUE_FULL, FAIL_REASON.MISSING_LEADER, FAIL_REASON.NOT_LEADER,
                     FAIL_REASON.DISCARDED}


class Store(SyncObj):
    """The replicated state machine. Reads also go through the log, to be linearizable."""

    def __init__(self, *args, **kwargs):
        super().__init__(*args, **kwargs)
        self.values = {}

    @replicated
    def perform(self, request):
        key = request["key"]
        if request["type"] == "write":
            self.values[key] = request["value"]
            return {"type": "write_ok"}
        if key not in self.values:
            return {"type": "error", "code": KEY_DOES_NOT_EXIST}
        if request["type"] == "read":
            return {"type": "read_ok", "value": self.values[key]}
        if self.values[key] != request["from"]:
            return {"type": "error", "code": PRECONDITION_FAILED}
        self.values[key] = request["to"]
        return {"type": "cas_ok"}


class StdioTransport(Transport):
    """Replaces the library's TCP transport, and also receives the requests of clients."""

    def __init__(self, self_node, peers):
        super().__init__(None, self_node, peers)
        self._id = self_node.id
        self._store = None
        self._newest_ids = {peer.id: 0 for peer in peers}  # of the messages from each peer
        self._partial_line = b""

    def start(self, store):
        """From now on, store.doTick() handles the input, in the same way as it handles sockets."""
        self._store = store
        store._poller.subscribe(sys.stdin.fileno(), self._read_input, POLL_EVENT_TYPE.READ)
        for name in self._newest_ids:
            self._onNodeConnected(Node(name))

    def send(self, node, message):
        # The receiver uses only the pickle. The other fields are for those who read the trace.
        body = {name: value for name, value in message.items() if isinstance(value, (int, str))}
        if "entries" in message:
            body["entries"] = [index for _command, index, _term in message["entries"]]
        if message.get("serialized"):
            body["type"] = "last_snapshot_chunk" if message["serialized"][2] else "snapshot_chunk"
        body["~pickle"] = base64.b64encode(pickle.dumps(message)).decode()
        self._print(node.id, body)
        return True

    def reply(self, request, body):
        self._print(request["src"], {**body, "in_reply_to": request["body"]["msg_id"]})

    def _print(self, dest, body):
        print(json.dumps({"src": self._id, "dest": dest, "body": body}), flush=True)

    def _read_input(self, descriptor, _events):
        data = os.read(descriptor, 1 << 16)
        if not data:
            sys.exit()
        *lines, self._partial_line = (self._partial_line + data).split(b"\n")
        for message in map(json.loads, lines):
            if message["src"] in self._newest_ids:
                self._on_peer_message(message)
            else:
                self._on_request(message)

    def _on_peer_message(self, message):
        # The library relies on TCP, which never repeats or reorders messages. eddy numbers messages
        # in the order of sending, so this turns both faults into loss, as when a connection breaks.
        if message["id"] > self._newest_ids[message["src"]]:
            self._newest_ids[message["src"]] = message["id"]
            payload = pickle.loads(base64.b64decode(message["body"]["~pickle"]))
            self._onMessageReceived(Node(message["src"]), payload)

    def _on_request(self, request):
        def on_result(reply, failure):
            if failure != FAIL_REASON.SUCCESS:
                code = ABORT if failure in DEFINITE_FAILURES else CRASH
                reply = {"type": "error", "code": code, "text": f"FAIL_REASON {failure}"}
            self.reply(request, reply)

        self._store.perform(request["body"], callback=on_result)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--compact", action="store_true",
                        help="compact the log every 8 entries, instead of every 5,000")
    conf = SyncObjConf(autoTick=False)
    if parser.parse_args().compact:
        conf.logCompactionMinEntries = 8

    init = json.loads(sys.stdin.buffer.raw.readline())  # unbuffered, so it reads nothing more
    self_node = Node(init["body"]["node_id"])
    peers = [Node(name) for name in init["body"]["node_ids"] if name != self_node.id]
    transport = StdioTransport(self_node, peers)
    store = Store(self_node, peers, conf, transport=transport)
    transport.start(store)
    transport.reply(init, {"type": "init_ok"})
    while True:
        store.doTick(conf.autoTickPeriod)


if __name__ == "__main__":
    main()
