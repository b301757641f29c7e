#!/usr/bin/env python3
"""exits_when_idle.py MIN MAX: a lin-kv node that passes all requests to the lin-kv service.
It exits if one arrives after MIN to MAX seconds without any."""
import json, sys, time

clients, last = {}, time.monotonic()
for line in sys.stdin:
    message = json.loads(line)
    dest, body = message["src"], message["body"]
    if body["type"] == "init":
        body = {"type": "init_ok", "in_reply_to": body["msg_id"]}
    elif dest == "lin-kv":
        dest, body["in_reply_to"] = clients[body["in_reply_to"]]
    else:
        if float(sys.argv[1]) <= time.monotonic() - last < float(sys.argv[2]):
            sys.exit("was idle")
        last = time.monotonic()
        clients[message["id"]] = dest, body["msg_id"]
        dest, body["msg_id"] = "lin-kv", message["id"]
    print(json.dumps({"src": message["dest"], "dest": dest, "body": body}), flush=True)
