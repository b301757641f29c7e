#!/usr/bin/env python3
"""A kafka node with a race: it reserves an offset long before it stores the message, and polls skip the hole.

Each request is a generator that yields requests for lin-kv and receives their replies.
"""
import json
import sys

committed = {}


def send(request):
    key = request["key"]
    while True:
        offset = (yield {"type": "read", "key": key}).get("value", 0)
        cas = {"type": "cas", "key": key, "from": offset, "to": offset + 1, "create_if_not_exists": True}
        if (yield cas)["type"] == "cas_ok":
            break
    for _ in range(12):
        yield {"type": "read", "key": "settings"}
    yield {"type": "write", "key": [key, offset], "value": request["msg"]}
    return {"offset": offset}


def poll(request):
    messages = {}
    for key, first in request["offsets"].items():
        for offset in range(first, (yield {"type": "read", "key": key}).get("value", 0)):
            slot = yield {"type": "read", "key": [key, offset]}
            if "value" in slot:
                messages.setdefault(key, []).append([offset, slot["value"]])
    return {"msgs": messages}


def serve(message):
    request, reply = message["body"], {}
    if request["type"] in ("send", "poll"):
        reply = yield from globals()[request["type"]](request)
    if request["type"] == "commit_offsets":
        committed.update(request["offsets"])
    if request["type"] == "list_committed_offsets":
        reply = {"offsets": {key: committed[key] for key in request["keys"] if key in committed}}
    emit(message["dest"], message["src"], {"type": request["type"] + "_ok", "in_reply_to": request["msg_id"], **reply})


def emit(src, dest, body):
    print(json.dumps({"src": src, "dest": dest, "body": body}), flush=True)


waiting = {}  # requests in progress, by the msg_id of their last request to lin-kv
for msg_id, line in enumerate(sys.stdin):
    message = json.loads(line)
    answer = message["body"] if message["src"] == "lin-kv" else None
    task = waiting.pop(answer["in_reply_to"]) if answer else serve(message)
    try:
        emit(message["dest"], "lin-kv", {**task.send(answer), "msg_id": msg_id})
        waiting[msg_id] = task
    except StopIteration:
        pass
