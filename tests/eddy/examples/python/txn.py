#!/usr/bin/env python3
"""Transactions that run on one node. The others get their writes; of two writes to a key, the later one stays."""

from maelstrom import Node

node = Node()
registers = {}  # a version, that is a time and a node, and the value for each key
clock = 0
unacknowledged = {}  # the writes of a transaction, by peer and time


def apply(writes):
    for key, version, value in writes:
        if tuple(version) > registers.get(key, ((0, ""),))[0]:
            registers[key] = (tuple(version), value)


@node.on("txn")
def txn(request):
    global clock
    clock += 1
    results, writes = [], {}
    for operation, key, value in request["body"]["txn"]:
        if operation == "w":
            writes[key] = value
        else:
            value = writes.get(key, registers.get(key, (None, None))[1])
        results.append([operation, key, value])
    changes = [[key, [clock, node.id], value] for key, value in writes.items()]
    apply(changes)
    for peer in node.peers if changes else []:
        unacknowledged[peer, clock] = changes
        node.send(peer, type="writes", time=clock, writes=changes)
    node.reply(request, type="txn_ok", txn=results)


@node.on("writes")
def writes(message):
    global clock
    clock = max(clock, message["body"]["time"])
    apply(message["body"]["writes"])
    node.send(message["src"], type="writes_ok", time=message["body"]["time"])


@node.on("writes_ok")
def acknowledged(message):
    unacknowledged.pop((message["src"], message["body"]["time"]), None)


@node.every(2)
def resend():
    for (peer, time), changes in unacknowledged.items():
        node.send(peer, type="writes", time=time, writes=changes)


node.run()
