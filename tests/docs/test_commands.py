#!/usr/bin/env python3
"""test_commands.py [BUILD]: checks that the commands in the READMEs and the tutorial work, by running each
```sh block with the binaries in this build directory.

A block must succeed, unless it follows the comment <!-- fails -->, in which case it must exit with status 1.
Its output must contain each line of the next ```text block, except "...". We skip the commands that build,
take minutes or need Maelstrom.
"""
import os
import pathlib
import re
import subprocess
import sys
import tempfile

ROOT = pathlib.Path(__file__).resolve().parents[2]
LEFT_OUT = re.compile(r"(export|chmod|maelstrom|cmake|ctest|scripts/(build|new_node|run_all|setup|test)\.sh)\b")
PARTS = re.compile(r"^<!-- fails -->$|^```(sh|text)\n(.*?)^```$", re.MULTILINE | re.DOTALL)


def blocks_of(document):
    """Returns [commands, expected status, expected output] for each block."""
    blocks, status = [], 0
    for kind, text in PARTS.findall(document):
        if not kind:
            status = 1
        elif kind == "text":
            blocks[-1][2] += text
        else:
            lines = text.replace("\\\n", "").splitlines()  # joins continuation lines
            blocks.append(["\n".join(line for line in lines if not LEFT_OUT.match(line)), status, ""])
            status = 0
    return [block for block in blocks if block[0]]


def passes(file, directory, commands, expected, shown):
    done = subprocess.run(["bash", "-euc", commands], cwd=directory, text=True,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    missing = [line for line in shown.splitlines() if line != "..." and line.strip() not in done.stdout]
    if done.returncode == expected and not missing:
        return True
    print(f"== {file}", commands, done.stdout, f"status {done.returncode}, expected {expected}",
          *(f"not printed: {line}" for line in missing), sep="\n")
    return False


def main(arguments):
    if arguments == ["--help"]:
        return print(__doc__)
    if len(arguments) > 1:
        sys.exit(__doc__)
    sources = [path for path in ROOT.iterdir() if not path.name.startswith(("build", "results", "store", "."))]
    files = [ROOT / "README.md", ROOT / "TUTORIAL.md",
             *(file for path in sources for file in path.glob("**/README.md"))]
    with tempfile.TemporaryDirectory() as directory:
        os.symlink(os.path.abspath(arguments[0]) if arguments else ROOT / "build", f"{directory}/build")
        os.symlink(ROOT / "scripts", f"{directory}/scripts")
        results = [passes(file, directory, *block) for file in files for block in blocks_of(file.read_text())]
    print(f"{len(results)} blocks run, {results.count(False)} failed")
    return not all(results)


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
