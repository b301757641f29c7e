#!/usr/bin/python3 -B
"""An unmodified Redis server and its Sentinel as a node for the g-set workload. See README.md."""

import pathlib
import re

import redis

import tunnel

REDIS_PORT = 6379
SENTINEL_PORT = 26379

# Maelstrom's error codes.
TEMPORARILY_UNAVAILABLE = 11  # definite: the operation had no effect, and never will
CRASH = 13  # indefinite


def describe(data):
    """Names the first command in the data: an array of strings."""
    match = re.match(rb"\*\d+\r\n\$\d+\r\n([A-Za-z]+)\r\n", data)
    return match[1].decode() if match else "data"


def handle(request):
    """Asks this node's Sentinel for the primary, which may be on the other side of the tunnel."""
    try:
        address, port = sentinel.sentinel_get_master_addr_by_name("cluster")
        with redis.Redis(address, port, socket_timeout=1) as primary:
            if request["type"] == "read":
                return {"type": "read_ok", "value": [int(each) for each in primary.smembers("set")]}
            primary.sadd("set", request["element"])
            return {"type": "add_ok"}
    except redis.ReadOnlyError:
        return {"type": "error", "code": TEMPORARILY_UNAVAILABLE, "text": "not the primary"}
    except redis.RedisError as error:
        return {"type": "error", "code": CRASH, "text": str(error)}


def start(file, settings, *options):
    """Redis stores its role in the configuration file, so a restart must not overwrite it."""
    path = pathlib.Path(file)
    if not path.exists():
        path.write_text("\n".join([f"bind {node.address}", f"bind-source-addr {node.address}",
                                   *settings]))
    node.start(["redis-server", file, *options])


node = tunnel.Node(ports=[REDIS_PORT, SENTINEL_PORT], describe=describe)
first = next(iter(node.addresses.values()))
role = "no one" if node.address == first else f"{first} {REDIS_PORT}"
start("redis.conf", [f"replicaof {role}", "repl-diskless-sync-delay 0", "protected-mode no"])
start("sentinel.conf",
      [f"sentinel monitor cluster {first} {REDIS_PORT} {len(node.addresses) // 2 + 1}",
       "sentinel down-after-milliseconds cluster 1500",  # the default of 30 s outlasts the faults
       "sentinel failover-timeout cluster 3000"],
      "--sentinel")
sentinel = redis.Redis(node.address, SENTINEL_PORT, socket_timeout=1)
node.serve(handle)
