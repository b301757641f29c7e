#!/usr/bin/env python3
"""Unique ids, made in the way that the argument names."""
import itertools, json, os, queue, sys, threading, wire
count, requests, waiting, prefix = itertools.count(), queue.SimpleQueue(), {}, None
def reply(request, **fields):
    body = request["body"]
    wire.send(request["src"], {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], **fields})
def register_late():
    for msg_id in count:
        request = requests.get()
        wire.send("lin-tso", {"type": "ts", "msg_id": msg_id})
        waiting[msg_id] = queue.SimpleQueue()  # the reply may have come and gone
        reply(request, id=waiting[msg_id].get())
if "registers_late" in sys.argv: threading.Thread(target=register_late).start()
for message in map(json.loads, sys.stdin):
    b = message["body"]
    if b["type"] == "init":
        wire.me = b["node_id"]
        reply(message)
        if "warms_up" in sys.argv: wire.send("lin-tso", {"type": "ts"})
    elif b["type"] == "ts_ok":
        prefix = b["ts"]
        if b["in_reply_to"] in waiting: waiting[b["in_reply_to"]].put(b["ts"])
    elif "registers_late" in sys.argv: requests.put(message)
    elif "warms_up" in sys.argv: reply(message, id=1000 * next(count) + prefix)
    elif "pid" in sys.argv: reply(message, id=[os.getpid(), next(count)])
