#!/usr/bin/env python3
"""Builds the nodes, and runs the challenges under Maelstrom. run_all.sh calls this.

Exits with status 0 if every part passes, 1 if one does not, 254 for invalid arguments, and 255 if
the tests cannot start.
"""
import argparse
import collections
import hashlib
import http.client
import io
import os
import re
import shutil
import statistics
import subprocess
import sys
import tarfile
import tempfile
import time
import urllib.request
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
RELEASE_URL = "https://github.com/jepsen-io/maelstrom/releases/download/v0.2.4/maelstrom.tar.bz2"
RELEASE_SHA256 = "301ec71d6b12af0d765edb413f5cf5aa1046b5609bd4e31376a0b549548e5799"
RELEASE_DIRECTORY = ROOT / "build/maelstrom-0.2.4"
# By Debian package, a command that succeeds if it is installed.
REQUIREMENTS = {"default-jre-headless": ["java", "-version"], "gnuplot-nox": ["gnuplot", "--version"],
                "graphviz": ["dot", "-V"], "git": ["git", "--version"]}
NODES = {"echo": "echo", "unique-ids": "unique_ids", "broadcast": "broadcast",
         "g-counter": "g_counter", "kafka": "kafka_log", "txn-rw-register": "txn_rw_register"}
VERDICTS = {0: "valid", 1: "invalid", 2: "unknown"}  # by Maelstrom's exit status
# In results.edn, each figure is the number after its pattern.
FIGURES = {"msgs/op": r":servers\s+\{[^}]*:msgs-per-op",
           "median-ms": r":stable-latencies\s+\{[^}]*\s0\.5",
           "max-ms": r":stable-latencies\s+\{[^}]*,\s+1"}

# `selectors` are the words that select the part, from the most specific: 6b-partition, 6b, 6, ...
Part = collections.namedtuple("Part", "name selectors node options limits")


def fail(text, status=255):
    print(f"run_all: {text}", file=sys.stderr)
    sys.exit(status)


def read_parts():
    for line in (ROOT / "scripts/challenges.txt").read_text().splitlines():
        if line and not line.startswith("#"):
            title, options, limits = (column.split() for column in (line + "|").split("|")[:3])
            name, workload = title[0], options[1]
            yield Part(name, [name, name.split("-")[0], name[0], workload], NODES[workload], options,
                       dict(limit.split("<") for limit in limits))


def parse_arguments():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.error = lambda text: fail(f"{text}; see --help", 254)
    as_list = {"type": lambda text: text.split(","), "action": "extend", "default": []}
    parser.add_argument("--maelstrom", nargs="?", type=Path, metavar="PATH",
                        help="Maelstrom's launcher or directory (default: on the PATH, or downloaded)")
    parser.add_argument("--only", metavar="PART,...", help="run only these parts: 3,5c", **as_list)
    parser.add_argument("--simple", action="store_true", help="run the simple solutions")
    parser.add_argument("--program", metavar="PART=FILE,...", **as_list,
                        help="run other programs in these parts: 3c=./gossip,5=./log")
    arguments = parser.parse_args()
    arguments.program = dict(word.partition("=")[::2] for word in arguments.program)
    for word in [*arguments.only, *arguments.program]:
        if not any(word in part.selectors for part in read_parts()):
            parser.error(f"there is no part '{word}'")
    if arguments.maelstrom and arguments.maelstrom.is_dir():
        arguments.maelstrom /= "maelstrom"
    for path in [arguments.maelstrom, *arguments.program.values()]:
        if path is not None and not shutil.which(os.path.abspath(path)):
            parser.error(f"'{path}' is not an executable file")
    return arguments


def missing_packages():
    return [package for package, command in REQUIREMENTS.items()
            if not shutil.which(command[0]) or subprocess.run(command, capture_output=True).returncode]


def install_requirements():
    if sys.platform == "darwin":  # Homebrew does not put its Java on the PATH
        os.environ["PATH"] = f"/opt/homebrew/opt/openjdk/bin:/usr/local/opt/openjdk/bin:{os.environ['PATH']}"
    if missing := missing_packages():
        subprocess.run([ROOT / "scripts/setup.sh", *missing])
    if missing := missing_packages():
        fail(f"Maelstrom needs Java, gnuplot, Graphviz and Git. Install: {' '.join(missing)}")


def download(url, sha256, directory):
    """Unpacks a release as this directory, completely or not at all."""
    print(f"downloading {url}", flush=True)
    try:
        with urllib.request.urlopen(url, timeout=60) as response:
            data = response.read()
        if hashlib.sha256(data).hexdigest() != sha256:
            raise OSError(f"its SHA-256 is not {sha256}")
        with tempfile.TemporaryDirectory(dir=directory.parent) as work:
            with tarfile.open(fileobj=io.BytesIO(data)) as archive:
                archive.extraction_filter = getattr(tarfile, "data_filter", None)  # since Python 3.12
                archive.extractall(work)
            Path(work, "maelstrom").rename(directory)
    except (OSError, http.client.HTTPException, tarfile.TarError) as error:
        fail(f"cannot download Maelstrom: {error}\nTry again, or download and unpack it yourself, "
             "and run: scripts/run_all.sh --maelstrom PATH")


