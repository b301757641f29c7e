#!/usr/bin/env python3
"""A log for one node, with the habits and bugs that its arguments name."""
import sys, time, wire
logs, commits, last_poll = {}, {}, time.monotonic()
def send(b):
    logs.setdefault(b["key"], []).append(b["msg"])
    return {"offset": len(logs[b["key"]]) - 1}
def poll(b):
    global last_poll
    is_final, last_poll = time.monotonic() > last_poll + 9, time.monotonic()
    if is_final and "misses_final_poll" in sys.argv: return {"type": "error", "code": 13}
    # Every requested key is in the reply, even if it has no messages.
    empty = None if "null_lists" in sys.argv else []
    return {"msgs": {key: list(enumerate(logs.get(key, [])))[start:] or empty
                     for key, start in b["offsets"].items()}}
def commit(b):
    for key, offset in b["offsets"].items():
        if offset == 0 and "drops_commit_of_0" in sys.argv or "drops_commits" in sys.argv: continue
        commits[key] = max(offset, commits.get(key, 0))
    return {}
def listed(b):
    return {"offsets": {key: commits.get(key, 0) for key in b["keys"]
                        if key in commits or "lists_0" in sys.argv}}
wire.run(send=send, poll=poll, commit_offsets=commit, list_committed_offsets=listed)
