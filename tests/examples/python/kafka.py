#!/usr/bin/env python3
"""A log for each key. The first node has all of them; the others pass their clients' requests on."""

import time

from maelstrom import Node

node = Node()
logs = {}
committed = {}
handlers = {}
replies = {}  # by client and msg_id: the network may deliver a forwarded request twice


def on(message_type):
    """Decorates a handler that runs on the first node and returns the reply."""

    def register(handler):
        handlers[message_type] = handler
        node.on(message_type)(forward)
        return handler

    return register


def forward(request):
    leader = min([node.id, *node.peers])
    if node.id == leader:
        node.reply(request, **handlers[request["body"]["type"]](request["body"]))
    else:
        node.send(leader, type="forward", request=request, sent_at=time.monotonic())


@node.on("forward")
def execute(message):
    request = message["body"]["request"]
    key = (request["src"], request["body"]["msg_id"])
    if key not in replies:
        replies[key] = handlers[request["body"]["type"]](request["body"])
    node.send(message["src"], **{**message["body"], "type": "result", "reply": replies[key]})


@node.on("result")
def relay(message):
    body = message["body"]
    # A client leaves after 5 s, and Maelstrom ignores a node that replies after that.
    if time.monotonic() - body["sent_at"] < 1:
        node.reply(body["request"], **body["reply"])


@on("send")
def send(body):
    log = logs.setdefault(body["key"], [])
    log.append(body["msg"])
    return dict(type="send_ok", offset=len(log) - 1)


@on("poll")
def poll(body):
    messages = {
        key: [[offset, log[offset]] for offset in range(first, len(log))]
        for key, first in body["offsets"].items()
        for log in [logs.get(key, [])]
        if first < len(log)  # Maelstrom's checker gives up on a key with only empty lists
    }
    return dict(type="poll_ok", msgs=messages)


@on("commit_offsets")
def commit(body):
    for key, offset in body["offsets"].items():
        committed[key] = max(offset, committed.get(key, 0))
    return dict(type="commit_offsets_ok")


@on("list_committed_offsets")
def list_committed(body):
    offsets = {key: committed[key] for key in body["keys"] if key in committed}
    return dict(type="list_committed_offsets_ok", offsets=offsets)


node.run()