def find_maelstrom(given):
    found = given or shutil.which("maelstrom")
    if not found and not RELEASE_DIRECTORY.exists():
        download(RELEASE_URL, RELEASE_SHA256, RELEASE_DIRECTORY)
    return Path(found or RELEASE_DIRECTORY / "maelstrom").resolve()  # it looks for its jar nearby


def program_of(part, arguments):
    for selector in part.selectors:
        if selector in arguments.program:
            return Path(arguments.program[selector]).absolute()
    is_simple = arguments.simple and (ROOT / part.node / "simple.cpp").exists()
    return ROOT / "build" / part.node / (f"simple_{part.node}" if is_simple else part.node)


def read_figures(store):
    """Returns Maelstrom's figures, and from its history the median latency of a successful write."""
    results = (store / "results.edn").read_text()
    figures = {name: float(match[1]) for name, pattern in FIGURES.items()
               if (match := re.search(pattern + r"\s+([\d.E-]+)", results))}
    invoked_ns, latencies_ms = {}, collections.defaultdict(list)
    for line in (store / "history.edn").read_text().splitlines():
        op = dict(re.findall(r":(type|f|process|time) :?([\w-]+)", line))
        if op["type"] == "invoke":
            invoked_ns[op["process"]] = int(op["time"])
        elif op["type"] == "ok" and op["f"] in ("add", "send", "txn"):
            latencies_ms[op["f"]].append((int(op["time"]) - invoked_ns[op["process"]]) / 1e6)
    return figures | {f"{f}-p50-ms": statistics.median(times) for f, times in latencies_ms.items()}


def run_test(command, directory):
    """Returns Maelstrom's exit status. Prints a dot every two seconds."""
    directory.mkdir()
    with open(directory / "output.txt", "w") as output:
        test = subprocess.Popen(command, cwd=directory, stdin=subprocess.DEVNULL, stdout=output, stderr=output)
    while True:
        try:
            return test.wait(timeout=2)
        except subprocess.TimeoutExpired:
            print(end=".", flush=True)


def judge(part, status, store):
    """Returns the verdict, and the figures as text."""
    if not (store / "results.edn").exists():
        return "failed", f"Maelstrom exited with status {status}"
    verdict, figures, texts = VERDICTS.get(status, "failed"), read_figures(store), []
    for name in figures | part.limits:
        value = figures.get(name, float("nan"))  # a missing figure meets no limit
        texts.append(f"{name} {value:.0f}" if value >= 100 else f"{name} {value:.3g}")
        if limit := part.limits.get(name):
            is_met = value < float(limit)
            texts[-1] += f" (< {limit})" if is_met else f" (over the limit of {limit})"
            if verdict == "valid" and not is_met:
                verdict = "over limit"
    return verdict, ", ".join(texts)


def main():
    arguments = parse_arguments()
    parts = [part for part in read_parts() if not arguments.only or set(arguments.only) & set(part.selectors)]
    install_requirements()
    RELEASE_DIRECTORY.parent.mkdir(exist_ok=True)
    maelstrom = find_maelstrom(arguments.maelstrom)
    targets = {program_of(part, arguments).name for part in parts if not arguments.program.keys() & part.selectors}
    if targets and subprocess.run([ROOT / "scripts/build.sh", *sorted(targets)]).returncode:
        fail("the build failed")

    results = Path("store/maelstrom", f"{time.strftime('%Y%m%dT%H%M%S')}-{os.getpid()}")
    results.mkdir(parents=True)
    rows, passed = [], 0
    for number, part in enumerate(parts, 1):
        program, directory = program_of(part, arguments), results / part.name
        print(end=f"[{number}/{len(parts)}] {part.name} ", flush=True)
        status = run_test([maelstrom, "test", "--bin", program, *part.options], directory)
        verdict, figures = judge(part, status, directory / "store/latest")
        print("", verdict)
        rows.append(f"{part.name:14} {verdict:10} {program.name:22} {figures}")
        if verdict == "valid":
            passed += 1
        else:
            rows.append(f"{'':25} details: {directory / 'output.txt'}")

    summary = "\n".join([*rows, f"Gossip Glomers: {passed} of {len(parts)} parts pass, judged by Maelstrom\n"])
    (results / "summary.txt").write_text(summary)
    print(f"\n{summary}judge    {maelstrom}\nresults  {results}")
    return int(passed < len(parts))


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        sys.exit(130)
