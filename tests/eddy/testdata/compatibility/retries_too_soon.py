#!/usr/bin/env python3
"""Sends each value again every 100 ms until the newest request has a reply. With a latency of
100 ms that never happens."""
import itertools
import threading
from wire import every, messages, reply, send

lock = threading.Lock()
ids = itertools.count(1)
waiting = {}  # the newest msg_id of each other node and value
seen = []
others = []


def ask(me, other, value):
    waiting[other, value] = next(ids)
    send(me, other, {"type": "replicate", "message": value, "msg_id": waiting[other, value]})


def ask_again():
    with lock:
        for other, value in waiting:
            ask(me, other, value)


every(0.1, ask_again)
for src, me, body in messages():
    kind = body["type"]
    with lock:
        if kind == "init":
            others = [node for node in body["node_ids"] if node != me]
        elif kind == "replicate_ok":
            waiting = {key: id for key, id in waiting.items() if id != body["in_reply_to"]}
            continue
        elif kind in ("broadcast", "replicate") and body["message"] not in seen:
            seen.append(body["message"])
            for other in others if kind == "broadcast" else []:
                ask(me, other, body["message"])
    reply_body = {"type": kind + "_ok"}
    if kind == "read":
        reply_body["messages"] = seen
    reply(src, me, body, reply_body)
