#!/usr/bin/env python3
"""A broadcast node or a counter whose writes take 15 s to become visible."""
import sys, time, wire
writes = []
def write(b):
    writes.append((time.monotonic() + 15, b))
    return {}
def visible(field):
    return [b[field] for at, b in writes if at < time.monotonic()]
def read(b):
    return {"value": sum(visible("delta"))} if "g-counter" in sys.argv else {"messages": visible("message")}
wire.run(broadcast=write, add=write, read=read)
