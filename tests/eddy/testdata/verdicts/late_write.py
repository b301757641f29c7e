#!/usr/bin/env python3
"""A correct store: n0 runs all transactions. It leaves the first three that write unanswered, and
later applies one of them just after each read that follows a quiet spell."""
import time, wire
data, delayed, delays_left, last_request = {}, [], 3, time.monotonic()

def apply(txn):
    for op in txn:
        if op[0] == "w":
            data[op[1]] = op[2]
        else:
            op[2] = data.get(op[1])

def txn(body):
    global delays_left, last_request
    if wire.me != "n0":
        reply = yield "n0", body
        return {"txn": reply["txn"]}
    was_quiet = time.monotonic() > last_request + 9
    last_request = time.monotonic()
    if delays_left and any(op[0] == "w" for op in body["txn"]):
        delays_left -= 1
        delayed.append(body["txn"])
        return None
    apply(body["txn"])
    if was_quiet and delayed:
        apply(delayed.pop())
    return {"txn": body["txn"]}

wire.run(txn=txn)
