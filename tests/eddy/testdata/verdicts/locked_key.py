#!/usr/bin/env python3
"""A transaction store for one node. After 5 s without requests, the hottest key stays locked."""
import time, wire
data, last, is_locked = {}, time.monotonic(), False
def txn(b):
    global last, is_locked
    is_locked |= time.monotonic() > last + 5
    last = time.monotonic()
    if is_locked and any(op[0] == "w" and op[1] == 9 for op in b["txn"]): return None
    for op in b["txn"]:
        if op[0] == "w": data[op[1]] = op[2]
        else: op[2] = data.get(op[1])
    return {"txn": b["txn"]}
wire.run(txn=txn)
