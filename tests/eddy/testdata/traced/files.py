#!/usr/bin/env python3
"""A node for broadcast, alone in its cluster, that keeps its values in files: files.py HOW [SETTING...]

    log              appends each value to a log, and syncs it before it replies
    unsynced-log     the same without fsync
    failed-sync-log  the same with an fsync that fails
    other-sync-log   the same with a syncfs of another file system
    rename           writes a new file with all values, syncs it, renames it, and syncs the directory
    unsynced-rename  the same without fsync
    sqlite J S       a table in SQLite, with `PRAGMA journal_mode = J` and `PRAGMA synchronous = S`
"""
import ctypes
import json
import os
import sqlite3
import sys

how = sys.argv[1]


def sync(fd):
    if how == "failed-sync-log":
        ctypes.CDLL(None).fsync(os.open("log", os.O_PATH))
    elif how == "other-sync-log":
        ctypes.CDLL(None).syncfs(os.open("/proc", os.O_RDONLY))
    elif not how.startswith("unsynced"):
        os.fsync(fd)


class Log:
    def __init__(self):
        self.file = open("log", "a+b", buffering=0)
        self.file.seek(0)
        lines = self.file.read().split(b"\n")
        self.values = [int(line) for line in lines[:-1]]
        self.file.truncate(sum(len(line) + 1 for line in lines[:-1]))  # the last one may be torn

    def add(self, value):
        self.values.append(value)
        self.file.write(b"%d\n" % value)
        sync(self.file.fileno())


class Renamed:
    def __init__(self):
        self.values = json.load(open("values")) if os.path.exists("values") else []

    def add(self, value):
        self.values.append(value)
        with open("values.new", "w") as file:
            json.dump(self.values, file)
            file.flush()
            sync(file.fileno())
        os.rename("values.new", "values")
        directory = os.open(".", os.O_RDONLY)
        sync(directory)
        os.close(directory)


class SQLite:
    def __init__(self):
        self.database = sqlite3.connect("database", isolation_level=None)
        self.database.execute("PRAGMA journal_mode = " + sys.argv[2])
        self.database.execute("PRAGMA synchronous = " + sys.argv[3])
        self.database.execute("CREATE TABLE IF NOT EXISTS kept (value INTEGER)")

    def add(self, value):
        self.database.execute("INSERT INTO kept VALUES (?)", (value,))

    @property
    def values(self):
        return [value for value, in self.database.execute("SELECT value FROM kept")]


store = {"log": Log, "rename": Renamed, "sqlite": SQLite}[how.split("-")[-1]]()
for line in sys.stdin:
    request = json.loads(line)
    body = request["body"]
    if body["type"] == "init":
        init_id = request["id"]
    if request["id"] < init_id:
        continue  # sent while this node was dead; the client may have left
    me = body.get("node_id", request["dest"])
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if body["type"] == "broadcast":
        store.add(body["message"])
    if body["type"] == "read":
        reply["messages"] = store.values
    print(json.dumps({"src": me, "dest": request["src"], "body": reply}), flush=True)
