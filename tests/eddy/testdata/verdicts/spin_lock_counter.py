#!/usr/bin/env python3
"""A counter that takes a lock in lin-kv and tries again at once while the lock is held.
If one message to or from lin-kv is lost, nobody releases the lock and the others ask for ever."""
import wire
def kv(**body): return "lin-kv", body
def add(b):
    lock = kv(type="cas", key="lock", to=1, create_if_not_exists=True, **{"from": 0})
    while (yield lock)["type"] != "cas_ok": pass
    total = (yield kv(type="read", key="sum")).get("value", 0)
    yield kv(type="write", key="sum", value=total + b["delta"])
    yield kv(type="write", key="lock", value=0)
    return {}
def read(b):
    return {"value": (yield kv(type="read", key="sum")).get("value", 0)}
wire.run(add=add, read=read)
