#!/usr/bin/env python3
"""A correct lin-kv node that passes everything to the lin-kv service. For 50 ms after each 5 s
without requests it answers "try again", as a cluster does during an election."""
import json, sys, time

clients, last, busy_until = {}, time.monotonic(), 0
for line in sys.stdin:
    m = json.loads(line)
    body, dest = m["body"], m["src"]
    if body["type"] == "init":
        body = {"type": "init_ok", "in_reply_to": body["msg_id"]}
    elif dest == "lin-kv":
        dest, body["in_reply_to"] = clients[body["in_reply_to"]]
    else:
        if time.monotonic() > last + 5:
            busy_until = time.monotonic() + 0.05
        last = time.monotonic()
        if last < busy_until:
            body = {"type": "error", "code": 11, "in_reply_to": body["msg_id"]}
        else:
            clients[m["id"]] = dest, body["msg_id"]
            dest, body["msg_id"] = "lin-kv", m["id"]
    print(json.dumps({"src": m["dest"], "dest": dest, "body": body}), flush=True)
