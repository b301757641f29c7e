#!/usr/bin/env python3
"""Returns 0, which nobody wrote, for a key with no value."""
import wire
data = {}
def txn(b):
    for op in b["txn"]:
        if op[0] == "w": data[op[1]] = op[2]
        else: op[2] = data.get(op[1], 0)
    return {"txn": b["txn"]}
wire.run(txn=txn)
