#!/usr/bin/env python3
"""challenges.py: runs the parts in challenges.txt under eddy or Maelstrom. It implements
run_all.sh, whose --help describes the options.

The exit status is 0 if every part passes, 1 if a part fails, 2 if eddy finds a part inconclusive,
254 for invalid arguments, and 255 if the tests cannot start.
"""
import argparse
import collections
import hashlib
import http.client
import io
import os
import re
import shlex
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
CHALLENGES = ROOT / "scripts/challenges.txt"
RELEASE_URL = "https://github.com/jepsen-io/maelstrom/releases/download/v0.2.4/maelstrom.tar.bz2"
RELEASE_SHA256 = "301ec71d6b12af0d765edb413f5cf5aa1046b5609bd4e31376a0b549548e5799"
RELEASE_DIRECTORY = ROOT / "build/maelstrom-0.2.4"
# For each Debian package that Maelstrom needs, a command that succeeds if it is installed.
REQUIREMENTS = {"default-jre-headless": ["java", "-version"], "gnuplot-nox": ["gnuplot", "--version"],
                "graphviz": ["dot", "-V"], "git": ["git", "--version"]}
NODES = {"echo": "echo", "unique-ids": "unique_ids", "broadcast": "broadcast",
         "g-counter": "g_counter", "kafka": "kafka_log", "txn-rw-register": "txn_rw_register"}
VERDICTS = {0: "valid", 1: "invalid", 2: "unknown"}  # by Maelstrom's exit status
# In results.edn, each metric is the number that follows its pattern.
METRICS = {"msgs/op": r":servers\s+\{[^}]*:msgs-per-op",
           "stable-p50-ms": r":stable-latencies\s+\{[^}]*\s0\.5",
           "stable-max-ms": r":stable-latencies\s+\{[^}]*,\s+1"}
# The fields in which Maelstrom's checkers say what is wrong.
REASON_FIELDS = (":error :lost-count :lost :duplicated-count :duplicated :final-reads :acceptable :errors "
                 ":bad-error-types :anomaly-types :anomalies :ok-fraction").split()
EDN_TOKEN = re.compile(r'''"(?:\\.|[^"\\])*"|(?:#[\w.]*)?[{[(]|[}\])]|[^\s,"{}[\]()]+''')

# `selectors` are the words that select the part, most specific first: 6b-partition, 6b, 6, ...
Part = collections.namedtuple("Part", "name selectors node options limits")


def fail(text, status=255):
    print(f"run_all: {text}", file=sys.stderr)
    sys.exit(status)


def read_parts():
    for line in CHALLENGES.read_text().splitlines():
        if line and not line.startswith("#"):
            title, options, limits = (column.split() for column in (line + "|").split("|")[:3])
            name, workload = title[0], options[1]
            yield Part(name, [name, name.split("-")[0], name[0], workload], NODES[workload], options,
                       dict(limit.split("<") for limit in limits))


