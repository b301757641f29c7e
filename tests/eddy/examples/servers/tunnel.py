"""Runs an unmodified server as a node, and carries its TCP connections through eddy's network.

    node = tunnel.Node(ports=[7000])  # on which the servers connect to each other
    node.start(["server", "--listen", node.address, "--peers", *node.addresses.values()])
    node.serve(handle)                # handle(request) calls the server and returns the reply

Each node has a private network namespace, in which n0 is 127.0.1.1, n1 is 127.0.1.2, and so on. The
server listens on its own address, and the tunnel listens on those of all other nodes:

    n0's server --TCP--> n0's tunnel --eddy's messages--> n1's tunnel --TCP--> n1's server
             (to 127.0.1.2)                                         (from 127.0.1.1)

eddy may lose, repeat and reorder the messages, but the servers see what TCP guarantees: bytes
arrive once and in order, or the connection breaks. Needs Linux and Python 3.9, but not root.
"""

import base64
import ctypes
import fcntl
import functools
import itertools
import json
import math
import os
import select
import shutil
import signal
import socket
import struct
import subprocess
import sys
import threading
import time
import traceback

ACK_DELAY_S = 0.125  # how long an acknowledgement waits for a segment that can carry it
RETRANSMIT_S = 0.25
TIMEOUT_S = 3.0  # how long segments may go unacknowledged before the connections break
MAX_REPLY_DELAY_S = 4.0  # a client leaves after 5 s, and a reply to it would then silence the node


def find_program(name):
    """Looks in bin/ beside this file, which setup_real_software.sh fills, and then on the PATH."""
    unpacked = os.path.join(os.path.dirname(__file__), "bin")
    return shutil.which(name, path=unpacked) or shutil.which(name)


class Node:
    """One server, and the tunnel to its peers. Create it before starting any thread.

    Attributes:
        id: This node's name, such as "n0".
        address: The IP address on which its server must listen.
        addresses: The IP addresses of all nodes by name, in the same order on every node.
    """

    def __init__(self, ports, describe=lambda data: "data"):
        """Enters a private network, and waits for `init`. Exits if the system forbids the former.

        Args:
            ports: The TCP ports on which servers connect to other nodes.
            describe: Given some bytes that a server sent, returns their message type for traces.
        """
        enter_private_network()
        self._describe = describe
        self._poll = select.poll()
        self._on_readable = {}  # by file descriptor
        self._output_lock = threading.Lock()
        self._partial_line = b""

        # After a restart, other messages may come first. The raw stream does not read ahead.
        messages = map(json.loads, sys.stdin.buffer.raw)
        self._init = next(message for message in messages if message["body"]["type"] == "init")
        self.id = self._init["body"]["node_id"]
        names = self._init["body"]["node_ids"]
        self.addresses = {name: f"127.0.1.{i + 1}" for i, name in enumerate(names)}
        self.address = self.addresses[self.id]
        self._peers = {name: _Peer(self, name, ports) for name in names if name != self.id}

    def start(self, command, **environment):
        """Starts a server, which must stay in the foreground. It and the node die together.

        Its output goes to the node's log. Its environment has the keyword arguments and a few fixed
        variables, but none of the user's: even their length can change what a seed does.
        """
        program = find_program(command[0])
        if not program:
            sys.exit(f"cannot find {command[0]}: install it, or add its directory to PATH")
        from_eddy = os.environ.keys() & {"LANG", "TZ", "TMPDIR", "JAVA_TOOL_OPTIONS"}
        environment = {"PATH": "/usr/local/bin:/usr/bin:/bin",
                       **{name: os.environ[name] for name in sorted(from_eddy)}, **environment}
        server = subprocess.Popen(command, executable=program, env=environment, stdout=sys.stderr,
                                  stdin=subprocess.DEVNULL, preexec_fn=_die_with_parent)
        self._watch(os.pidfd_open(server.pid),
                    lambda: sys.exit(f"{command[0]} exited with status {server.wait()}"))

    def serve(self, handle):
        """Replies to `init`, and runs until standard input ends.

        Calls `handle` with the body of each client request, in a new thread, so it may block. It
        must return the body of the reply. If it raises an exception, the node exits.
        """
        self._reply(self._init, {"type": "init_ok"})
        self._watch(sys.stdin.fileno(), lambda: self._read_input(handle))
        links = [peer.link for peer in self._peers.values()]
        while True:
            wait_s = min([link.deadline() for link in links], default=math.inf) - time.monotonic()
            ready = self._poll.poll(None if wait_s == math.inf else max(0, 1000 * wait_s))
            if ready:  # only the first, because handling it may close the others
                self._on_readable[ready[0][0]]()
            for link in links:
                link.run_timers()

    def _read_input(self, handle):
        data = os.read(sys.stdin.fileno(), 1 << 16)
        if not data:
            sys.exit()
        *lines, self._partial_line = (self._partial_line + data).split(b"\n")
        for message in map(json.loads, lines):
            if message["id"] < self._init["id"]:
                continue  # sent before this node restarted
            if message["src"] in self._peers:
                self._peers[message["src"]].link.receive(message["body"])
            else:
                threading.Thread(target=self._answer, args=(message, handle), daemon=True).start()

    def _answer(self, request, handle):
        deadline = time.monotonic() + MAX_REPLY_DELAY_S
        try:
            reply = handle(request["body"])
            if time.monotonic() < deadline:
                self._reply(request, reply)
        except Exception:
            traceback.print_exc()
            os._exit(1)

    def _reply(self, request, body):
        self._send(request["src"], {**body, "in_reply_to": request["body"]["msg_id"]})

    def _send(self, dest, body):
        line = json.dumps({"src": self.id, "dest": dest, "body": body}) + "\n"
        with self._output_lock:
            sys.stdout.write(line)
            sys.stdout.flush()

    def _watch(self, descriptor, on_readable):
        self._on_readable[descriptor] = on_readable
        self._poll.register(descriptor, select.POLLIN)

    def _unwatch(self, descriptor):
        if self._on_readable.pop(descriptor, None):
            self._poll.unregister(descriptor)


