#!/usr/bin/env python3
"""A set that only grows. Each node sends the others all that it has, every 5 s."""
from wire import every, messages, reply, send

elements = set()


def send_all():
    for peer in peers:
        send(me, peer, {"type": "replicate", "value": sorted(elements)})


for src, me, body in messages():
    kind = body["type"]
    if kind == "init":
        peers = [node for node in body["node_ids"] if node != me]
        reply(src, me, body, {"type": "init_ok"})
        every(5, send_all)
    elif kind == "add":
        elements.add(body["element"])
        reply(src, me, body, {"type": "add_ok"})
    elif kind == "read":
        reply(src, me, body, {"type": "read_ok", "value": list(elements)})
    elif kind == "replicate":
        elements.update(body["value"])
