#!/usr/bin/env python3
"""metrics.py: keeps the tables of metrics in the challenges' READMEs up to date, by measuring the nodes
in eddy's virtual time. With --check, it changes nothing, but fails if a metric is more than 10 % off."""
import argparse
import collections
import json
import math
import re
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
TOLERANCE = 0.1
# In each README, the table follows this line.
MARKER = "<!-- scripts/metrics.py writes this table. -->\n"
HEADINGS = {"msgs/op": "Messages/op", "bytes/op": "Bytes/op", "stable-p50-ms": "Median (ms)",
            "stable-max-ms": "Maximum (ms)", "send-p50-ms": "Median send (ms)", "lag-ms": "Lag (ms)",
            "ops": "Operations", "add-p99-ms": "Add, 99th percentile (ms)", "poll-p50-ms": "Median poll (ms)"}

# Each row has a label, a binary and further options for eddy.
Table = collections.namedtuple("Table", "options metrics rows")
TABLES = {
    "broadcast": Table(
        "-w broadcast --rate 100 --latency 100 --node-count 25",
        ["msgs/op", "bytes/op", "stable-p50-ms", "stable-max-ms"],
        [("Simple", "simple_broadcast", "-- --interval-ms 250"),
         ("Optimized", "broadcast", ""),
         ("Simple, `--delivery ideal`", "simple_broadcast", "--delivery ideal -- --interval-ms 250"),
         ("Optimized, `--delivery ideal`", "broadcast", "--delivery ideal"),
         ("Optimized, `--interval-ms 1300`", "broadcast", "-- --interval-ms 1300")]),
    "g_counter": Table(
        "-w g-counter --rate 100",
        ["msgs/op", "bytes/op", "add-p99-ms"],
        [("Simple, challenge 4", "simple_g_counter", "--node-count 3 --nemesis partition"),
         ("Optimized, challenge 4", "g_counter", "--node-count 3 --nemesis partition"),
         ("Simple, 10 ms latency", "simple_g_counter", "--node-count 3 --latency 10"),
         ("Optimized, 10 ms latency", "g_counter", "--node-count 3 --latency 10"),
         ("Simple, 25 nodes", "simple_g_counter", "--node-count 25"),
         ("Optimized, 25 nodes", "g_counter", "--node-count 25")]),
    "kafka_log": Table(
        "-w kafka --rate 1000 --node-count 2 --concurrency 2n",
        ["ops", "msgs/op", "bytes/op", "send-p50-ms", "poll-p50-ms", "lag-ms"],
        [("Simple", "simple_kafka_log", ""),
         ("Optimized", "kafka_log", ""),
         ("Optimized, `--linger-ms 2`", "kafka_log", "-- --linger-ms 2"),
         ("Simple, 10 ms latency", "simple_kafka_log", "--latency 10"),
         ("Optimized, 10 ms latency", "kafka_log", "--latency 10")]),
    "txn_rw_register": Table(
        "-w txn-rw-register --rate 1000 --node-count 2 --concurrency 2n --consistency-models read-committed",
        ["msgs/op", "bytes/op"],
        [("Simple", "simple_txn_rw_register", ""),
         ("Optimized", "txn_rw_register", ""),
         ("Serializable", "serializable_txn_rw_register", "")]),
}


def measure(eddy, program, options):
    """Returns the metrics of one test, by name."""
    with tempfile.TemporaryDirectory() as store:
        test = subprocess.run([eddy, "test", "--lockstep", "--seed", "1", "--time-limit", "20", "--store", store,
                               "--bin", program, *options.split()], capture_output=True, text=True)
        if test.returncode:
            sys.exit(f"{test.stdout}{test.stderr}metrics: {program.name} does not pass with {options}")
        return json.loads(Path(store, "latest/results.json").read_text())["metrics"]


def line_of(cells):
    return f"| {' | '.join(cells)} |\n"


def measure_table(build, challenge, table):
    """Returns the table in Markdown, with two significant digits."""
    text = line_of(["Solution", *(HEADINGS[name] for name in table.metrics)])
    text += "|---|" + "--:|" * len(table.metrics) + "\n"
    for label, program, options in table.rows:
        metrics = measure(build / "eddy", build / challenge / program, f"{table.options} {options}")
        text += line_of([label, *(f"{float(f'{metrics[name]:.2g}'):g}" for name in table.metrics)])
    return text


def tables_agree(shown, measured):
    def cells_agree(a, b):
        try:
            return math.isclose(float(a), float(b), rel_tol=TOLERANCE)
        except ValueError:
            return a == b
    shown, measured = shown.split("|"), measured.split("|")
    return len(shown) == len(measured) and all(map(cells_agree, shown, measured))


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--check", action="store_true", help="only compare the READMEs with the measurements")
    parser.add_argument("--build", type=Path, help="use the binaries in this directory instead of building")
    arguments = parser.parse_args()
    programs = [row[1] for table in TABLES.values() for row in table.rows]
    if not arguments.build and subprocess.run([ROOT / "scripts/build.sh", "eddy", *programs]).returncode:
        sys.exit("metrics: the build failed")

    stale = []
    for challenge, table in TABLES.items():
        readme = ROOT / challenge / "README.md"
        before, marker, rest = readme.read_text().partition(MARKER)
        if not marker:
            sys.exit(f"metrics: {readme} is missing the line {MARKER}")
        shown = re.match(r"(\|.*\n)*", rest)[0]
        measured = measure_table((arguments.build or ROOT / "build").resolve(), challenge, table)
        if not arguments.check:
            readme.write_text(before + marker + measured + rest.removeprefix(shown))
            print(readme, measured, sep="\n")
        elif not tables_agree(shown, measured):
            stale.append(f"{readme} shows\n{shown}but eddy measures\n{measured}\n")
    if stale:
        sys.exit("".join(stale) + "If that is intended, run scripts/metrics.py, and read the text around the tables.")


if __name__ == "__main__":
    main()
