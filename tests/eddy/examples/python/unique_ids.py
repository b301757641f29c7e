#!/usr/bin/env python3
"""Generates ids from the node's name and a counter."""

from itertools import count

from maelstrom import Node

node = Node()
numbers = count()


@node.on("generate")
def generate(request):
    node.reply(request, type="generate_ok", id=f"{node.id}-{next(numbers)}")


node.run()
