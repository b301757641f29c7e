#!/usr/bin/env python3
"""gives_no_answer.py HOW: nodes whose mistakes leave little in a history.

only-n0   broadcast, kafka: the other nodes ignore all requests
wedge     unique-ids: ignores all requests after a restart
reset     unique-ids: counts from 0 again after a restart
"""
import json
import os
import sys

how, count = sys.argv[1], 0
logs = {}
has_restarted = os.path.exists("started")
open("started", "w").close()

for line in sys.stdin:
    message = json.loads(line)
    me, body = message["dest"], message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if body["type"] not in ("init", "topology"):
        if (how == "only-n0" and me != "n0") or (how == "wedge" and has_restarted):
            continue
    if body["type"] == "generate":
        count += 1
        reply["id"] = f"{me}-{count}"
    elif body["type"] == "broadcast":
        with open("values", "a") as file:
            print(body["message"], file=file)
    elif body["type"] == "read":
        reply["messages"] = [int(value) for value in open("values")] if os.path.exists("values") else []
    elif body["type"] == "send":
        log = logs.setdefault(body["key"], [])
        reply["offset"] = len(log)
        log.append([len(log), body["msg"]])
    elif body["type"] == "poll":
        reply["msgs"] = {key: logs.get(key, [])[start:] for key, start in body["offsets"].items()}
    elif body["type"] == "list_committed_offsets":
        reply["offsets"] = {}
    print(json.dumps({"src": me, "dest": message["src"], "body": reply}), flush=True)
