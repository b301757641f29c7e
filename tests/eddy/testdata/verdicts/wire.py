"""A few lines of Maelstrom plumbing shared by the cases. Handlers may be generators:
`answer = yield (destination, body)` sends a request and waits for its reply, for ever."""
import json, sys, types

me, nodes, _waiting, _next = None, [], {}, 0

def send(dest, body):
    print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)

def peers():
    return [n for n in nodes if n != me]

def _finish(request, fields):
    body = request["body"]
    if fields is not None and "msg_id" in body:
        reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], **fields}
        send(request["src"], reply)

def _step(request, task, answer):
    global _next
    try:
        dest, body = task.send(answer)
    except StopIteration as done:
        return _finish(request, done.value)
    _next += 1
    _waiting[_next] = (request, task)
    send(dest, {**body, "msg_id": _next})

def run(**handlers):
    global me, nodes
    for line in sys.stdin:
        message = json.loads(line)
        body = message["body"]
        if "in_reply_to" in body:
            if body["in_reply_to"] in _waiting:
                _step(*_waiting.pop(body["in_reply_to"]), body)
            continue
        if body["type"] == "init":
            me, nodes = body["node_id"], body["node_ids"]
        result = handlers.get(body["type"], lambda b: {})(body)
        if isinstance(result, types.GeneratorType):
            _step(message, result, None)
        else:
            _finish(message, result)
