#!/usr/bin/env python3
"""Compares each optimized solution with a simple one, its yardstick, in virtual time.

Each cell of the grid is one `eddy test --lockstep` of either program: 20 s of load from two clients
per node, with a fault that starts or ends every 5 s on average. The table shows both results as
"optimized / yardstick": messages and bytes between servers per operation, the median and the 99th
percentile of a write's latency, and the fraction of operations that succeed.

An optimized mode misses its goal in a cell if it is invalid for its crash tolerance,
takes more than twice the yardstick's messages or four times its bytes, or succeeds less often by more
than 0.02. Modes that make a different trade, and rates below 100, only have to be valid. A test is
inconclusive, and not invalid, if the crashes left nothing to check.

Build the programs first, with `scripts/build.sh all`. Exits with status 1 if a cell misses its goal.
"""
import argparse
import collections
import concurrent.futures
import itertools
import json
import os
import pathlib
import shlex
import shutil
import subprocess
import sys
import tempfile

MAX_MESSAGE_RATIO = 2
MAX_BYTE_RATIO = 4
MAX_OK_SHORTFALL = 0.02
MIN_HELD_RATE = 100  # batching cannot help at a few operations per second
FAULTS = ("none", "partition", "kill", "crash-stop", "pause")

# `command` is a path in the build directory, and the node's options.
Program = collections.namedtuple("Program", "workload command crash_tolerance model is_quiescent",
                                 defaults=[None, True])
Mode = collections.namedtuple("Mode", "optimized yardstick is_held")
Cell = collections.namedtuple("Cell", "rate faults nodes latency_ms seed")

SIMPLE_BROADCAST = Program("broadcast", "broadcast/simple_broadcast", "none")
SIMPLE_KAFKA = Program("kafka", "kafka_log/simple_kafka_log", "durable")
MODES = {
    "broadcast": Mode(Program("broadcast", "broadcast/broadcast", "survivors"), SIMPLE_BROADCAST, True),
    "broadcast-durable": Mode(
        Program("broadcast", "broadcast/broadcast --durable", "durable"), SIMPLE_BROADCAST, False),
    "counter": Mode(
        Program("g-counter", "g_counter/g_counter", "durable"),
        Program("g-counter", "g_counter/simple_g_counter", "survivors", is_quiescent=False), True),
    "kafka": Mode(Program("kafka", "kafka_log/kafka_log", "durable"), SIMPLE_KAFKA, True),
    "kafka-local": Mode(Program("kafka", "kafka_log/kafka_log --acks local", "none"), SIMPLE_KAFKA, False),
    "txn": Mode(
        Program("txn-rw-register", "txn_rw_register/txn_rw_register", "survivors", "causal"),
        Program("txn-rw-register", "txn_rw_register/simple_txn_rw_register", "none", "read-committed"), True),
    "txn-durable": Mode(
        Program("txn-rw-register", "txn_rw_register/txn_rw_register --durable", "durable", "strict-serializable"),
        Program("txn-rw-register", "tests/bench/cas_registers", "durable", "strict-serializable"), True),
}
WRITES = {"broadcast": "broadcast", "g-counter": "add", "kafka": "send", "txn-rw-register": "txn"}

ROOT = pathlib.Path(__file__).resolve().parent.parent
# For the chart in each challenge's directory: the modes, and the names of their lines.
CHARTS = {"broadcast": {"broadcast": "optimized"},
          "g_counter": {"counter": "optimized"},
          "kafka_log": {"kafka": "optimized", "kafka-local": "--acks local"},
          "txn_rw_register": {"txn": "optimized"}}
CHART_GRID = {"modes": [mode for modes in CHARTS.values() for mode in modes], "nodes": [2, 3, 5, 9, 13, 19, 25],
              "latencies": [10], "faults": ["none"], "rates": [100], "seeds": [1]}
