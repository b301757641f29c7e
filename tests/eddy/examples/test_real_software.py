#!/usr/bin/python3 -B
"""Tests of the examples that run real software. They use $EDDY, or else build/eddy."""

import importlib.util
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).parent / "servers"))
from test_tunnel import EDDY, skip, skip_if_forbidden
from tunnel import find_program

HERE = pathlib.Path(__file__).resolve().parent
TEST = ("test --simulate --strict --concurrency 4n --rate 10 --latency 5 --time-limit 10 "
        "--nemesis-interval 3")
VIOLATION = "not-linearizable|missing-key|wrong-refusal"


class ExampleTest(unittest.TestCase):
    node = None
    is_installed = False

    @classmethod
    def setUpClass(cls):
        if not cls.is_installed:
            skip(cls, "the software is missing: run tests/eddy/scripts/setup_real_software.sh")
        skip_if_forbidden(cls)

    def eddy(self, command, status, seed=1):
        """Requires this exit status. Returns eddy's output, and the history if it saved one."""
        name, *options = command.split()
        with tempfile.TemporaryDirectory() as store:
            done = subprocess.run([EDDY, name, "-w", "lin-kv", "--bin", self.node, "--seed", str(seed),
                                   "--node-count", "3", "--no-shrink", "--store", store, *options],
                                  capture_output=True, text=True)
            self.assertEqual(done.returncode, status, done.stdout + done.stderr)
            history = pathlib.Path(store, "latest/history.jsonl")
            return done.stdout, history.exists() and history.read_text()

    def check_passes_and_repeats(self, faults):
        test = f"{TEST} --nemesis {faults}"
        # With some seeds, the faults leave the cluster without a leader for most of the test.
        for seed in range(3, 13):
            output, history = self.eddy(test, status=0, seed=seed)
            if int(re.search(r"\(ok (\d+)", output)[1]) > 20:
                break
        else:
            self.fail("with each seed, at most 20 operations succeeded")
        self.assertTrue(self.eddy(test, status=0, seed=seed)[1] == history)


class EtcdTest(ExampleTest):
    node = HERE / "servers/etcd.py"
    is_installed = bool(find_program("etcd"))

    def test_passes_and_repeats(self):
        self.check_passes_and_repeats("partition,loss,power-failure")

    def test_fails_with_serializable_reads(self):
        sweep = f"{TEST} --nemesis partition --seeds 10 --jobs 1 -- --serializable"
        self.assertRegex(self.eddy(sweep, status=1)[0], f"why +({VIOLATION})")


class PySyncObjTest(ExampleTest):
    node = HERE / "pysyncobj/node.py"
    # Without the library, Python finds the example's directory, which has no origin.
    is_installed = bool(importlib.util.find_spec("pysyncobj").origin)

    def test_passes_and_repeats(self):
        self.check_passes_and_repeats("partition,loss,pause")

    def test_fails_only_with_compaction(self):
        output, _ = self.eddy("fuzz --seeds 200 --jobs 1 -- --compact", status=1)
        # The same bug can also leave a node with an empty log.
        failure = re.search(rf"failed +seed (\d+): ({VIOLATION}|.*IndexError)", output)
        self.assertTrue(failure, output)
        output, _ = self.eddy(f"fuzz --seeds {failure[1]}", status=0)
        self.assertIn(f"{failure[1]} passed", output)


if __name__ == "__main__":
    unittest.main(verbosity=2)
