#!/usr/bin/env python3
"""Takes offsets from lin-kv, but each node polls only the messages that it accepted itself."""
import wire
mine, commits = {}, {}
def send(b):
    while True:
        n = (yield "lin-kv", {"type": "read", "key": b["key"]}).get("value", 0)
        r = yield "lin-kv", {"type": "cas", "key": b["key"], "from": n, "to": n + 1,
                             "create_if_not_exists": True}
        if r["type"] == "cas_ok": break
    mine.setdefault(b["key"], []).append([n, b["msg"]])
    return {"offset": n}
def poll(b):
    return {"msgs": {key: sorted(record for record in mine.get(key, []) if record[0] >= start)
                     for key, start in b["offsets"].items()}}
def listed(b):
    return {"offsets": {key: commits[key] for key in b["keys"] if key in commits}}
wire.run(send=send, poll=poll, commit_offsets=lambda b: commits.update(b["offsets"]) or {},
         list_committed_offsets=listed)
