#!/usr/bin/env python3
"""A node for broadcast, g-set and g-counter, with a bug of choice: node.py BUG

    none           of these: a broadcast node that sends values until they are acknowledged
    sends-once     sends each value to the others once, whether it arrives or not
    reads-then-writes  adds to a counter in seq-kv with a read and a write, instead of cas
    acks-early     stores its set every 100 ms, and replies before that
    two-threads    adds to a counter in two threads that log between reading and writing it
"""
import itertools
import json
import queue
import sys
import threading
import time

bug = sys.argv[1] if len(sys.argv) > 1 else "none"
output = threading.Lock()
ids = itertools.count(1)
callbacks = {}
requests = queue.Queue()
me, peers = "", []
seen, unacknowledged, total = set(), {}, 0


def send(dest, body):
    with output:
        sys.stdout.write(json.dumps({"src": me, "dest": dest, "body": body}) + "\n")
        sys.stdout.flush()


def rpc(dest, body, callback=lambda reply: None):
    body["msg_id"] = next(ids)
    callbacks[body["msg_id"]] = callback
    send(dest, body)


def reply(request, **body):
    body["type"] = request["body"]["type"] + "_ok"
    send(request["src"], dict(body, in_reply_to=request["body"]["msg_id"]))


def spread(value):
    if value in seen:
        return
    seen.add(value)
    for peer in peers:
        unacknowledged[peer, value] = True
        send_value(peer, value)


def send_value(peer, value):
    rpc(peer, {"type": "spread", "value": value}, lambda _: unacknowledged.pop((peer, value), None))


def repeat():
    while bug == "none":
        time.sleep(0.5)
        for peer, value in list(unacknowledged):
            send_value(peer, value)


def store():
    while bug == "acks-early":
        time.sleep(0.1)
        rpc("lin-kv", {"type": "write", "key": me, "value": list(seen)})


def add_in_store(request):
    def write(result):
        value = result.get("value", 0) + request["body"]["delta"]
        rpc("seq-kv", {"type": "write", "key": "total", "value": value}, lambda _: reply(request))

    rpc("seq-kv", {"type": "read", "key": "total"}, write)


def add_in_threads():
    global total
    while True:
        request = requests.get()
        before = total
        print("adding to", before, file=sys.stderr, flush=True)
        total = before + request["body"]["delta"]
        reply(request)


def handle(request):
    global me, peers
    body = request["body"]
    kind = body["type"]
    if "in_reply_to" in body:
        callbacks.pop(body["in_reply_to"])(body)
    elif kind == "init":
        me = body["node_id"]
        peers = [node for node in body["node_ids"] if node != me]
        if bug != "acks-early":
            return reply(request)

        def load(result):
            seen.update(result.get("value", []))
            reply(request)

        rpc("lin-kv", {"type": "read", "key": me}, load)
    elif kind in ("broadcast", "spread"):
        spread(body["message"] if kind == "broadcast" else body["value"])
        reply(request)
    elif kind == "add" and "element" in body:
        seen.add(body["element"])
        reply(request)
    elif kind == "add":
        requests.put(request) if bug == "two-threads" else add_in_store(request)
    elif kind == "read" and bug == "reads-then-writes":
        rpc("seq-kv", {"type": "read", "key": "total"},
            lambda result: reply(request, value=result.get("value", 0)))
    elif kind == "read":
        reply(request, **{"two-threads": {"value": total}, "acks-early": {"value": list(seen)}}.get(
            bug, {"messages": list(seen)}))
    else:
        reply(request)


for job in [repeat, store] + [add_in_threads] * 2:
    threading.Thread(target=job, daemon=True).start()
for line in sys.stdin:
    handle(json.loads(line))
