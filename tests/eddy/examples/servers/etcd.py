#!/usr/bin/python3 -B
"""An unmodified etcd server as a node for the lin-kv workload. See README.md."""

import argparse
import base64
import http.client
import json
import re

import tunnel

CLIENT_PORT = 2379
PEER_PORT = 2380

# Maelstrom's error codes. All but CRASH are definite: the operation had no effect, and never will.
TEMPORARILY_UNAVAILABLE = 11
CRASH = 13
KEY_DOES_NOT_EXIST = 20
PRECONDITION_FAILED = 22

RAFT_MESSAGE_TYPES = {2: "MsgProp", 3: "MsgApp", 4: "MsgAppResp", 5: "MsgVote", 6: "MsgVoteResp",
                      8: "MsgHeartbeat", 9: "MsgHeartbeatResp", 15: "MsgReadIndex",
                      16: "MsgReadIndexResp", 17: "MsgPreVote", 18: "MsgPreVoteResp"}


def describe(data):
    """Names the first Raft message in the data. It is a 64-bit length, followed by a protobuf."""
    match = re.search(rb"\0{6}..\x08(.)\x10", data, re.DOTALL)
    return RAFT_MESSAGE_TYPES.get(match and ord(match[1]), "data")


def encode(value):
    return base64.b64encode(json.dumps(value).encode()).decode()


def call(method, **arguments):
    """Calls etcd's key-value API through its JSON gateway."""
    connection = http.client.HTTPConnection(node.address, CLIENT_PORT, timeout=4)
    try:
        connection.request("POST", f"/v3/kv/{method}", json.dumps(arguments))
        response = connection.getresponse()
        if response.status != http.HTTPStatus.OK:
            raise http.client.HTTPException(response.read().decode())
        return json.load(response)
    finally:
        connection.close()


def perform(request):
    key = encode(request["key"])
    if request["type"] == "read":
        result = call("range", key=key, serializable=options.serializable)
        if "kvs" not in result:
            return {"type": "error", "code": KEY_DOES_NOT_EXIST}
        return {"type": "read_ok", "value": json.loads(base64.b64decode(result["kvs"][0]["value"]))}
    if request["type"] == "write":
        call("put", key=key, value=encode(request["value"]))
        return {"type": "write_ok"}
    result = call("txn",
                  compare=[{"key": key, "target": "VALUE", "value": encode(request["from"])}],
                  success=[{"request_put": {"key": key, "value": encode(request["to"])}}])
    if not result.get("succeeded"):
        return {"type": "error", "code": PRECONDITION_FAILED}
    return {"type": "cas_ok"}


def handle(request):
    try:
        return perform(request)
    except ConnectionRefusedError:  # etcd never saw the request
        return {"type": "error", "code": TEMPORARILY_UNAVAILABLE, "text": "etcd is starting"}
    except (OSError, http.client.HTTPException) as error:  # a write may still be committed
        return {"type": "error", "code": CRASH, "text": str(error)}


parser = argparse.ArgumentParser(description=__doc__, epilog="Other options are passed to etcd.")
parser.add_argument("--serializable", action="store_true", help="read without consulting a quorum")
options, etcd_options = parser.parse_known_args()

node = tunnel.Node(ports=[PEER_PORT], describe=describe)
peer_urls = {name: f"http://{address}:{PEER_PORT}" for name, address in node.addresses.items()}
client_url = f"http://{node.address}:{CLIENT_PORT}"
node.start(["etcd", "--name", node.id, "--logger", "zap",
            "--initial-cluster", ",".join(f"{name}={url}" for name, url in peer_urls.items()),
            "--listen-peer-urls", peer_urls[node.id],
            "--initial-advertise-peer-urls", peer_urls[node.id],
            "--listen-client-urls", client_url, "--advertise-client-urls", client_url,
            *etcd_options],
           GOMAXPROCS="1")  # fewer threads to trace
node.serve(handle)
