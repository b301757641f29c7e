#!/usr/bin/env python3
"""A counter that holds a lock while it waits for lin-kv, without a timeout."""
import wire
mine, locked = 0, False
def add(b):
    global mine, locked
    if locked: return None
    mine, locked = mine + b["delta"], True
    yield "lin-kv", {"type": "write", "key": wire.me, "value": mine}
    locked = False
    return {}
def read(b):
    total = 0
    for node in wire.nodes:
        total += (yield "lin-kv", {"type": "read", "key": node}).get("value", 0)
    return {"value": total}
wire.run(add=add, read=read)
