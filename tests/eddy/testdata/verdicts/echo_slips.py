#!/usr/bin/env python3
"""An echo node with the mistake that its argument names."""
import os, sys, time, wire
count = 0
def init(b):
    if "two_crashes" in sys.argv: b["node_ids"][1]  # it is never meant to run alone
    return {}
def echo(b):
    global count
    count += 1
    print("got", b, file=sys.stderr, flush=True)
    if "two_crashes" in sys.argv and count == 3: b["typo"]
    if "race" in sys.argv: print("WARNING: DATA RACE", file=sys.stderr, flush=True)
    if "daemon" in sys.argv and count == 1 and os.fork() == 0:
        os.setsid()
        os.fork()
        time.sleep(1000)
    return {"echo": b["echo"]}
wire.run(init=init, echo=echo)
