#!/usr/bin/env python3
"""Each node has all accounts, and tells the others about each transfer."""

from maelstrom import Node

node = Node()
balances = [10] * 5


def move(transfer):
    balances[transfer["from"]] -= transfer["amount"]
    balances[transfer["to"]] += transfer["amount"]


@node.on("transfer")
def transfer(request):
    move(request["body"])
    for peer in node.peers:
        node.send(peer, **{**request["body"], "type": "moved"})
    node.reply(request, type="transfer_ok")


@node.on("moved")
def moved(message):
    move(message["body"])


@node.on("read")
def read(request):
    node.reply(request, type="read_ok", balances=balances)


node.run()
