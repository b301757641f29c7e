#!/usr/bin/env python3
"""Nodes for several workloads, each with the bug that the first argument names. eddy has to say what
the bug is, and not only what followed from it."""
import sys
import threading
import traceback
from wire import messages, reply, send

bug = sys.argv[1]
lock = threading.Lock()
never = threading.Event()
total = 0
logs = {}
registers = {}


def add(me, delta):
    global total
    total += delta
    if bug == "waits_for_itself":  # the only thread waits, so nobody reads the reply
        send(me, me, {"type": "merge", "delta": 0, "msg_id": 1})
        never.wait()
    if bug == "holds_lock":
        with lock:
            send(me, me, {"type": "merge", "delta": 0, "msg_id": 1})
            never.wait(5.5)


def handle(src, me, body):
    global total
    kind = body["type"]
    reply_body = {"type": kind + "_ok"}
    if kind == "add":
        add(me, body["delta"])
    elif kind == "merge":
        with lock:
            total += body["delta"]
        return
    elif kind == "read":
        reply_body["value"] = {}["total"] if bug == "throws" else total
    elif kind == "send":
        log = logs.setdefault(body["key"], [])
        reply_body["offset"] = len(log) + (1 << 60 if bug == "far_offsets" else 0)
        log.append([reply_body["offset"], body["msg"]])
    elif kind == "poll":
        reply_body["msgs"] = {key: [] for key in body["offsets"]}
        if bug != "empty_polls":
            reply_body["msgs"] = {key: [message for message in logs[key] if message[0] >= offset]
                                  for key, offset in body["offsets"].items() if key in logs}
        if bug == "no_news" and not reply_body["msgs"]:
            return
    elif kind == "list_committed_offsets":
        reply_body["offsets"] = {}
    elif kind == "txn":
        registers.update({key: value for f, key, value in body["txn"] if f == "w"})
        reply_body["txn"] = [[f, key, registers.get(key)] for f, key, _ in body["txn"] if f == "r"]
    reply(src, me, body, reply_body)


def try_to_handle(*message):
    print("2024/01/31 12:00:00 Received {...}", file=sys.stderr)  # as Maelstrom's Go library does
    try:
        handle(*message)
    except KeyError:
        traceback.print_exc()


if bug == "long_trace":  # as Zig, Rust and Go print it
    sys.exit("error: NoHandlerForInit" + "\n  in a function" * 50)
for message in messages():
    if bug == "holds_lock":
        threading.Thread(target=try_to_handle, args=message).start()
    else:
        try_to_handle(*message)
