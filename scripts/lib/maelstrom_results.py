"""Reads the files that a Maelstrom test leaves behind: its verdict, its metrics, and why it has failed."""
import collections
import re
import statistics

VERDICTS = {0: "valid", 1: "invalid", 2: "unknown"}  # by Maelstrom's exit status
# In results.edn, each metric is the number that follows its pattern.
METRICS = {"msgs/op": r":servers\s+\{[^}]*:msgs-per-op",
           "stable-p50-ms": r":stable-latencies\s+\{[^}]*\s0\.5",
           "stable-max-ms": r":stable-latencies\s+\{[^}]*,\s+1"}
# The fields in which Maelstrom's checkers say what is wrong.
REASON_FIELDS = (":error :lost-count :lost :duplicated-count :duplicated :final-reads :acceptable :errors "
                 ":bad-error-types :anomaly-types :anomalies :ok-fraction").split()
EDN_TOKEN = re.compile(r'''"(?:\\.|[^"\\])*"|(?:#[\w.]*)?[{[(]|[}\])]|[^\s,"{}[\]()]+''')
# An exception's class and its message, which ends at the stack trace.
JAVA_EXCEPTION = re.compile(r"^(?:\w+\.)+[A-Z][\w$]*: (.*?)\n\tat ", re.MULTILINE | re.DOTALL)
# How much we quote from the start of a message or the end of a file. A typical traceback must fit.
QUOTED_LINES, LINE_LENGTH = 25, 240


def read_metrics(store):
    """Returns Maelstrom's metrics, the median latency of the successful writes, and the number of failed operations
    if there are any, because Maelstrom can pass a cluster in which most nodes never reply."""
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
        elif op["type"] != "ok" and op["process"] != "nemesis" and op["f"] != "crash":  # Kafka's client restarts
            metrics["failed-ops"] = metrics.get("failed-ops", 0) + 1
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


def exception_messages(output):
    """Returns the messages of the first exception in Maelstrom's output, and of any that made it give up."""
    matches = filter(None, map(JAVA_EXCEPTION.search, output.split("Jepsen broke. Here's why:")))
    # The rest of a crash's message is the node's output, for which its log is the better source.
    return list(dict.fromkeys(match[1].split(" Before crashing")[0] for match in matches))


def lines_of(text):
    """Returns the lines that are neither blank nor a part of a Java stack trace."""
    return [line for line in text.splitlines() if line.strip() and not line.startswith("\tat ")]


def end_of_log(store, reasons):
    """Returns the last lines of one node's log, preferably of a node that the reasons name."""
    logs = [log for log in sorted(store.glob("node-logs/*.log")) if log.stat().st_size > 0]
    if not logs:
        return []
    named = re.findall(r"\bn\d+\b", " ".join(reasons))
    log = next((log for log in logs if log.stem in named), logs[0])
    lines = log.read_text(errors="replace").splitlines()[-QUOTED_LINES:]
    return [f"the log of {log.stem} ends with:", *(f"  {line}" for line in lines)]


def failure_reasons(directory):
    """Returns the lines that say why Maelstrom has failed the test in this directory."""
    store = directory / "store/latest"
    output = (directory / "output.txt").read_text(errors="replace")
    reasons = [line for message in exception_messages(output) for line in lines_of(message)[:QUOTED_LINES]]
    if (store / "results.edn").exists():
        results = (store / "results.edn").read_text(errors="replace").replace("#jepsen.history.Op", "")
        reasons += list(checker_reasons(results))[:4]
    reasons = reasons or lines_of(output)[-QUOTED_LINES:]
    reasons += end_of_log(store, reasons)
    return [line if len(line) <= LINE_LENGTH else line[:LINE_LENGTH] + " ..." for line in reasons]


def verdict_of(directory, status, limits):
    """Returns the verdict on the test in this directory, and its metrics as text. `status` is Maelstrom's exit
    status, and `limits` maps the names of metrics to their upper bounds."""
    store = directory / "store/latest"
    if not (store / "results.edn").exists():
        return "failed", f"Maelstrom exited with status {status}"
    verdict, metrics, texts = VERDICTS.get(status, "failed"), read_metrics(store), []
    for name in metrics | limits:
        value = metrics.get(name, float("nan"))  # a missing metric meets no limit
        texts.append(f"{name} {value:.0f}" if value >= 100 else f"{name} {value:.3g}")
        if limit := limits.get(name):
            is_met = value < float(limit)
            texts[-1] += f" (< {limit})" if is_met else f" (OVER the limit of {limit})"
            if verdict == "valid" and not is_met:
                verdict = "over limit"
    return verdict, ", ".join(texts)
