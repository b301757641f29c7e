#!/usr/bin/env python3
"""Echoes, broadcasts, logs and transactions on one node, right but for the slip that the first
argument names."""
import json
import sys
import time
from wire import messages, reply, send

slip = sys.argv[1]
start = time.monotonic()
seen = []
logs = {}

for src, me, body in messages():
    kind = body["type"]
    reply_body = {"type": kind + "_ok"}
    line = json.dumps({"src": me, "dest": src,
                       "body": dict(reply_body, in_reply_to=body["msg_id"])})
    if kind == "echo":
        reply_body["echo"] = body["echo"]
        seen.append(body["echo"])
        if slip == "late" and len(seen) == 2:
            time.sleep(6)  # clients wait 5 s
    elif kind == "broadcast":
        seen.append(body["message"])
    elif kind == "read":
        reply_body["messages"] = seen
    elif kind == "send":
        log = logs.setdefault(body["key"], [])
        reply_body["offset"] = len(log)
        log.append([len(log), str(body["msg"]) if slip == "text_messages" else body["msg"]])
    elif kind == "poll":
        reply_body["msgs"] = {key: logs[key][at:]
                              for key, at in body["offsets"].items() if key in logs}
    elif kind == "commit_offsets" and slip == "no_commits":
        reply_body = {"type": "error", "code": 10, "text": "no handler for commit_offsets"}
    elif kind == "list_committed_offsets":
        reply_body["offsets"] = {}
    elif kind == "txn":  # zero_reads
        reply_body["txn"] = [[f, key, 0 if f == "r" else value] for f, key, value in body["txn"]]

    if kind == "init" and slip == "no_flush":
        print(line)
    elif kind == "init" and slip == "two_on_a_line":
        print(line + line, flush=True)
    elif kind == "init":
        reply(src, me, body, reply_body)
        if slip.startswith("init_ok_twice"):
            time.sleep(0.1 if slip.endswith("late") else 0)
            reply(src, me, body, reply_body)
    elif slip == "text_id":
        send(me, src, dict(reply_body, in_reply_to=str(body["msg_id"])))
    elif slip == "no_id":
        send(me, src, reply_body)
    elif slip == "null_field":
        reply(src, me, body, dict(reply_body, msg_id=None))
        slip = ""
    elif slip == "no_topology_ok" and kind == "topology":
        pass
    elif slip == "empty_line" and len(seen) == 2:
        reply(src, me, body, reply_body)
        print(flush=True)
    elif slip == "no_final_read" and kind == "read" and time.monotonic() - start > 7:
        pass
    else:
        reply(src, me, body, reply_body)
