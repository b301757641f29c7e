#!/usr/bin/env python3
"""Compares each optimized solution with a simple one, its baseline, in virtual time.

Each cell of the grid is one `eddy test --lockstep` of either program: 20 s of load from two clients
per node, with a fault that starts or ends every 5 s on average. The table shows both results as
"optimized / baseline": messages and bytes between servers per operation, the median and the 99th
percentile of a write's latency, staleness, and the fraction of operations that succeed. Staleness is
the longest time from the acknowledgement of a write to the start of a read that provably missed it.

An optimized mode misses its goal in a cell if it is invalid for its crash tolerance,
takes more than twice the baseline's messages or four times its bytes, or succeeds less often by more
than 0.02. Modes that make a different trade, and rates below 100, only have to be valid. A test is
inconclusive, and not invalid, if the crashes left nothing to check.

Build the programs first, with `scripts/build.sh eddy comparison`.
Exits with status 1 if a cell misses its goal.
"""
import argparse
import bisect
import collections
import concurrent.futures
import itertools
import json
import os
import pathlib
import shlex
import statistics
import subprocess
import sys
import tempfile

TIME_LIMIT_S = 20
MAX_MESSAGE_RATIO = 2
MAX_BYTE_RATIO = 4
MAX_OK_SHORTFALL = 0.02
MIN_HELD_RATE = 100  # batching cannot help at a few operations per second
FAULTS = ("none", "partition", "kill", "crash-stop", "pause")
SIDES = ("optimized", "baseline")

# `command` is a path in the build directory, and the node's options.
Program = collections.namedtuple("Program", "workload command crash_tolerance model is_quiescent",
                                 defaults=[None, True])
Mode = collections.namedtuple("Mode", "optimized baseline is_held")
Cell = collections.namedtuple("Cell", "rate faults nodes latency_ms seed clients", defaults=["2n"])

SIMPLE_BROADCAST = Program("broadcast", "broadcast/simple_broadcast", "none")
SIMPLE_KAFKA = Program("kafka", "kafka_log/simple_kafka_log", "durable")
MODES = {
    "broadcast": Mode(Program("broadcast", "broadcast/broadcast", "survivors"), SIMPLE_BROADCAST, True),
    "broadcast-durable": Mode(
        Program("broadcast", "tests/examples/durable_broadcast", "durable"), SIMPLE_BROADCAST, False),
    "counter": Mode(
        Program("g-counter", "g_counter/g_counter", "durable"),
        Program("g-counter", "g_counter/simple_g_counter", "durable", is_quiescent=False), True),
    "kafka": Mode(Program("kafka", "kafka_log/kafka_log", "durable"), SIMPLE_KAFKA, True),
    "txn": Mode(
        Program("txn-rw-register", "txn_rw_register/txn_rw_register", "survivors", "causal"),
        Program("txn-rw-register", "txn_rw_register/simple_txn_rw_register", "none", "read-committed"), True),
    "txn-serializable": Mode(
        Program("txn-rw-register", "txn_rw_register/serializable_txn_rw_register", "durable", "strict-serializable"),
        Program("txn-rw-register", "tests/bench/cas_registers", "durable", "strict-serializable"), True),
}
WRITES = {"broadcast": "broadcast", "g-counter": "add", "kafka": "send", "txn-rw-register": "txn"}

ROOT = pathlib.Path(__file__).resolve().parent.parent


def parse_arguments():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)

    def add_list(option, default, meaning, choices=None):
        def parse(text):
            items = text.split(",")
            if not all(item in choices if choices else item.isdigit() for item in items):
                raise argparse.ArgumentTypeError(f"takes a list of {', '.join(choices or ['whole numbers'])}")
            return items if choices else [int(item) for item in items]
        parser.add_argument(option, type=parse, default=default, metavar="LIST",
                            help=f"{meaning} (default: %(default)s)")

    add_list("--modes", ",".join(MODES), "the optimized modes", MODES)
    add_list("--nodes", "2,3,5,13,25", "cluster sizes")
    add_list("--latencies", "0,10,100", "network latencies in ms")
    add_list("--faults", "none,partition,kill", f"any of {', '.join(FAULTS)}", FAULTS)
    add_list("--rates", "100,5", "operations per second")
    add_list("--seeds", "1", "seeds")
    parser.add_argument("--json", type=argparse.FileType("w"), metavar="FILE",
                        help="also write each row to this file, as a line of JSON")
    parser.add_argument("--build", type=pathlib.Path, metavar="DIR", help="the build directory (default: build)",
                        default=ROOT / "build")
    parser.add_argument("--jobs", type=int, default=os.cpu_count(), metavar="N",
                        help="run N tests at a time (default: one per core)")
    return parser.parse_args()


