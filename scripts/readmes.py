#!/usr/bin/env python3
"""readmes.py [--in DIRECTORY] [FILE...]: runs the commands in the documents of a built tree.

Runs every ```sh block of the READMEs, or of these files, in a directory with links to the tree, or in DIRECTORY.
A block must succeed, or end with status 1 after the comment <!-- fails -->. Its output must contain each line
of the next ```text block, except "...". Commands that build, take minutes or need Maelstrom are left out.
After the comment <!-- requires: COMMAND -->, the rest of the page is skipped unless that command succeeds.
It is also skipped from the first block that needs ptrace(2), if the system forbids that.
"""
import concurrent.futures
import os
import pathlib
import re
import subprocess
import sys
import tempfile

ROOT = pathlib.Path(__file__).resolve().parents[1]
LEFT_OUT = re.compile(r"(maelstrom|cmake|ctest|scripts/(build|new_node|run_all|test)\.sh)\b")
NO_TRACING = "this system does not permit ptrace(2)"  # from eddy
REQUIREMENT = re.compile(r"^<!-- requires: (.*) -->$", re.MULTILINE)
PARTS = re.compile(r"^<!-- (?:fails|status (\d+)) -->$|^```(sh|text)\n(.*?)^```$", re.MULTILINE | re.DOTALL)


def blocks_of(document):
    """Returns [commands, expected status, expected output] for each block."""
    blocks, status = [], 0
    for part in PARTS.finditer(document):
        number, kind, text = part.groups()
        if kind is None:
            status = int(number or 1)
        elif kind == "text":
            blocks[-1][2] += text
        else:
            lines = text.replace("\\\n", "").splitlines()  # joins continuation lines
            commands = [line for line in lines if not LEFT_OUT.match(line)]
            blocks.append(["\n".join(commands), status, ""])
            status = 0
    return [block for block in blocks if block[0]]


def runnable_part(file):
    """Returns the document up to its first requirement that this machine does not meet."""
    document = (ROOT / file).read_text()
    for requirement in REQUIREMENT.finditer(document):
        if subprocess.run(requirement[1], shell=True, capture_output=True).returncode != 0:
            print(f"SKIPPED: the rest of {file}: this fails: {requirement[1]}")
            return document[:requirement.start()]
    return document


def run_file(file, directory):
    """Returns the number of blocks, and a report of each that does not do what the text says."""
    blocks, failures = blocks_of(runnable_part(file)), []
    for count, (commands, expected, shown) in enumerate(blocks):
        done = subprocess.run(["bash", "-euc", commands], cwd=directory, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        missing = [line for line in shown.splitlines() if line != "..." and line.strip() not in done.stdout]
        if done.returncode != expected or missing:
            if NO_TRACING in done.stdout:
                print(f"SKIPPED: the rest of {file}: {NO_TRACING}")
                return count, failures
            end = "\n".join(done.stdout.splitlines()[-20:])
            failures.append(f"== {file}\n{commands}\n{end}\nstatus {done.returncode}, expected {expected}"
                            + "".join(f"\nnot printed: {line}" for line in missing))
    return len(blocks), failures


def run_apart(file):
    """Runs a file's commands in a directory of their own, so that no two files write into one store."""
    with tempfile.TemporaryDirectory() as directory:
        for entry in ROOT.iterdir():
            if entry.name != "store":
                os.symlink(entry, pathlib.Path(directory, entry.name))
        return run_file(file, directory)


def main(arguments):
    if arguments == ["--help"]:
        return print(__doc__)
    if arguments[:1] == ["--in"] and len(arguments) > 2:
        results = [run_file(file, arguments[1]) for file in arguments[2:]]
    elif any(argument.startswith("-") for argument in arguments):
        sys.exit(__doc__)
    else:
        sources = [path for path in ROOT.iterdir() if not path.name.startswith(("build", "store", "."))]
        readmes = [file for path in sources for file in path.glob("**/README.md")
                   if "node_modules" not in file.parts]
        files = arguments or [file.relative_to(ROOT)
                              for file in [*ROOT.glob("tests/eddy/docs/*.md"), ROOT / "README.md", *readmes]]
        with concurrent.futures.ThreadPoolExecutor(2 * os.cpu_count()) as pool:  # most of them wait
            results = list(pool.map(run_apart, files))
    failures = [failure for _, failed in results for failure in failed]
    print(*failures, f"{sum(count for count, _ in results)} blocks run, {len(failures)} failed", sep="\n")
    return len(failures) > 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
