#!/usr/bin/env python3
"""Tests setup.sh and jobs.sh on imitated systems, whose programs are one-line scripts."""
import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

SCRIPTS = Path(__file__).resolve().parents[2] / "scripts"
LINUX = {"uname": "echo Linux", "c++": "", "cmake": "", "make": "", "python3": ""}  # no ninja
MAC = {**LINUX, "uname": "echo Darwin", "xcode-select": ""}
DEBIAN = {**LINUX, "sudo": '"$@"'}


def run(script, programs, *arguments, **variables):
    """Returns the exit status and the output of a script that finds only these programs."""
    with tempfile.TemporaryDirectory() as path:
        for name in "awk", "bash", "dirname", "env":
            os.symlink(shutil.which(name), Path(path, name))
        for name, text in programs.items():
            Path(path, name).write_text(f"#!/bin/sh\n{text}\n")
            Path(path, name).chmod(0o755)
        done = subprocess.run([SCRIPTS / script, *arguments], env={"PATH": path, **variables}, cwd=path,
                              text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    return done.returncode, done.stdout


class SetupTest(unittest.TestCase):
    def test_goes_on_without_optional_packages(self):
        for system in LINUX, MAC:
            status, output = run("setup.sh", system)
            self.assertEqual(status, 0)
            self.assertRegex(output, r"\Asetup: missing, but optional.* ninja-build.*\n\Z")

    def test_lists_required_packages(self):
        status, output = run("setup.sh", {"uname": "echo Linux"}, "graphviz")
        self.assertEqual(status, 1)
        self.assertIn("required: graphviz g++ cmake python3 make.", output)

    def test_prints_no_error_if_only_the_package_lists_were_missing(self):
        apt = 'if [ $2 = update ]; then : >lists; fi; [ -e lists ] || { echo "E: no lists" >&2; exit 100; }'
        status, output = run("setup.sh", {**DEBIAN, "apt-get": apt}, "graphviz")
        self.assertEqual(status, 0)
        self.assertNotIn("E: ", output)

    def test_prints_the_error_of_an_installation_that_fails(self):
        system = {**DEBIAN, "apt-get": 'echo "E: disk full" >&2; exit 100'}
        status, output = run("setup.sh", system, "graphviz")
        self.assertEqual(status, 1)
        self.assertIn("E: disk full", output)

    def test_uses_the_names_of_homebrew(self):
        self.assertIn("brew install gnuplot ninja",
                      run("setup.sh", {**MAC, "brew": 'echo brew "$@"'}, "gnuplot-nox")[1])


class JobsTest(unittest.TestCase):
    def jobs(self, memory_gib, **variables):
        system = {**MAC, "getconf": "echo 8", "sysctl": f"echo {memory_gib << 30}"}
        return int(run("jobs.sh", system, **variables)[1])

    def test_fits_the_memory_and_the_cores(self):
        self.assertEqual([self.jobs(memory_gib) for memory_gib in (1, 8, 64)], [1, 2, 8])

    def test_honours_the_variable(self):
        self.assertEqual(self.jobs(1, CMAKE_BUILD_PARALLEL_LEVEL="12"), 12)


if __name__ == "__main__":
    unittest.main()
