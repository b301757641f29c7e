#!/usr/bin/env python3
"""test_compare.py BUILD: scripts/compare.py passes a cell that meets its goal, and fails others."""
import json
import pathlib
import subprocess
import sys
import tempfile

build = pathlib.Path(sys.argv[1]).resolve()
script = pathlib.Path(__file__).resolve().parents[2] / "scripts/compare.py"


def compare(optimized, baseline, faults, nodes="2"):
    """Runs one cell with these broadcast programs in the two roles. Returns the status and the misses."""
    with tempfile.TemporaryDirectory() as name:
        directory = pathlib.Path(name)
        (directory / "broadcast").mkdir()
        (directory / "eddy").symlink_to(build / "eddy")
        (directory / "broadcast/broadcast").symlink_to(build / "broadcast" / optimized)
        (directory / "broadcast/simple_broadcast").symlink_to(build / "broadcast" / baseline)
        run = subprocess.run([script, "--build", directory, "--json", directory / "rows", "--modes", "broadcast",
                              "--nodes", nodes, "--latencies", "0", "--faults", faults, "--rates", "100"])
        return run.returncode, json.loads((directory / "rows").read_text())["misses"]


# Seed 1 kills both nodes at the end, which leaves nothing to check.
assert compare("broadcast", "simple_broadcast", "kill") == (0, [])
assert compare("simple_broadcast", "broadcast", "none", nodes="25") == (1, ["messages"])
assert compare("naive_broadcast", "naive_broadcast", "partition") == (1, ["valid"])

sys.path.insert(0, str(script.parent))
from compare import staleness_ms


def history(*operations):
    """One instantaneous operation per millisecond."""
    return [{"type": kind, "process": 0, "time": 10**6 * i, "f": f, "value": value}
            for i, (f, value) in enumerate(operations) for kind in ("invoke", "ok")]


def register(*reads):
    operations = [["w", 7, 1], ["w", 7, 3], *(["r", 7, value] for value in reads)]
    return history(*(("txn", [operation]) for operation in operations))


for value, expected_ms in (0, 2), (1, 1), (3, 0):
    assert staleness_ms("g-counter", {}, history(("add", 1), ("add", 2), ("read", value))) == expected_ms
# In the last case, the second write has lost for good.
for reads, expected_ms in ((None, 3), 1), ((1, 1, 3), 2), ((3, 3), 0), ((1, 1, 1), 0):
    assert staleness_ms("txn-rw-register", {}, register(*reads)) == expected_ms
