#!/usr/bin/env python3
"""Passes requests for registers on to lin-kv, or to lww-kv if the argument says so. With the argument `late`, the first
client gets its reply after it has given up."""
import sys
import time
from wire import messages, reply, send

service = "lww-kv" if "lww-kv" in sys.argv else "lin-kv"
requests = []  # clients and bodies

for src, me, body in messages():
    if body["type"] == "init":
        reply(src, me, body, {"type": "init_ok"})
    elif src == service:
        if body["in_reply_to"] == 0 and "late" in sys.argv:
            time.sleep(1.5)
        client, request = requests[body["in_reply_to"]]
        reply(client, me, request, body)
    else:
        send(me, service, dict(body, msg_id=len(requests)))
        requests.append((src, body))
