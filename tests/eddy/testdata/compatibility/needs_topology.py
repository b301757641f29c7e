#!/usr/bin/env python3
"""Tells its neighbours of each value, and has none until somebody names them, once."""
from wire import messages, reply, send

seen = []
neighbours = None

for src, me, body in messages():
    kind = body["type"]
    if kind == "topology":
        assert neighbours is None
        neighbours = body["topology"][me]
    elif kind in ("broadcast", "gossip") and body["message"] not in seen:
        seen.append(body["message"])
        for each in neighbours:
            send(me, each, {"type": "gossip", "message": body["message"]})
    if kind == "read":
        reply(src, me, body, {"type": "read_ok", "messages": seen})
    elif kind != "gossip":
        reply(src, me, body, {"type": kind + "_ok"})
