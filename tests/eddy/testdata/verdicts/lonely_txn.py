#!/usr/bin/env python3
"""The one-node transaction store, run unchanged on two nodes."""
import wire
data = {}
def txn(b):
    for op in b["txn"]:
        if op[0] == "w": data[op[1]] = op[2]
        else: op[2] = data.get(op[1])
    return {"txn": b["txn"]}
wire.run(txn=txn)
