#!/usr/bin/env python3
"""metrics.py: keeps the tables of metrics in the challenges' READMEs, and the README's plot, up to date, by
measuring the nodes in eddy's virtual time. It draws the plot with gnuplot, which it installs if necessary.
With --check, it changes nothing and needs no gnuplot, but fails if a metric is more than 10 % off."""
import argparse
import collections
import json
import math
import re
import shutil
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
        [("Simple", "simple_broadcast", ""),
         ("Optimized", "broadcast", ""),
         ("Simple, `--delivery ideal`", "simple_broadcast", "--delivery ideal"),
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

PLOT = ROOT / "broadcast/tradeoff.svg"
# The plot's SVG contains its measurements after this line, so that --check can compare them.
PLOT_MARKER = "<metadata>scripts/metrics.py drew this plot from the following table.\n"
PLOT_INTERVALS_MS = [50, 150, 250, 400, 600, 900]
PLOT_TABLE = Table(
    TABLES["broadcast"].options + " --delivery ideal",
    ["stable-p50-ms", "msgs/op"],
    [(f"{name} {interval_ms}", program, f"-- --interval-ms {interval_ms}")
     for name, program in [("Simple", "simple_broadcast"), ("Optimized", "broadcast")]
     for interval_ms in PLOT_INTERVALS_MS])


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


def split_at_table(path, marker):
    """Returns the text up to the end of the marker, the table that follows it, and the rest."""
    before, found, rest = path.read_text().partition(marker)
    if not found:
        sys.exit(f"metrics: {path} is missing the line {marker}")
    table = re.match(r"(\|.*\n)*", rest)[0]
    return before + marker, table, rest.removeprefix(table)


def draw_plot(table):
    """Returns the plot as SVG, given the measurements for PLOT_TABLE."""
    if not shutil.which("gnuplot"):
        subprocess.run([ROOT / "scripts/setup.sh", "gnuplot-nox"])
    if not shutil.which("gnuplot"):
        sys.exit("metrics: drawing the plot needs gnuplot")
    rows = "".join(table.replace("|", " ").splitlines(keepends=True)[2:])
    script = f"$data << END\n{rows}END\n" + PLOT.with_suffix(".gnuplot").read_text()
    svg = subprocess.run(["gnuplot"], input=script, stdout=subprocess.PIPE, text=True, check=True).stdout
    return svg.replace("</svg>", f"{PLOT_MARKER}{table}</metadata>\n</svg>")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--check", action="store_true", help="only compare the READMEs with the measurements")
    parser.add_argument("--build", type=Path, help="use the binaries in this directory instead of building")
    arguments = parser.parse_args()
    programs = [row[1] for table in TABLES.values() for row in table.rows]
    if not arguments.build and subprocess.run([ROOT / "scripts/build.sh", "eddy", *programs]).returncode:
        sys.exit("metrics: the build failed")

    stale = []
    outputs = [(ROOT / challenge / "README.md", MARKER, table) for challenge, table in TABLES.items()]
    for path, marker, table in [*outputs, (PLOT, PLOT_MARKER, PLOT_TABLE)]:
        measured = measure_table((arguments.build or ROOT / "build").resolve(), path.parent.name, table)
        before, shown, after = split_at_table(path, marker)
        if not arguments.check:
            path.write_text(draw_plot(measured) if path == PLOT else before + measured + after)
            print(path, measured, sep="\n", flush=True)
        elif not tables_agree(shown, measured):
            stale.append(f"{path} shows\n{shown}but eddy measures\n{measured}\n")
    if stale:
        sys.exit("".join(stale) + "If that is intended, run scripts/metrics.py, and read the text around the tables.")


if __name__ == "__main__":
    main()
