#!/usr/bin/env python3
"""Each node has all accounts, and tells the others the new balances after a transfer."""

from maelstrom import Node

node = Node()
balances = [10] * 5


@node.on("transfer")
def transfer(request):
    source, target, amount = (request["body"][name] for name in ("from", "to", "amount"))
    balances[source] -= amount
    balances[target] += amount
    for peer in node.peers:
        node.send(peer, type="changed", accounts=[[source, balances[source]], [target, balances[target]]])
    node.reply(request, type="transfer_ok")


@node.on("changed")
def changed(message):
    for account, balance in message["body"]["accounts"]:
        balances[account] = balance


@node.on("read")
def read(request):
    node.reply(request, type="read_ok", balances=balances)


node.run()
