#!/usr/bin/env python3
"""Logs in lin-kv. Each node keeps its commits to itself. With `messages`, it also polls only its own
messages, and can skip one of those if two replies are reordered."""
import sys, wire
committed, mine = {}, set()
def read(key):
    return (yield "lin-kv", {"type": "read", "key": key}).get("value", [])
def send(b):
    while True:
        log = yield from read(b["key"])
        cas = {"type": "cas", "key": b["key"], "from": log, "to": log + [b["msg"]], "create_if_not_exists": True}
        if (yield "lin-kv", cas)["type"] == "cas_ok":
            mine.add((b["key"], len(log), b["msg"]))
            return {"offset": len(log)}
def poll(b):
    msgs = {}
    for key, start in b["offsets"].items():
        if "messages" in sys.argv: log = sorted(each[1:] for each in mine if each[0] == key)
        else: log = enumerate((yield from read(key)))
        if records := [record for record in log if record[0] >= start]: msgs[key] = records
    return {"msgs": msgs}
def commit_offsets(b):
    committed.update(b["offsets"])
    return {}
wire.run(send=send, poll=poll, commit_offsets=commit_offsets,
         list_committed_offsets=lambda b: {"offsets": committed})
