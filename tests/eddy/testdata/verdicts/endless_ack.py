#!/usr/bin/env python3
"""A broadcast node that acknowledges acknowledgements, so each value bounces for ever."""
import json, sys

values = set()
for line in sys.stdin:
    message = json.loads(line)
    body, kind = message["body"], message["body"]["type"]

    def send(dest, **fields):
        print(json.dumps({"src": message["dest"], "dest": dest, "body": fields}), flush=True)

    if kind == "init":
        peers = [node for node in body["node_ids"] if node != body["node_id"]]
    if kind == "broadcast":
        values.add(body["message"])
        for peer in peers:
            send(peer, type="seen", value=body["message"])
    if kind == "seen":
        values.add(body["value"])
        send(message["src"], type="seen", value=body["value"])
    else:
        extra = {"messages": sorted(values)} if kind == "read" else {}
        send(message["src"], type=kind + "_ok", in_reply_to=body["msg_id"], **extra)