def parse_arguments(words):
    parser = argparse.ArgumentParser(usage="%(prog)s [OPTION...]", description=__doc__, allow_abbrev=False)
    parser.error = lambda text: fail(f"{text}; see --help", 254)
    parser.add_argument("--only", type=lambda text: text.split(","), action="extend", default=[])
    parser.add_argument("--program", action="append", default=[])
    parser.add_argument("--maelstrom", nargs="?", const="")
    for flag in "--simple", "--eddy", "--lockstep", "--quick":
        parser.add_argument(flag, action="store_true")
    end = words.index("--") if "--" in words else len(words)
    arguments = parser.parse_args(words[:end])

    arguments.eddy_options = [*(["--lockstep"] if arguments.lockstep else []),
                              *(["--time-limit", "5"] if arguments.quick else []), *words[end + 1:]]
    if arguments.maelstrom is None:
        arguments.eddy = arguments.eddy or arguments.eddy_options or not shutil.which("maelstrom")
    elif arguments.eddy or arguments.eddy_options:
        parser.error("--maelstrom cannot be combined with eddy's options")
    if arguments.maelstrom and os.path.isdir(arguments.maelstrom):
        arguments.maelstrom += "/maelstrom"

    arguments.commands = {}  # by selector
    for choice in arguments.program:
        selector, _, command = choice.partition("=")
        try:
            program, *node_arguments = shlex.split(command)
        except ValueError:
            parser.error(f"--program takes PART=PROGRAM, not '{choice}'")
        arguments.commands[selector] = Path(os.path.abspath(program)), *node_arguments
    for selector in [*arguments.only, *arguments.commands]:
        if not any(selector in part.selectors for part in read_parts()):
            fail(f"there is no part '{selector}'; scripts/challenges.txt lists them", 254)
    others = [command[0] for command in arguments.commands.values() if not is_in_project(command[0])]
    for path in [arguments.maelstrom, *others]:
        if path and not shutil.which(os.path.abspath(path)):
            advice = "; try chmod +x" if os.path.isfile(path) else ""
            fail(f"'{os.path.relpath(path)}' is not an executable file{advice}", 254)
    return arguments


def is_in_project(binary):
    """Whether this project builds the binary, in which case it need not exist yet."""
    return binary.parent.parent == ROOT / "build" and (ROOT / binary.parent.name).is_dir()


def users_command(part, arguments):
    """Returns the binary and the arguments that --program has chosen for the part, or None."""
    return next((arguments.commands[name] for name in part.selectors if name in arguments.commands), None)


def command_of(part, arguments):
    """Returns the part's binary and its arguments."""
    is_simple = arguments.simple and (ROOT / part.node / "simple.cpp").exists()
    ours = ROOT / "build" / part.node / (f"simple_{part.node}" if is_simple else part.node)
    return users_command(part, arguments) or (ours,)


def build(targets):
    if targets and subprocess.run([ROOT / "scripts/build.sh", *sorted(targets)]).returncode:
        sys.exit(255)  # silently, because the build's last line may say what to install


def suite_line(part, arguments):
    """Returns the part as a line for `eddy suite`."""
    binary, *node_arguments = command_of(part, arguments)
    options = [*part.options, "--bin", str(binary)]
    # A wrong node can be lucky with one seed, and in virtual time more seeds are cheap.
    if "--lockstep" in arguments.eddy_options and users_command(part, arguments):
        options += ["--seeds", "10"]
    words = [*options, "--", *node_arguments]
    quoted = ('"' + word.replace("\\", "\\\\").replace('"', '\\"') + '"' for word in words)
    limits = (f"{name}<{limit}" for name, limit in part.limits.items())
    return " ".join([part.name, "|", *quoted, "|", *limits]) + "\n"


def run_eddy(parts, arguments):
    with tempfile.TemporaryDirectory() as directory:
        suite = Path(directory, CHALLENGES.name)
        suite.write_text("".join(suite_line(part, arguments) for part in parts))
        return subprocess.run([ROOT / "build/eddy", "suite", suite, *arguments.eddy_options]).returncode


def suggest_stronger_test(part, arguments):
    """The challenges' own tests are weak. For example, part 6c passes without any replication."""
    binary, *node_arguments = command_of(part, arguments)
    options = dict(zip(part.options[::2], part.options[1::2]))
    command = [os.path.relpath(ROOT / "build/eddy"), "fuzz", "--strict", "-w", options["-w"]]
    command += ["--bin", os.path.relpath(binary)]
    if options["--node-count"] == "1":
        command += ["--node-count", "1"]
    if "--consistency-models" in options:
        command += ["--consistency-models", options["--consistency-models"]]
    if node_arguments:
        command += ["--", *node_arguments]
    first = "" if (ROOT / "build/eddy").exists() else f"{os.path.relpath(ROOT / 'scripts/build.sh')} eddy && "
    print(f"For a stronger test, with more checks and faults, run: {first}{shlex.join(command)}")