# No background, and colours that have enough contrast on both white and black.
CHART_STYLE = """
set terminal svg size 760,300 dynamic font "sans-serif,14" noenhanced
set linetype 1 linecolor "#d9730d" linewidth 2.5 pointtype 5 pointsize 0.5
set linetype 2 linecolor "#2f81f7" linewidth 2.5 pointtype 7 pointsize 0.5
set linetype 3 linecolor "#2ea043" linewidth 2.5 pointtype 9 pointsize 0.6 dashtype 2
grey = "#7d8590"
set border 3 linecolor rgb grey
set tics nomirror textcolor rgb grey
set grid ytics linetype 1 linewidth 0.3 linecolor rgb grey
set key top left reverse Left textcolor rgb grey
set xlabel "nodes" textcolor rgb grey
set xrange [0:26]
set yrange [0:*]
"""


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
    parser.add_argument("--charts", action="store_true",
                        help="redraw the challenge pages' charts, which have a grid of their own; needs gnuplot")
    parser.add_argument("--build", type=pathlib.Path, metavar="DIR", help="the build directory (default: build)",
                        default=ROOT / "build")
    parser.add_argument("--jobs", type=int, default=os.cpu_count(), metavar="N",
                        help="run N tests at a time (default: one per core)")
    arguments = parser.parse_args()
    if arguments.charts:
        if not shutil.which("gnuplot"):
            parser.error("--charts needs gnuplot: run scripts/setup.sh gnuplot-nox")
        vars(arguments).update(CHART_GRID)
    return arguments


def kills_nodes(cell):
    return cell.faults in ("kill", "crash-stop")


def eddy_command(build, program, cell):
    path, *node_options = program.command.split()
    command = [build / "eddy", "test", "--lockstep", "--no-shrink", "-w", program.workload, "--bin", build / path,
               "--time-limit", 20, "--concurrency", "2n", "--rate", cell.rate, "--node-count", cell.nodes,
               "--latency", cell.latency_ms, "--seed", cell.seed]
    if program.model:
        command += ["--consistency-models", program.model]
    if cell.faults != "none":
        command += ["--nemesis", cell.faults, "--nemesis-interval", 5]
    if program.is_quiescent:
        command += ["--quiescent"]
    # `none` promises nothing after a crash, so that verdict is ignored.
    command += ["--crash-tolerance", "durable" if program.crash_tolerance == "durable" else "survivors"]
    return [str(word) for word in command + (["--", *node_options] if node_options else [])]


def measure(build, program, cell):
    """Runs one test, and returns its figures. Latencies are None if no write succeeded."""
    command = eddy_command(build, program, cell)
    with tempfile.TemporaryDirectory() as store:
        run = subprocess.run([*command[:2], "--store", store, *command[2:]], capture_output=True, text=True)
        if run.returncode not in (0, 1, 2):
            raise RuntimeError(f"{shlex.join(command)}\nended with status {run.returncode}:\n{run.stdout}{run.stderr}")
        results = json.loads(pathlib.Path(store, "latest/results.json").read_text())
    writes = results["latencies"].get(WRITES[program.workload], {})
    return {"verdict": "valid" if run.returncode == 0 else "inconclusive" if "inconclusive" in results else "invalid",
            "messages_per_op": results["net"]["servers"]["msgs-per-op"],
            "bytes_per_op": results["net"]["servers"]["bytes-per-op"],
            "write_p50_ms": writes.get("p50"),
            "write_p99_ms": writes.get("p99"),
            "ok_fraction": results["availability"]["ok-fraction"],
            "operations": results["stats"]["count"],
            "command": shlex.join(command)}


def find_misses(mode, cell, ours, theirs):
    must_be_valid = mode.optimized.crash_tolerance != "none" or not kills_nodes(cell)
    missed = {"valid": must_be_valid and ours["verdict"] == "invalid"}
    if mode.is_held and cell.rate >= MIN_HELD_RATE:
        missed["messages"] = ours["messages_per_op"] > MAX_MESSAGE_RATIO * theirs["messages_per_op"]
        missed["bytes"] = ours["bytes_per_op"] > MAX_BYTE_RATIO * theirs["bytes_per_op"]
        missed["ok"] = ours["ok_fraction"] < theirs["ok_fraction"] - MAX_OK_SHORTFALL
    return [goal for goal, is_missed in missed.items() if is_missed]


def format_heading(name, rate):
    mode = MODES[name]
    optimized, yardstick = (program.command.split("/")[-1] for program in (mode.optimized, mode.yardstick))
    note = "" if mode.is_held and rate >= MIN_HELD_RATE else " (costs are only reported)"
    titles = ("messages/op", "bytes/op", "write p50 ms", "write p99 ms", "succeeded")
    return (f"\n{optimized} / {yardstick}, {rate} operations per second{note}\n"
            f"faults     nodes  ms seed" + "".join(f"{title:^17}" for title in titles).rstrip())


