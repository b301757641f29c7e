"""Lets the Python scripts build this project's binaries."""
import os
import re
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]


def run_script(name, *arguments):
    """Runs one of our shell scripts, and returns whether it has succeeded."""
    status = subprocess.run([ROOT / "scripts" / name, *arguments]).returncode
    if status == 130:  # while sudo runs, Ctrl-C may not reach this process
        raise KeyboardInterrupt
    return status == 0


def build(targets):
    """Builds the targets. If that fails, exits silently, because the build's last line may say what to install."""
    if targets and not run_script("build.sh", *sorted(targets)):
        sys.exit(255)


def is_target(binary):
    """Whether this project builds the binary, in which case it need not exist yet."""
    try:
        directory = ROOT / binary.resolve().parent.relative_to((ROOT / "build").resolve())
        return bool(re.search(rf"\({re.escape(binary.name)}[\s)]", (directory / "CMakeLists.txt").read_text()))
    except (ValueError, OSError):
        return False


def why_not_executable(path):
    """Returns an error message, or None if the path is an executable file."""
    if not os.path.isfile(path):
        return f"there is no file '{path}'"
    return None if os.access(path, os.X_OK) else f"'{path}' is not executable; try chmod +x"
