#!/usr/bin/env python3
"""A counter that goes up and down, as two that only go up. Each node sends the others both, every
5 s, in messages without msg_id, which get a reply all the same."""
from wire import every, messages, reply, send

ups = {}
downs = {}


def send_all():
    for peer in peers:
        send(me, peer, {"type": "merge", "ups": ups, "downs": downs})


def merge(totals, others):
    for node, total in others.items():
        totals[node] = max(totals.get(node, 0), total)


for src, me, body in messages():
    kind = body["type"]
    if kind == "init":
        peers = [node for node in body["node_ids"] if node != me]
        ups[me] = downs[me] = 0
        reply(src, me, body, {"type": "init_ok"})
        every(5, send_all)
    elif kind == "add":
        (ups if body["delta"] > 0 else downs)[me] += abs(body["delta"])
        reply(src, me, body, {"type": "add_ok"})
    elif kind == "read":
        reply(src, me, body, {"type": "read_ok", "value": sum(ups.values()) - sum(downs.values())})
    elif kind == "merge":
        merge(ups, body["ups"])
        merge(downs, body["downs"])
        reply(src, me, body, {"type": "merge_ok"})
    else:
        assert kind == "merge_ok" and body["in_reply_to"] is None
