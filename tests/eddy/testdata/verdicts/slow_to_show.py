#!/usr/bin/env python3
"""A broadcast node or, with `counter`, a counter, whose writes take 15 s to show on other nodes."""
import sys, time, wire
writes = []
def write(b):
    writes.append((0, b))
    for peer in wire.peers(): wire.send(peer, {**b, "type": "copy"})
    return {}
def copy(b):
    writes.append((time.monotonic() + 15, b))
def visible(field):
    return [b[field] for at, b in writes if at < time.monotonic()]
def read(b):
    return {"value": sum(visible("delta"))} if "counter" in sys.argv else {"messages": visible("message")}
wire.run(broadcast=write, add=write, copy=copy, read=read)
