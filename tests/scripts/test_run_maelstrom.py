#!/usr/bin/env python3
"""Tests scripts/run_maelstrom.py with a stand-in for Maelstrom, and a local archive as its release."""
import contextlib
import hashlib
import io
import os
import shutil
import sys
import tarfile
import tempfile
import unittest
from pathlib import Path
from unittest import mock

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "scripts"))
import run_maelstrom

MAELSTROM = """#!/bin/sh
echo "$@"
[ "$STATUS" != 255 ] || exit 255
mkdir -p store/latest
cd store/latest
echo "{:net {:all {:msgs-per-op 99.5}, :servers {:msg-count 7,
  :msgs-per-op 1.5}}, :workload {:stable-latencies $LATENCIES}}" >results.edn
echo '{:index 0, :time 1000000, :type :invoke, :process 0, :f :add, :value 1}
{:index 1, :time 3500000, :type :ok, :process 0, :f :add, :value 1}' >history.edn
exit "$STATUS"
"""


class RunnerTest(unittest.TestCase):
    def setUp(self):
        self.work = Path(tempfile.mkdtemp(suffix=" with a space")).resolve()
        self.addCleanup(shutil.rmtree, self.work)
        os.chdir(self.work)
        for name in "maelstrom", "bin":
            os.mkdir(name)
        for name in "mkdir", "bash", "dirname", "awk":  # a PATH without the user's own Maelstrom
            os.symlink(shutil.which(name), f"bin/{name}")
        self.launcher = self.work / "maelstrom/maelstrom"
        self.launcher.write_text(MAELSTROM)
        self.launcher.chmod(0o755)
        self.archive = self.work / "release.tar.bz2"
        with tarfile.open(self.archive, "w:bz2") as archive:
            archive.add("maelstrom")
        run_maelstrom.RELEASE_URL = self.archive.as_uri()
        run_maelstrom.RELEASE_SHA256 = hashlib.sha256(self.archive.read_bytes()).hexdigest()
        run_maelstrom.RELEASE_DIRECTORY = self.work / "build/release"
        run_maelstrom.REQUIREMENTS = {}

    def run_all(self, expected_status, *arguments, status=0, latencies="{0 0, 0.5 1, 0.99 2, 1 599}"):
        """Runs parts 3d and 3e, and returns the output."""
        shutil.rmtree("store", ignore_errors=True)
        sys.argv[1:] = ["--only", "3e,3d", "--program", "3=/bin/sh", *arguments]
        output = io.StringIO()
        with mock.patch.dict(os.environ, STATUS=str(status), LATENCIES=latencies, GLOMERS_INSTALL="no",
                             PATH=str(self.work / "bin")):
            with contextlib.redirect_stdout(output), contextlib.redirect_stderr(output):
                with self.assertRaises(SystemExit) as end:
                    sys.exit(run_maelstrom.main())
        self.assertEqual(end.exception.code, expected_status, output.getvalue())
        return output.getvalue()

    def test_prints_the_figures_in_the_order_of_the_challenges(self):
        output = self.run_all(0)
        self.assertIn("msgs/op 1.5 (< 30), median-ms 1 (< 400), max-ms 599 (< 600), add-p50-ms 2.5\n3e ", output)
        self.assertIn("2 of 2 parts pass, judged by Maelstrom", output)
        self.assertIn("test --bin /bin/sh -w broadcast --node-count 25",
                      Path(output.split()[-1], "3d/output.txt").read_text())

    def test_fails_if_a_part_does(self):
        self.assertIn("1 of 2 parts", self.run_all(1, latencies="{0 0, 0.5 1, 1 600}"))
        self.assertIn("0 of 2 parts", self.run_all(1, latencies="nil"))
        for status, verdict in (1, "invalid"), (2, "unknown"), (255, "failed"):
            self.assertRegex(self.run_all(1, status=status), f"\n3d +{verdict}.*\n +details")

    def test_prefers_a_given_maelstrom_then_the_path_then_an_earlier_download(self):
        self.assertIn("downloading", self.run_all(0, "--maelstrom"))
        self.assertNotIn("downloading", self.run_all(0))
        shutil.copy(self.launcher, "bin")
        self.assertIn("bin/maelstrom", self.run_all(0))
        for path in "maelstrom", "maelstrom/maelstrom":
            self.assertIn(str(self.launcher), self.run_all(0, "--maelstrom", path))

    def test_a_corrupt_or_failed_download_leaves_nothing_behind(self):
        self.archive.write_bytes(self.archive.read_bytes() + b"more")
        self.assertIn("SHA-256", self.run_all(255))
        self.archive.unlink()
        self.assertIn("--maelstrom PATH", self.run_all(255))
        self.assertEqual(os.listdir("build"), [])

    def test_names_missing_packages_before_the_first_test(self):
        run_maelstrom.REQUIREMENTS = {"graphviz": ["dot", "-V"]}
        self.assertIn("Install: graphviz", self.run_all(255))
        self.assertFalse(Path("store").exists())

    def test_explains_invalid_arguments(self):
        self.assertIn("no part '7'", self.run_all(254, "--only", "7"))
        self.assertIn("'nowhere' is not", self.run_all(254, "--program", "4=nowhere"))
        self.assertIn("'nowhere' is not", self.run_all(254, "--maelstrom", "nowhere"))


unittest.main()
