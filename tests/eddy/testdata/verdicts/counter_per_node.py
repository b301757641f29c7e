#!/usr/bin/env python3
"""Each node keeps its sum under its own key of seq-kv. A read adds up values that may be stale."""
import wire
mine = 0
def add(b):
    global mine
    mine += b["delta"]
    yield "seq-kv", {"type": "write", "key": wire.me, "value": mine}
    return {}
def read(b):
    total = 0
    for node in wire.nodes:
        total += (yield "seq-kv", {"type": "read", "key": node}).get("value", 0)
    return {"value": total}
wire.run(add=add, read=read)
