#!/usr/bin/env python3
"""An echo node. For each request it closes eight sockets, while another process waits for their
other ends and logs how many it sees at once. The seed must decide that."""
import os, select, socket, time, wire
def echo(b):
    pairs = [[end.detach() for end in socket.socketpair()] for _ in range(8)]
    if (child := os.fork()) == 0:
        for ours, _ in pairs: os.close(ours)
        waiting = {theirs for _, theirs in pairs}
        while waiting:
            closed = select.select(waiting, [], [])[0]
            os.write(2, b"%d\n" % len(closed))
            waiting -= set(closed)
        os._exit(0)
    time.sleep(0.001)
    for ours, theirs in pairs: os.close(ours), os.close(theirs)
    os.waitpid(child, 0)
    return {"echo": b["echo"]}
wire.run(echo=echo)
