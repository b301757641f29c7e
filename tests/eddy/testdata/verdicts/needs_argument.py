#!/usr/bin/env python3
"""One program for all challenges: the first argument names the challenge."""
import sys, wire
assert sys.argv[1:] == ["echo"], "usage: needs_argument.py CHALLENGE"
wire.run(echo=lambda b: {"echo": b["echo"]})
