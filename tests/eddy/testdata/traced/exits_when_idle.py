#!/usr/bin/env python3
"""A lin-kv node that passes all requests to the lin-kv service.
It exits if one arrives after 9 s without any, as in the recovery of a test."""
import json
import sys
import time

clients, last = {}, time.monotonic()
for line in sys.stdin:
    message = json.loads(line)
    dest, body = message["src"], message["body"]
    if body["type"] == "init":
        body = {"type": "init_ok", "in_reply_to": body["msg_id"]}
    elif dest == "lin-kv":
        dest, body["in_reply_to"] = clients[body["in_reply_to"]]
    else:
        if time.monotonic() - last >= 9:
            sys.exit("was idle")
        last = time.monotonic()
        clients[message["id"]] = dest, body["msg_id"]
        dest, body["msg_id"] = "lin-kv", message["id"]
    print(json.dumps({"src": message["dest"], "dest": dest, "body": body}), flush=True)
