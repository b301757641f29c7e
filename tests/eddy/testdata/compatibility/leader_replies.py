#!/usr/bin/env python3
"""Registers that the first node has. The others pass each request on as it came, in the client's
name, and the first node replies to the client."""
from wire import messages, reply, send

registers = {}


def reply_to(request):
    kind, key = request["type"], request["key"]
    if kind == "write":
        registers[key] = request["value"]
    elif key not in registers:
        return {"type": "error", "code": 20, "text": "not found"}
    elif kind == "read":
        return {"type": "read_ok", "value": registers[key]}
    elif registers[key] != request["from"]:
        return {"type": "error", "code": 22, "text": "another value"}
    else:
        registers[key] = request["to"]
    return {"type": kind + "_ok"}


for src, me, body in messages():
    if body["type"] == "init":
        leader = body["node_ids"][0]
        reply(src, me, body, {"type": "init_ok"})
    elif me == leader:
        reply(src, me, body, reply_to(body))
    else:
        send(src, leader, body)