class _Peer:
    """Stands in for another node's server: turns connections into segments, and segments back.

    A segment is [connection, kind, argument]. Its kinds are "open" with a port, "data" with base64,
    "end" when the sender has no more data, and "abort".
    """

    def __init__(self, node, name, ports):
        self._node = node
        self._address = node.addresses[name]
        self._new_names = (f"{node.id}.{number}" for number in itertools.count())
        self._sockets = {}  # by the name of the connection
        self._half_closed = set()
        self.link = Link(node.id, node._init["id"], functools.partial(node._send, name),
                         self._on_segment, self._abort_all)
        for port in ports:
            listener = socket.create_server((self._address, port))
            node._watch(listener.fileno(), functools.partial(self._accept, listener, port))

    def _accept(self, listener, port):
        name = next(self._new_names)
        self._add(name, listener.accept()[0])
        self.link.send("open", [name, "open", port])

    def _add(self, name, connection):
        self._sockets[name] = connection
        self._node._watch(connection.fileno(), functools.partial(self._read, name))

    def _read(self, name):
        connection = self._sockets[name]
        try:
            data = connection.recv(1 << 16)
        except OSError:
            return self._abort_both_ends(name)
        if data:
            text = base64.b64encode(data).decode()
            self.link.send(self._node._describe(data), [name, "data", text])
        else:
            self._node._unwatch(connection.fileno())
            self._end_one_direction(name)
            self.link.send("end", [name, "end", None])

    def _on_segment(self, segment):
        name, kind, argument = segment
        if kind != "open" and name not in self._sockets:
            return  # this end has aborted the connection
        try:
            if kind == "open":
                self._add(name, socket.create_connection((self._node.address, argument),
                                                         source_address=(self._address, 0)))
            elif kind == "data":
                self._sockets[name].sendall(base64.b64decode(argument))
            elif kind == "end":
                self._sockets[name].shutdown(socket.SHUT_WR)
                self._end_one_direction(name)
            else:
                self._abort(name)
        except OSError:
            self._abort_both_ends(name)

    def _end_one_direction(self, name):
        if name in self._half_closed:
            self._half_closed.remove(name)
            self._sockets.pop(name).close()
        else:
            self._half_closed.add(name)

    def _abort(self, name):
        """Closes the connection so that the server gets ECONNRESET, not a clean end of file."""
        self._half_closed.discard(name)
        if connection := self._sockets.pop(name, None):
            self._node._unwatch(connection.fileno())
            connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
            connection.close()

    def _abort_both_ends(self, name):
        self._abort(name)
        self.link.send("abort", [name, "abort", None])

    def _abort_all(self):
        for name in list(self._sockets):
            self._abort(name)


