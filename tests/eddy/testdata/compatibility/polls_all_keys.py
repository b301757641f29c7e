#!/usr/bin/env python3
"""A counter whose node reads all nodes' keys of seq-kv every 100 ms."""
from wire import every, messages, reply, send

totals = {}


def read_all():
    for number, node in enumerate(nodes):
        send(me, "seq-kv", {"type": "read", "key": node, "msg_id": number})


for src, me, body in messages():
    kind = body["type"]
    if kind == "init":
        nodes = body["node_ids"]
        send(me, "seq-kv", {"type": "write", "key": me, "value": 0, "msg_id": -1})
        reply(src, me, body, {"type": "init_ok"})
        every(0.1, read_all)
    elif kind == "add":
        totals[me] = totals.get(me, 0) + body["delta"]
        send(me, "seq-kv", {"type": "write", "key": me, "value": totals[me], "msg_id": -1})
        reply(src, me, body, {"type": "add_ok"})
    elif kind == "read":
        reply(src, me, body, {"type": "read_ok", "value": sum(totals.values())})
    elif kind == "read_ok":
        node = nodes[body["in_reply_to"]]
        totals[node] = max(totals.get(node, 0), body["value"])
