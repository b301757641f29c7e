#!/usr/bin/env python3
"""All nodes exchange their values with the first one, ten times per second and until they are acknowledged."""

from collections import defaultdict

from maelstrom import Node

node = Node()
values = set()
held = defaultdict(set)  # the values that each neighbour has


@node.on("topology")
def topology(request):
    node.reply(request, type="topology_ok")


@node.on("read")
def read(request):
    node.reply(request, type="read_ok", messages=list(values))


@node.on("broadcast")
def broadcast(request):
    values.add(request["body"]["message"])
    node.reply(request, type="broadcast_ok")


@node.every(0.1)
def share():
    hub = min([node.id, *node.peers]) if node.peers else None
    for peer in node.peers if node.id == hub else [hub] if hub else []:
        if missing := values - held[peer]:
            node.send(peer, type="share", values=list(missing))


@node.on("share")
def take(message):
    new = message["body"]["values"]
    values.update(new)
    held[message["src"]].update(new)
    node.send(message["src"], type="share_ok", values=new)


@node.on("share_ok")
def acknowledged(message):
    held[message["src"]].update(message["body"]["values"])


node.run()
