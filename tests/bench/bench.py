#!/usr/bin/env python3
"""bench.py nodes|simulation|build [TREE]: measures CPU time (user and system), in this tree or another.

nodes       an echo, compared with a bare loop of nlohmann::json, and an entry of the replication engine.
            Needs the targets bare_loop, echo and broadcast.
simulation  operations that eddy simulates in a second, and what tracing costs.
            Needs the targets eddy and challenges.
build       the build from scratch, and after a change. Works on a copy of the tree, for many minutes.
"""
import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import time

ROUNDS = 3  # other programs only make a round slower, so the fastest one counts


def cpu_s(command, input_file=os.devnull, **options):
    """The CPU time that a command takes, with the processes that it starts."""
    with open(input_file) as stdin, open(os.devnull, "w") as null:
        process = subprocess.Popen(command, stdin=stdin, stdout=null, stderr=null, **options)
        _, status, usage = os.wait4(process.pid, 0)
    if status != 0:
        sys.exit(f"failed: {' '.join(map(str, command))}")
    return usage.ru_utime + usage.ru_stime


def row(what, value, unit):
    print(f"{what:<52} {float(f'{value:.3g}'):10,g} {unit}", flush=True)


def bench_nodes(build, directory):
    def lines(name, bodies):
        init = {"type": "init", "msg_id": 0, "node_id": "n0", "node_ids": ["n0", "n1"]}
        path = directory / name
        with open(path, "w") as file:
            for src, body in [("c0", init), *bodies]:
                file.write(json.dumps({"src": src, "dest": "n0", "body": body}) + "\n")
        return path

    def us_each(program, path, count):
        idle = min(cpu_s([build / program], lines("init", [])) for _ in range(ROUNDS))
        return 1e6 * (min(cpu_s([build / program], path) for _ in range(ROUNDS)) - idle) / count

    count = 100_000
    echoes = lines("echoes", (("c1", {"type": "echo", "msg_id": i, "echo": f"Please echo {i % 128}"})
                              for i in range(1, count + 1)))
    echo = us_each("echo/echo", echoes, count)
    row("an echo", echo, "us")
    row("an echo, compared with a bare loop", echo / us_each("tests/bench/bare_loop", echoes, count), "x")

    for size in (1, 100):
        batches = lines(f"batches-{size}", (
            ("n1", {"type": "replicate", "kind": "increment", "from": 1, "base": first and first + 1,
                    "size": first + size + 1, "runs": [[1, first, *range(first, first + size)]]})
            for first in range(0, count, size)))
        row(f"an entry of the engine, in batches of {size}", us_each("broadcast/broadcast", batches, count), "us")


def bench_simulation(build, directory):
    for workload in ("echo", "unique-ids", "broadcast", "g-counter", "kafka", "txn-rw-register"):
        test = [build / "eddy", "test", "--lockstep", "-w", workload, "--store", directory, "--seed", "1",
                "--node-count", "5", "--rate", "200", "--time-limit", "20", "--consistency-models", "causal"]
        fastest = min(cpu_s(test) for _ in range(ROUNDS))
        results = json.loads((directory / "latest" / "results.json").read_text())
        row(f"{workload}, 5 nodes: operations in a second", results["stats"]["count"] / fastest, "")

    if sys.platform == "linux":
        fuzz = [build / "eddy", "fuzz", "-w", "broadcast", "--seed", "1", "--seeds", "100", "--jobs", "1"]
        traced, lockstep = (min(cpu_s([*fuzz, mode], cwd=directory) for _ in range(ROUNDS))
                            for mode in ("--simulate", "--lockstep"))
        row("100 tests of eddy fuzz, in lockstep", lockstep, "s")
        row("the same traced, compared with lockstep", traced / lockstep, "x")
        bench_shared_processor(build, directory)


def bench_shared_processor(build, directory):
    """Measures elapsed time, so the machine should be idle."""
    def elapsed_s():
        began = time.monotonic()
        cpu_s([build / "eddy", "test", "--simulate", "-w", "echo", "--seed", "1", "--node-count", "1",
               "--rate", "1000", "--time-limit", "5"], cwd=directory)
        return time.monotonic() - began

    os.sched_setaffinity(0, {min(os.sched_getaffinity(0))})
    alone = min(elapsed_s() for _ in range(ROUNDS))
    row("5,000 traced echoes, elapsed", alone, "s")
    rival = subprocess.Popen(["sh", "-c", "while :; do :; done"])
    try:
        row("the same beside a busy process, on one processor", min(elapsed_s() for _ in range(ROUNDS)) / alone, "x")
    finally:
        rival.kill()


def bench_build(tree, directory):
    copy = directory / "tree"
    shutil.copytree(tree, copy, ignore=shutil.ignore_patterns(".git", "build", "build-*", "store"))
    environment = {**os.environ, "CCACHE_DISABLE": "1"}
    cpu_s(["cmake", "--preset", "release", "-DGLOMERS_EDDY=ON"], cwd=copy, env=environment)

    def build(what, *targets, touch=None):
        if touch:
            (copy / touch).touch()
        command = ["cmake", "--build", "build", "--target", *targets]
        row(what, cpu_s(command, cwd=copy, env=environment), "s")

    build("the library and the six nodes", "glomers_testing", "challenges")
    build("eddy", "eddy")
    build("tests and other nodes", "all", "full_tests")
    build("a node, after a change of broadcast.hpp", "broadcast", touch="broadcast/broadcast.hpp")
    build("nodes and eddy, after a change of node.hpp", "challenges", "eddy", touch="common/glomers/node.hpp")


if __name__ == "__main__":
    benches = {"nodes": bench_nodes, "simulation": bench_simulation, "build": bench_build}
    if len(sys.argv) not in (2, 3) or sys.argv[1] not in benches:
        sys.exit(__doc__)
    here = pathlib.Path(__file__).resolve().parents[2]
    tree = pathlib.Path(sys.argv[2]).resolve() if len(sys.argv) == 3 else here
    with tempfile.TemporaryDirectory() as temporary:
        benches[sys.argv[1]](tree if sys.argv[1] == "build" else tree / "build", pathlib.Path(temporary))
