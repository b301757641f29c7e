#!/usr/bin/env python3
"""A log that lists 0 for a key with no commit, which is where a client would start anyway.
It also has a real bug: a message that the network duplicates is appended twice."""
import wire
logs, commits = {}, {}
def ask_owner(here):
    def handler(b):
        if wire.me == "n0": return here(b)
        answer = yield "n0", b
        return {k: v for k, v in answer.items() if k not in ("type", "in_reply_to")}
    return handler
def send(b):
    logs.setdefault(b["key"], []).append(b["msg"])
    return {"offset": len(logs[b["key"]]) - 1}
def poll(b):
    return {"msgs": {k: list(enumerate(logs.get(k, [])))[o:]
                     for k, o in b["offsets"].items() if k in logs}}
def commit(b):
    for k, o in b["offsets"].items(): commits[k] = max(o, commits.get(k, 0))
    return {}
def listed(b):
    return {"offsets": {k: commits.get(k, 0) for k in b["keys"]}}
wire.run(send=ask_owner(send), poll=ask_owner(poll), commit_offsets=ask_owner(commit),
         list_committed_offsets=ask_owner(listed))