# Maelstrom.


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
    """Downloads a release and unpacks it as this directory. A failure leaves nothing behind."""
    print(f"downloading {url}", flush=True)
    directory.parent.mkdir(exist_ok=True)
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


def downloaded_maelstrom():
    """Returns the launcher of Maelstrom's release, after downloading the release if necessary."""
    if not RELEASE_DIRECTORY.exists():
        download(RELEASE_URL, RELEASE_SHA256, RELEASE_DIRECTORY)
    return RELEASE_DIRECTORY / "maelstrom"


def find_maelstrom(given):
    found = given or shutil.which("maelstrom")
    # Our own wrapper would download Maelstrom during the first test, where nobody sees the errors.
    if not found or Path(found).resolve() == ROOT / "scripts/maelstrom":
        found = downloaded_maelstrom()
    return Path(found).resolve()  # because the launcher looks for its jar next to itself


def read_metrics(store):
    """Returns Maelstrom's metrics, and the median latency of the successful writes in its history."""
    results = (store / "results.edn").read_text()
    metrics = {name: float(match[1]) for name, pattern in METRICS.items()
               if (match := re.search(pattern + r"\s+([\d.E-]+)", results))}
    invoked_ns, latencies_ms = {}, collections.defaultdict(list)
    for line in (store / "history.edn").read_text().splitlines():
        op = dict(re.findall(r":(type|f|process|time) :?([\w-]+)", line))
        if op["type"] == "invoke":
            invoked_ns[op["process"]] = int(op["time"])
        elif op["type"] == "ok" and op["f"] in ("add", "send", "txn"):
            latencies_ms[op["f"]].append((int(op["time"]) - invoked_ns[op["process"]]) / 1e6)
    return metrics | {f"{f}-p50-ms": statistics.median(times) for f, times in latencies_ms.items()}


def edn_fields(text):
    """Splits a map in EDN, Clojure's data format, into the texts of its keys and values."""
    items, depth, start = [], 0, 0
    for token in EDN_TOKEN.finditer(text if text.startswith("{") else ""):
        if depth == 1:
            start = token.start()
        depth += (token[0][-1] in "{[(") - (token[0] in "}])")
        if depth == 1 and token.start() > 0:
            items.append(" ".join(text[start:token.end()].split()))
    return dict(zip(items[::2], items[1::2]))


def checker_reasons(results):
    """Yields the fields of results.edn that say why a checker has rejected the test."""
    for checker, text in edn_fields(results).items():
        fields = edn_fields(text)
        if fields.get(":valid?", "true") == "true":
            continue
        for operation, counts in edn_fields(fields.get(":by-f", "")).items():
            if edn_fields(counts)[":ok-count"] == "0" and operation != ":crash":
                yield f"no {operation[1:]} succeeded: {counts}"
        # In the Kafka checker, :bad-error-types names the fields that hold the examples.
        names = REASON_FIELDS + fields.get(":bad-error-types", "").strip("()[]").split()
        reasons = [f"{checker[1:]} {name} {fields[name]}" for name in names
                   if fields.get(name, "nil") not in ("nil", "0", "()", "[]", "{}")]
        yield from reasons or ([] if ":by-f" in fields else [f"{checker[1:]} {text}"])


def failure_reasons(directory):
    """Returns a few lines that say why Maelstrom has failed the test in this directory."""
    results = directory / "store/latest/results.edn"
    reasons = list(checker_reasons(results.read_text(errors="replace")))[:4] if results.exists() else []
    # If Maelstrom gave up, for example because a node crashed, its last exception says why.
    output = (directory / "output.txt").read_text(errors="replace").split("Here's why:")[-1]
    reasons += re.findall(r"^(?:java|clojure)\.[\w.]+: (.*)", output, re.MULTILINE)[:1]
    if log := re.search(r"^And to STDERR:\n(.*?)^Full STDERR", output, re.MULTILINE | re.DOTALL):
        reasons += log[1].strip().splitlines()[-4:]
    reasons = (reason.replace("#jepsen.history.Op", "").split(" Before crashing")[0] for reason in reasons)
    return [reason if len(reason) <= 160 else reason[:156] + " ..." for reason in reasons]