def format_row(row):
    text = "{faults:10} {nodes:5} {latency_ms:3} {seed:4}".format(**row)
    for figure, digits in [("messages_per_op", 2), ("bytes_per_op", 0), ("write_p50_ms", 0),
                           ("write_p99_ms", 0), ("ok_fraction", 3)]:
        ours, theirs = ("-" if value is None else f"{value:.{digits}f}"
                        for value in (row["optimized"][figure], row["yardstick"][figure]))
        text += f"{ours:>7} / {theirs:<7}"
    notes = [f"{side} {row[side]['verdict']}" for side in ("optimized", "yardstick") if row[side]["verdict"] != "valid"]
    if row["misses"]:
        notes.append("MISSES: " + ", ".join(row["misses"]))
    return (text + "; ".join(notes)).rstrip()


def print_summary(rows):
    print(f"\n{'mode':18} {'rate':>4} {'cells':>5} {'missed':>6}   messages (median, worst)"
          "   bytes (median, worst)   worst shortfall")
    for (name, rate), group in itertools.groupby(rows, lambda row: (row["mode"], row["rate"])):
        group = list(group)
        text = f"{name:18} {rate:4} {len(group):5} {sum(bool(row['misses']) for row in group):6}"
        for figure, width in [("messages_per_op", 18), ("bytes_per_op", 15)]:
            ratios = sorted(row["optimized"][figure] / row["yardstick"][figure]
                            for row in group if row["yardstick"][figure]) or [float("nan")]
            text += f"{ratios[len(ratios) // 2]:{width}.2f}x {ratios[-1]:6.2f}x"
        shortfall = max(row["yardstick"]["ok_fraction"] - row["optimized"]["ok_fraction"] for row in group)
        print(f"{text}{max(shortfall, 0):18.3f}")
    missed = [row for row in rows if row["misses"]]
    print(f"\n{len(missed)} of {len(rows)} cells miss their goal")
    for row in missed:
        print(f"{', '.join(row['misses'])}: {row['optimized']['command']}")


def draw_chart(path, modes, rows):
    """Plots the messages and the bytes of the modes and their yardstick against the cluster's size."""
    lines = [("simple", next(iter(modes)), "yardstick"), *((name, mode, "optimized") for mode, name in modes.items())]
    script = CHART_STYLE + "set multiplot layout 1,2\n"
    for figure, title in [("messages_per_op", "Messages per operation"), ("bytes_per_op", "Bytes per operation")]:
        script += f'set title "{title}" textcolor rgb grey\n'
        script += "plot " + ", ".join(f'"-" with linespoints title "{name}"' for name, _, _ in lines) + "\n"
        for _, mode, side in lines:
            script += "".join(f"{row['nodes']} {row[side][figure]}\n" for row in rows if row["mode"] == mode) + "e\n"
    path.write_text(subprocess.run(["gnuplot"], input=script, stdout=subprocess.PIPE, text=True, check=True).stdout)
    print(f"drew {path}")


def compare(arguments, pool):
    """Prints each row as soon as it is known, and returns them all."""
    axes = (arguments.rates, arguments.faults, arguments.nodes, arguments.latencies, arguments.seeds)
    grid = [(name, Cell(*values)) for name in arguments.modes for values in itertools.product(*axes)]
    tests = {}  # two modes may share a yardstick
    for name, cell in grid:
        for program in (MODES[name].optimized, MODES[name].yardstick):
            if (program, cell) not in tests:
                tests[program, cell] = pool.submit(measure, arguments.build, program, cell)
    rows = []
    for name, cell in grid:
        mode = MODES[name]
        if sys.stderr.isatty():
            print(f"cell {len(rows) + 1} of {len(grid)}", end="\r", file=sys.stderr, flush=True)
        ours, theirs = tests[mode.optimized, cell].result(), tests[mode.yardstick, cell].result()
        if sys.stderr.isatty():
            print("\033[K", end="", file=sys.stderr, flush=True)
        if not rows or (rows[-1]["mode"], rows[-1]["rate"]) != (name, cell.rate):
            print(format_heading(name, cell.rate))
        rows.append({"mode": name, **cell._asdict(), "optimized": ours, "yardstick": theirs,
                     "misses": find_misses(mode, cell, ours, theirs)})
        print(format_row(rows[-1]), flush=True)
        if arguments.json:
            print(json.dumps(rows[-1]), file=arguments.json, flush=True)
    return rows


def main():
    arguments = parse_arguments()
    if not (arguments.build / "eddy").exists():
        print(f"{arguments.build / 'eddy'} does not exist: run scripts/build.sh all", file=sys.stderr)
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
    if arguments.charts:
        for challenge, modes in CHARTS.items():
            draw_chart(ROOT / challenge / "cost.svg", modes, rows)
    return int(any(row["misses"] for row in rows))


if __name__ == "__main__":
    sys.exit(main())
