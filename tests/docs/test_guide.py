#!/usr/bin/env python3
"""test_guide.py ROOT: keeps the C++ examples in the libraries' documents from going stale, by checking
that they are quoted from programs that the tests run. A blank line in an example may stand for omitted code."""
import pathlib
import re
import sys

root = pathlib.Path(sys.argv[1])


def without_spaces(code):
    return re.sub(r"\s", "", code)


programs = [without_spaces(path.read_text()) for path in root.glob("tests/examples/**/*.?pp")]
names = "common/README.md", "broadcast/CAUSAL_BROADCAST.md", "kafka_log/SHARED_LOG.md"
documents = "".join((root / name).read_text() for name in names)
blocks = re.findall(r"^```cpp\n(.*?)^```", documents, re.MULTILINE | re.DOTALL)
assert len(blocks) > 5
unknown = [block for block in blocks
           if not any(all(without_spaces(part) in program for part in block.split("\n\n")) for program in programs)]
sys.exit("".join(f"no tested program contains:\n{block}" for block in unknown) or 0)