def run_test(command, directory):
    """Runs Maelstrom and returns its exit status. To show progress, prints a dot every two seconds."""
    directory.mkdir()
    with open(directory / "output.txt", "w") as output:
        test = subprocess.Popen(command, cwd=directory, stdin=subprocess.DEVNULL, stdout=output, stderr=output)
    while True:
        try:
            return test.wait(timeout=2)
        except subprocess.TimeoutExpired:
            print(end=".", flush=True)


def verdict_of(part, status, store):
    """Returns the verdict, and the metrics as text."""
    if not (store / "results.edn").exists():
        return "failed", f"Maelstrom exited with status {status}"
    verdict, metrics, texts = VERDICTS.get(status, "failed"), read_metrics(store), []
    for name in metrics | part.limits:
        value = metrics.get(name, float("nan"))  # a missing metric meets no limit
        texts.append(f"{name} {value:.0f}" if value >= 100 else f"{name} {value:.3g}")
        if limit := part.limits.get(name):
            is_met = value < float(limit)
            texts[-1] += f" (< {limit})" if is_met else f" (OVER the limit of {limit})"
            if verdict == "valid" and not is_met:
                verdict = "over limit"
    return verdict, ", ".join(texts)


def run_maelstrom(maelstrom, parts, arguments):
    results = Path("store/maelstrom", f"{time.strftime('%Y%m%dT%H%M%S')}-{os.getpid()}")
    results.mkdir(parents=True)
    rows, passed, tests = [], 0, {}
    for number, part in enumerate(parts, 1):
        print(end=f"[{number}/{len(parts)}] {part.name} ", flush=True)
        program, *node_arguments = command_of(part, arguments)
        command = (maelstrom, "test", "--bin", program, *part.options, "--", *node_arguments)
        if command not in tests:  # 3d and 3e share a test, and so do 5b and 5c
            tests[command] = run_test(command, results / part.name), results / part.name
        status, directory = tests[command]
        verdict, metrics = verdict_of(part, status, directory / "store/latest")
        print("", verdict)
        rows.append(f"{part.name:14} {verdict:10} {program.name:22} {metrics}")
        if verdict == "valid":
            passed += 1
        else:
            reasons = failure_reasons(directory) if status else []
            rows += [f"    {line}" for line in [*reasons, f"details: {directory / 'output.txt'}"]]

    summary = "\n".join([*rows, f"Gossip Glomers: {passed} of {len(parts)} parts pass, checked by Maelstrom\n"])
    (results / "summary.txt").write_text(summary)
    print(f"\n{summary}harness  {maelstrom}\nresults  {results}")
    return int(passed < len(parts))


def main():
    arguments = parse_arguments(sys.argv[1:])
    wanted = set(arguments.only or arguments.commands)
    parts = [part for part in read_parts() if not wanted or wanted & set(part.selectors)]
    binaries = [command_of(part, arguments)[0] for part in parts]
    targets = {binary.name for binary in binaries if is_in_project(binary)}
    if arguments.eddy:
        pace = ("in virtual time" if "--lockstep" in arguments.eddy_options else
                "in real time, which takes up to about a minute after the build")
        print(f"Running under eddy, {pace}. For Maelstrom, use --maelstrom.", flush=True)
        build({"eddy", *targets})
        status = run_eddy(parts, arguments)
    else:
        print("Running under Maelstrom. All parts take about 20 minutes after the build; --eddy is faster.",
              flush=True)
        install_requirements()
        maelstrom = find_maelstrom(arguments.maelstrom)
        build(targets)
        status = run_maelstrom(maelstrom, parts, arguments)

    users_parts = [part for part in parts if users_command(part, arguments)]
    if status == 0 and users_parts:
        suggest_stronger_test(users_parts[-1], arguments)
    return status


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        sys.exit(130)