def eddy_command(build, program, cell):
    path, *node_options = program.command.split()
    command = [build / "eddy", "test", "--lockstep", "--no-shrink", "-w", program.workload, "--bin", build / path,
               "--time-limit", TIME_LIMIT_S, "--concurrency", cell.clients, "--rate", cell.rate,
               "--node-count", cell.nodes, "--latency", cell.latency_ms, "--seed", cell.seed]
    if program.model:
        command += ["--consistency-models", program.model]
    if cell.faults != "none":
        command += ["--nemesis", cell.faults, "--nemesis-interval", 5]
    if program.is_quiescent:
        command += ["--quiescent"]
    # `none` promises nothing after a crash, so that verdict is ignored.
    command += ["--crash-tolerance", "durable" if program.crash_tolerance == "durable" else "survivors"]
    return [str(word) for word in command + (["--", *node_options] if node_options else [])]


def successes(history):
    """Yields each successful op, with the time of its invocation."""
    invoked_ns = {}
    for op in history:
        if op["type"] == "invoke":
            invoked_ns[op["process"]] = op["time"]
        elif op["type"] == "ok":
            yield op, invoked_ns[op["process"]]


def counter_staleness_ns(history):
    """A read that is below the sum of the first k acknowledged adds has missed one of them."""
    sums, times_ns = [0], [0]
    for op, invoked_ns in successes(history):
        if op["f"] == "add":
            sums.append(sums[-1] + op["value"])
            times_ns.append(op["time"])
        elif op["value"] < sums[-1]:
            yield invoked_ns - times_ns[bisect.bisect(sums, op["value"])]


def register_staleness_ns(history):
    """A read has missed the writes that began after the write of its value was acknowledged.

    Only writes that are still read afterwards count, because the others may have lost a conflict.
    """
    last_read_ns = {(key, value): op["time"] for op, _ in successes(history)
                    for kind, key, value in op["value"] if kind == "r"}
    writes = collections.defaultdict(dict)  # by key and value: the times of invocation and acknowledgement
    for op, invoked_ns in successes(history):
        for kind, key, value in op["value"]:
            if kind == "w":
                writes[key][value] = invoked_ns, op["time"]
            elif value is None or value in writes[key]:
                written_ns = -1 if value is None else writes[key][value][1]
                yield from (invoked_ns - end for missed, (start, end) in writes[key].items()
                            if start > written_ns and last_read_ns.get((key, missed), -1) >= invoked_ns)


def staleness_ms(workload, results, history):
    if workload == "broadcast":
        return (results.get("stable-latencies") or {}).get("1")
    if workload == "kafka":
        return 1000 * (results.get("worst-realtime-lag") or {}).get("lag", 0)
    find_ns = counter_staleness_ns if workload == "g-counter" else register_staleness_ns
    return max([0, *find_ns(history)]) / 1e6


def measure(build, program, cell):
    """Runs one test, and returns its figures. Latencies are None if no write succeeded."""
    command = eddy_command(build, program, cell)
    with tempfile.TemporaryDirectory() as store:
        run = subprocess.run([*command[:2], "--store", store, *command[2:]], capture_output=True, text=True)
        if run.returncode not in (0, 1, 2):
            raise RuntimeError(f"{shlex.join(command)}\nended with status {run.returncode}:\n{run.stdout}{run.stderr}")
        results = json.loads(pathlib.Path(store, "latest/results.json").read_text())
        history = [json.loads(line) for line in pathlib.Path(store, "latest/history.jsonl").read_text().splitlines()]
    writes = results["latencies"].get(WRITES[program.workload], {})
    return {"verdict": "valid" if run.returncode == 0 else "inconclusive" if "inconclusive" in results else "invalid",
            "messages_per_op": results["net"]["servers"]["msgs-per-op"],
            "bytes_per_op": results["net"]["servers"]["bytes-per-op"],
            "write_p50_ms": writes.get("p50"),
            "write_p99_ms": writes.get("p99"),
            "staleness_ms": staleness_ms(program.workload, results["workload"], history),
            "stable_p50_ms": (results["workload"].get("stable-latencies") or {}).get("0.5"),
            "ok_fraction": results["availability"]["ok-fraction"],
            "operations": results["stats"]["count"],
            "operations_per_s": results["stats"]["count"] / TIME_LIMIT_S,
            "command": shlex.join(command)}


def find_misses(mode, cell, ours, theirs):
    missed = {"valid": ours["verdict"] == "invalid"}
    if mode.is_held and cell.rate >= MIN_HELD_RATE:
        missed["messages"] = ours["messages_per_op"] > MAX_MESSAGE_RATIO * theirs["messages_per_op"]
        missed["bytes"] = ours["bytes_per_op"] > MAX_BYTE_RATIO * theirs["bytes_per_op"]
        missed["ok"] = ours["ok_fraction"] < theirs["ok_fraction"] - MAX_OK_SHORTFALL
    return [goal for goal, is_missed in missed.items() if is_missed]


