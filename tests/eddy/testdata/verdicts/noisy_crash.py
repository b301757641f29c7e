#!/usr/bin/env python3
"""Logs each request to stderr, as most hand-written node libraries do, and crashes on the third."""
import sys, wire
count = 0
def echo(b):
    global count
    print("got", b, file=sys.stderr, flush=True)
    count += 1
    return {"echo": b["echo"] if count < 3 else b["missing"]}
wire.run(echo=echo)
