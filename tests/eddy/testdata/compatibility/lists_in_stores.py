#!/usr/bin/env python3
"""Transactions on lists. A list is a value of lww-kv that never changes; where each key's list is,
stands in one value of lin-kv, which a transaction replaces."""
import queue
import threading
from wire import messages, reply, send

replies = queue.Queue()
requests = queue.Queue()
written = 0


def ask(service, body):
    send(me, service, dict(body, msg_id=1))
    return replies.get()


def load(place):
    while True:  # one of the two halves of lww-kv may not have it yet
        result = ask("lww-kv", {"type": "read", "key": place})
        if result["type"] == "read_ok":
            return result["value"]


def store(value):
    global written
    written += 1
    place = "%s-%d" % (me, written)
    ask("lww-kv", {"type": "write", "key": place, "value": value})
    return place


def run(txn):
    before = ask("lin-kv", {"type": "read", "key": "root"}).get("value", [])
    places = dict(before)
    lists = {key: load(places[key]) for _, key, _ in txn if key in places}
    done = []
    for kind, key, value in txn:
        if kind == "append":
            lists[key] = lists.get(key, []) + [value]
        done.append([kind, key, value if kind == "append" else lists.get(key)])
    for key in {key for kind, key, _ in txn if kind == "append"}:
        places[key] = store(lists[key])
    after = ask("lin-kv", {"type": "cas", "key": "root", "from": before, "to": list(places.items()),
                           "create_if_not_exists": True})
    if after["type"] != "cas_ok":
        return {"type": "error", "code": 30, "text": "another transaction was quicker"}
    return {"type": "txn_ok", "txn": done}


def run_all():
    while True:
        src, body = requests.get()
        reply(src, me, body, run(body["txn"]))


for src, me, body in messages():
    if body["type"] == "init":
        reply(src, me, body, {"type": "init_ok"})
        threading.Thread(target=run_all, daemon=True).start()
    elif body["type"] == "txn":
        requests.put((src, body))
    else:
        replies.put(body)
