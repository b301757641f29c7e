#!/usr/bin/python3 -B
"""A node for test_tunnel.py. It has each `echo` request echoed by a TCP server on the next node."""

import contextlib
import random
import socket
import threading
import time

import tunnel

PORT = 7000


def echo(connection, client_address):
    """Replies in two writes, so Nagle's algorithm applies. Ends with the client's address."""
    with connection, contextlib.suppress(OSError):
        while data := connection.recv(1 << 16):
            connection.sendall(data[:1])
            connection.sendall(data[1:])
        connection.sendall(client_address.encode())


def accept_forever(listener):
    while True:
        connection, (address, _port) = listener.accept()
        threading.Thread(target=echo, args=(connection, address), daemon=True).start()


def handle(request):
    time.sleep(max(0, ready_at - time.monotonic()))
    try:
        with socket.create_connection((next_address, PORT)) as connection:
            replies = connection.makefile("rb")
            for size in random.choice([[10], [10], [10] * 10, [100_000]]):
                data = random.randbytes(size)
                connection.sendall(data)
                assert replies.read(size) == data
            connection.shutdown(socket.SHUT_WR)
            assert replies.read() == node.address.encode()
    except OSError as error:
        return {"type": "error", "code": 13, "text": type(error).__name__}
    return {"type": "echo_ok", "echo": request["echo"]}


node = tunnel.Node(ports=[PORT])
addresses = list(node.addresses.values())
next_address = addresses[(addresses.index(node.address) + 1) % len(addresses)]
ready_at = time.monotonic() + 0.2  # earlier connections break when the peer starts
listener = socket.create_server((node.address, PORT))
threading.Thread(target=accept_forever, args=(listener,), daemon=True).start()
node.serve(handle)
