#!/usr/bin/env python3
"""A workload: five accounts start with 10 each, so the balances must always total 50."""

import json
import random
import sys


def requests():
    yield {"final": {"type": "read"}}
    while True:
        yield {"type": "read"}
        source, target = random.sample(range(5), 2)
        yield {"type": "transfer", "from": source, "to": target, "amount": random.randint(1, 5)}


def violations(history):
    for op in history:
        if op["f"] == "read" and op["type"] == "ok":
            balances = op["value"]["balances"]
            if sum(balances) != 50:
                yield f"wrong-sum: #{op['index']} read {balances}, totalling {sum(balances)}"


if sys.argv[1] == "requests":
    random.seed(sys.argv[2])
    for request in requests():
        print(json.dumps(request))
if sys.argv[1] == "check":
    for violation in violations(map(json.loads, sys.stdin)):
        print(violation)