class Link:
    """One end of a reliable, ordered channel between two nodes. It does no I/O.

    Within an *epoch*, each end delivers a prefix of the segments that the other has sent. An end
    begins a higher epoch when it starts or times out. The other end joins as soon as it sees it.

    Args:
        name: This node's name. It distinguishes epochs that both ends begin at once.
        first_epoch: A number above those of all earlier epochs. The id of `init` is one, because
            eddy numbers all messages, and every new epoch sends at least one.
        transmit: Sends a message body to the other end.
        deliver: Called with each segment from the other end.
        on_reset: Called when an epoch ends.
        clock: Returns the time in seconds.
    """

    def __init__(self, name, first_epoch, transmit, deliver, on_reset, clock=time.monotonic):
        self._name = name
        self._transmit = transmit
        self._deliver = deliver
        self._on_reset = on_reset
        self._clock = clock
        self._begin([first_epoch, name])
        self._ack_at = clock()  # announces the epoch

    def send(self, message_type, segment):
        """Sends a segment, which may be any JSON value. The type only appears in traces."""
        self._sent_count += 1
        self._unacknowledged[self._sent_count] = segment
        if len(self._unacknowledged) == 1:
            self._restart_timers()
        self._send_message(message_type, [(self._sent_count, segment)])

    def receive(self, body):
        """Handles a message from the other end."""
        if body["epoch"] < self._epoch:
            return self._send_message("reset")
        if body["epoch"] > self._epoch:
            self._on_reset()
            self._begin(body["epoch"])
        for number in [number for number in self._unacknowledged if number <= body["ack"]]:
            del self._unacknowledged[number]
            self._restart_timers()
        for number, segment in body["~segments"]:
            self._ack_at = min(self._ack_at, self._clock() + ACK_DELAY_S)
            if number > self._delivered_count:
                self._out_of_order[number] = segment
        while self._delivered_count + 1 in self._out_of_order:
            self._delivered_count += 1
            self._deliver(self._out_of_order.pop(self._delivered_count))

    def deadline(self):
        """Returns when to call run_timers(), or infinity."""
        return min(self._ack_at, self._retransmit_at, self._time_out_at)

    def run_timers(self):
        now = self._clock()
        if now >= self._time_out_at:
            self._on_reset()
            self._begin([self._epoch[0] + 1, self._name])
            self._send_message("reset")
        elif now >= self._retransmit_at:
            self._retransmit_at = now + RETRANSMIT_S
            self._send_message("retransmit", self._unacknowledged.items())
        elif now >= self._ack_at:
            self._send_message("ack")

    def _begin(self, epoch):
        self._epoch = epoch
        self._sent_count = self._delivered_count = 0
        self._unacknowledged = {}  # segments by number, from 1
        self._out_of_order = {}
        self._ack_at = self._retransmit_at = self._time_out_at = math.inf

    def _restart_timers(self):
        start = self._clock() if self._unacknowledged else math.inf
        self._retransmit_at = start + RETRANSMIT_S
        self._time_out_at = start + TIMEOUT_S

    def _send_message(self, message_type, segments=()):
        self._ack_at = math.inf
        # Traces sort the fields and abbreviate long bodies, so "~" keeps the base64 out of the way.
        self._transmit({"type": message_type, "epoch": self._epoch, "ack": self._delivered_count,
                        "~segments": list(segments)})


_libc = ctypes.CDLL(None, use_errno=True)

# The sysctl settings that forbid namespaces: the value that does so, and one that allows them.
_NAMESPACE_SETTINGS = {
    "kernel.apparmor_restrict_unprivileged_userns": ("1", "0"),
    "kernel.unprivileged_userns_clone": ("0", "1"),
    "user.max_user_namespaces": ("0", "10000"),
    "user.max_net_namespaces": ("0", "10000"),
}


def enter_private_network():
    """Moves this process to a network that has only a loopback interface, or exits with advice."""
    CLONE_NEWUSER, CLONE_NEWNET, SIOCSIFFLAGS, IFF_UP = 0x10000000, 0x40000000, 0x8914, 1
    if sys.platform != "linux":
        sys.exit("the tunnel needs Linux's network namespaces")
    try:
        if _libc.unshare(CLONE_NEWUSER | CLONE_NEWNET) != 0:
            raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))
        with socket.socket() as any_socket:
            fcntl.ioctl(any_socket, SIOCSIFFLAGS, struct.pack("16sH22x", b"lo", IFF_UP))
    except OSError as error:
        sys.exit(f"this system forbids user namespaces ({error.strerror}): {_namespace_advice()}")
    _disable_delayed_acks()


def _disable_delayed_acks():
    """Does `ip route add local 127.0.1.0/24 dev lo table local quickack 1`; see rtnetlink(7).

    The kernel delays acknowledgements in real time, and Nagle's algorithm waits for them.
    """
    TABLE_LOCAL, PROTOCOL_BOOT, SCOPE_HOST, TYPE_LOCAL = 255, 3, 254, 2
    route = struct.pack("BB2x4B4x", socket.AF_INET, 24,
                        TABLE_LOCAL, PROTOCOL_BOOT, SCOPE_HOST, TYPE_LOCAL)
    route += struct.pack("HH4s", 8, 1, socket.inet_aton("127.0.1.0"))  # RTA_DST
    route += struct.pack("HHI", 8, 4, socket.if_nametoindex("lo"))  # RTA_OIF
    route += struct.pack("HHHHI", 12, 8, 8, 15, 1)  # RTA_METRICS, with RTAX_QUICKACK
    RTM_NEWROUTE, NLM_F_REQUEST, NLM_F_CREATE = 24, 0x1, 0x400
    header = struct.pack("IHH8x", 16 + len(route), RTM_NEWROUTE, NLM_F_REQUEST | NLM_F_CREATE)
    with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, socket.NETLINK_ROUTE) as kernel:
        kernel.send(header + route)


def _namespace_advice():
    for name, (forbids, allows) in _NAMESPACE_SETTINGS.items():
        path = "/proc/sys/" + name.replace(".", "/")
        if os.path.exists(path):
            with open(path) as setting:
                if setting.read().strip() == forbids:
                    return f"run `sudo sysctl {name}={allows}`"
    return "in Docker, use --privileged. They are never available in a chroot"


def _die_with_parent():
    PR_SET_PDEATHSIG = 1
    _libc.prctl(PR_SET_PDEATHSIG, signal.SIGKILL)
