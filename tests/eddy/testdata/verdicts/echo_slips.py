#!/usr/bin/env python3
"""An echo node with the mistake that its argument names."""
import os, queue, sys, threading, time, wire
count = 0
def init(b):
    if "two_crashes" in sys.argv: b["node_ids"][1]  # it is never meant to run alone
    if "thread_dies" in sys.argv: threading.Thread(target=lambda: b["neighbours"]).start()
    if "noisy" in sys.argv:
        print("RPCError: key does not exist; starting empty", file=sys.stderr)
        threading.Thread(target=lambda: queue.Queue().get_nowait()).start()
    if "waits_in_init" in sys.argv:
        wire.send("seq-kv", {"type": "write", "key": "ready", "value": 1, "msg_id": 1})
        time.sleep(1000)
    return {}
def echo(b):
    global count
    count += 1
    print("got", b, file=sys.stderr, flush=True)
    if "two_crashes" in sys.argv and count == 3: b["typo"]
    if "skips_one" in sys.argv and count == 1: return None
    if "dies_slowly" in sys.argv:
        time.sleep(0.9)
        sys.exit(1)
    if "small_buffer" in sys.argv: sys.exit("error: input buffer is full")
    if "race" in sys.argv:
        print("WARNING: DATA RACE\nWrite at 0x00c00001c030 by goroutine 7:", file=sys.stderr, flush=True)
    if "daemon" in sys.argv and count == 1 and os.fork() == 0:
        os.setsid()
        os.fork()
        time.sleep(1000)
    return {"echo": b["echo"]}
if "slow_start" in sys.argv: time.sleep(12)
wire.run(init=init, echo=echo)