def format_heading(name, rate):
    mode = MODES[name]
    optimized, baseline = (program.command.split("/")[-1] for program in (mode.optimized, mode.baseline))
    note = "" if mode.is_held and rate >= MIN_HELD_RATE else " (costs are only reported)"
    titles = ("messages/op", "bytes/op", "write p50 ms", "write p99 ms", "staleness ms", "succeeded")
    return (f"\n{optimized} / {baseline}, {rate} operations per second{note}\n"
            f"faults     nodes  ms seed" + "".join(f"{title:^17}" for title in titles).rstrip())


def format_pair(values, digits):
    return "{:>7} / {:<7}".format(*("-" if value is None else f"{value:.{digits}f}" for value in values))


def format_row(row):
    text = "{faults:10} {nodes:5} {latency_ms:3} {seed:4}".format(**row)
    for figure, digits in [("messages_per_op", 2), ("bytes_per_op", 0), ("write_p50_ms", 0),
                           ("write_p99_ms", 0), ("staleness_ms", 0), ("ok_fraction", 3)]:
        text += format_pair([row[side][figure] for side in SIDES], digits)
    notes = [f"{side} {row[side]['verdict']}" for side in SIDES if row[side]["verdict"] != "valid"]
    if row["misses"]:
        notes.append("MISSES: " + ", ".join(row["misses"]))
    return (text + "; ".join(notes)).rstrip()


def print_summary(rows):
    print(f"\n{'':36}{'messages':^16}{'bytes':^16}{'write p50 ms':^17}{'staleness ms':^17} shortfall\n"
          f"{'mode':18} rate cells missed{'  median   worst' * 2}{'median':^17}{'median':^17}     worst")
    for (name, rate), group in itertools.groupby(rows, lambda row: (row["mode"], row["rate"])):
        group = list(group)
        text = f"{name:18} {rate:4} {len(group):5} {sum(bool(row['misses']) for row in group):6}"
        for figure in "messages_per_op", "bytes_per_op":
            ratios = [row["optimized"][figure] / row["baseline"][figure]
                      for row in group if row["baseline"][figure]] or [float("nan")]
            text += f"{statistics.median_high(ratios):7.2f}x{max(ratios):7.2f}x"
        for figure in "write_p50_ms", "staleness_ms":
            values = ([row[side][figure] for row in group if row[side][figure] is not None] for side in SIDES)
            text += format_pair([statistics.median_high(each or [None]) for each in values], 0)
        shortfall = max(row["baseline"]["ok_fraction"] - row["optimized"]["ok_fraction"] for row in group)
        print(f"{text}{max(shortfall, 0):10.3f}")
    missed = [row for row in rows if row["misses"]]
    print(f"\n{len(missed)} of {len(rows)} cells miss their goal")
    for row in missed:
        print(f"{', '.join(row['misses'])}: {row['optimized']['command']}")


def compare(arguments, pool):
    """Prints each row as soon as it is known, and returns them all."""
    axes = (arguments.rates, arguments.faults, arguments.nodes, arguments.latencies, arguments.seeds)
    grid = [(name, Cell(*values)) for name in arguments.modes for values in itertools.product(*axes)]
    tests = {}  # two modes may share a baseline
    for name, cell in grid:
        for program in (MODES[name].optimized, MODES[name].baseline):
            if (program, cell) not in tests:
                tests[program, cell] = pool.submit(measure, arguments.build, program, cell)
    rows = []
    for name, cell in grid:
        mode = MODES[name]
        if sys.stderr.isatty():
            print(f"cell {len(rows) + 1} of {len(grid)}", end="\r", file=sys.stderr, flush=True)
        ours, theirs = tests[mode.optimized, cell].result(), tests[mode.baseline, cell].result()
        if sys.stderr.isatty():
            print("\033[K", end="", file=sys.stderr, flush=True)
        if not rows or (rows[-1]["mode"], rows[-1]["rate"]) != (name, cell.rate):
            print(format_heading(name, cell.rate))
        rows.append({"mode": name, **cell._asdict(), "optimized": ours, "baseline": theirs,
                     "misses": find_misses(mode, cell, ours, theirs)})
        print(format_row(rows[-1]), flush=True)
        if arguments.json:
            print(json.dumps(rows[-1]), file=arguments.json, flush=True)
    return rows


def main():
    arguments = parse_arguments()
    if not (arguments.build / "eddy").exists():
        print(f"{arguments.build / 'eddy'} does not exist. "
              "Run scripts/build.sh eddy comparison", file=sys.stderr)
        return 254
    pool = concurrent.futures.ThreadPoolExecutor(max(arguments.jobs, 1))
    try:
        rows = compare(arguments, pool)
    except RuntimeError as error:
        print(error, file=sys.stderr)
        return 255
    except KeyboardInterrupt:
        return 130
    finally:
        pool.shutdown(cancel_futures=True)
    print_summary(rows)
    return int(any(row["misses"] for row in rows))


if __name__ == "__main__":
    sys.exit(main())
