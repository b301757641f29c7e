#!/usr/bin/env python3
"""A counter: each node counts its own additions, and tells the others the counts that it knows."""

from maelstrom import Node

node = Node()
counts = {}


@node.on("add")
def add(request):
    counts[node.id] = counts.get(node.id, 0) + request["body"]["delta"]
    node.reply(request, type="add_ok")


@node.on("read")
def read(request):
    node.reply(request, type="read_ok", value=sum(counts.values()))


@node.on("counts")
def merge(message):
    for name, count in message["body"]["counts"].items():
        counts[name] = max(count, counts.get(name, 0))


@node.every(0.5)
def share():
    for peer in node.peers:
        node.send(peer, type="counts", counts=counts)


node.run()
