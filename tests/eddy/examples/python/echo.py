#!/usr/bin/env python3
"""Replies with what it receives."""

from maelstrom import Node

node = Node()


@node.on("echo")
def echo(request):
    node.reply(request, type="echo_ok", echo=request["body"]["echo"])


node.run()
