#!/usr/bin/env python3
"""Tests scripts/challenges.py, which implements run_all.sh. To keep the tests fast, the build, eddy
and Maelstrom are replaced by short scripts, and Maelstrom's release is a local archive."""
import contextlib
import hashlib
import io
import os
import runpy
import shutil
import sys
import tarfile
import tempfile
import unittest
from pathlib import Path
from unittest import mock

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "scripts"))
import challenges

EDDY = """#!/bin/sh
suite=$2
shift 2
echo "eddy $*" >>calls
while read -r line; do echo "$line"; done <"$suite" >>calls
"""
MAELSTROM = """#!/bin/sh
echo "$@"
if [ "$STATUS" = 255 ]; then
  echo "clojure.lang.ExceptionInfo: Client read timeout
Jepsen broke. Here's why:
clojure.lang.ExceptionInfo: Node n1 crashed with exit status 1. Before crashing, it wrote to STDOUT:
And to STDERR:
KeyError: 7
Full STDERR logs are available"
  exit 255
fi
mkdir -p store/latest
cd store/latest
echo "{:net {:all {:msgs-per-op 99.5}, :servers {:msg-count 7,
  :msgs-per-op 1.5}}, :availability {:valid? true, :ok-fraction 1.0},
  :stats {:valid? false, :by-f {:crash {:ok-count 0}, :read {:ok-count 0}, :add {:ok-count 1}}},
  :workload {:worst-stale (#jepsen.history.Op{:value \\"}\\"}), :valid? false, :duplicated {},
             :lost (8
                    10), :stable-latencies $LATENCIES}}" >results.edn
echo '{:index 0, :time 1000000, :type :invoke, :process 0, :f :add, :value 1}
{:index 1, :time 3500000, :type :ok, :process 0, :f :add, :value 1}' >history.edn
exit "$STATUS"
"""


class Fixture(unittest.TestCase):
    """Creates a source tree whose scripts append their arguments to the file `calls`."""

    def setUp(self):
        self.work = Path(tempfile.mkdtemp(suffix=" with a space")).resolve()
        self.addCleanup(shutil.rmtree, self.work)
        os.chdir(self.work)
        for name in "maelstrom", "bin", "build", "scripts", *challenges.NODES.values():
            os.makedirs(name)
        Path("broadcast/simple.cpp").touch()
        os.symlink(shutil.which("mkdir"), "bin/mkdir")  # a PATH without the user's own Maelstrom
        for name in "scripts/build.sh", "scripts/setup.sh":
            self.write_program(name, f'#!/bin/sh\necho "{Path(name).name} $*" >>calls\n')
        self.write_program("build/eddy", EDDY)
        self.launcher = self.write_program("maelstrom/maelstrom", MAELSTROM)
        self.archive = self.work / "release.tar.bz2"
        with tarfile.open(self.archive, "w:bz2") as archive:
            archive.add("maelstrom")
        challenges.ROOT = self.work
        challenges.RELEASE_URL = self.archive.as_uri()
        challenges.RELEASE_SHA256 = hashlib.sha256(self.archive.read_bytes()).hexdigest()
        challenges.RELEASE_DIRECTORY = self.work / "build/release"
        challenges.REQUIREMENTS = {}

    def write_program(self, name, text):
        path = self.work / name
        path.write_text(text)
        path.chmod(0o755)
        return path

    def run_all(self, expected_status, *arguments, status=0, latencies="{0 0, 0.5 1, 0.99 2, 1 599}"):
        """Returns the script's output. The fake Maelstrom reports `status` and `latencies`."""
        shutil.rmtree("store", ignore_errors=True)
        Path("calls").write_text("")
        sys.argv[1:] = arguments
        output = io.StringIO()
        with mock.patch.dict(os.environ, STATUS=str(status), LATENCIES=latencies, PATH=str(self.work / "bin")):
            with contextlib.redirect_stdout(output), contextlib.redirect_stderr(output):
                with self.assertRaises(SystemExit) as end:
                    sys.exit(challenges.main())
        self.assertEqual(end.exception.code, expected_status, output.getvalue())
        return output.getvalue()

    def calls(self, *arguments):
        self.run_all(0, *arguments)
        return Path("calls").read_text().replace(f"{self.work}/", "").replace('"', "").splitlines()


class OptionsTest(Fixture):
    def test_maelstrom_is_used_if_it_is_on_the_path(self):
        self.assertIn("Running under eddy, in real time", self.run_all(0))
        shutil.copy(self.launcher, "bin")
        self.assertIn("15 of 15 parts pass, checked by Maelstrom", self.run_all(0))
        for options in ["--eddy"], ["--lockstep"], ["--quick"], ["--", "--seed", "2"]:
            self.assertIn("Running under eddy", self.run_all(0, *options))
            self.assertIn("cannot be combined", self.run_all(254, "--maelstrom", *options))

    def test_passes_the_selected_parts_and_the_options_to_eddy(self):
        self.assertEqual(self.calls("--only=1,3d", "--simple", "--lockstep", "--quick", "--", "--seed", "2"), [
            "build.sh echo eddy simple_broadcast",
            "eddy --lockstep --time-limit 5 --seed 2",
            "1 | -w echo --node-count 1 --time-limit 10 --bin build/echo/echo -- |",
            "3d | -w broadcast --node-count 25 --time-limit 20 --rate 100 --latency 100 --bin "
            "build/broadcast/simple_broadcast -- | msgs/op<30 stable-p50-ms<400 stable-max-ms<600"])

    def test_the_most_specific_program_runs_with_its_arguments(self):
        lines = self.calls("--program", "kafka=/bin/sh -a 1,2", "--program", "5b=/bin/cat")[2:]
        self.assertEqual([line.split("--bin ")[1] for line in lines],
                         ["/bin/sh -- -a 1,2 |", "/bin/cat -- |", "/bin/sh -- -a 1,2 |"])

    def test_only_a_users_node_gets_ten_seeds_and_only_in_virtual_time(self):
        options = "--only", "1,2", "--program", "2=/bin/sh"
        self.assertEqual(["--seeds 10" in line for line in self.calls(*options, "--lockstep")[2:]], [False, True])
        self.assertNotIn("--seeds", "".join(self.calls(*options)))

    def test_suggests_a_stronger_test_only_after_a_users_node_has_passed(self):
        self.write_program("mine", "")
        self.assertIn("run: build/eddy fuzz --strict -w txn-rw-register --bin mine --node-count 1 "
                      "--consistency-models read-uncommitted -- -a\n", self.run_all(0, "--program", "6a=mine -a"))
        self.assertNotIn("stronger", self.run_all(0))
        self.assertNotIn("stronger", self.run_all(1, "--program", "1=mine", "--maelstrom", status=1))

    def test_builds_only_the_solutions_that_run(self):
        self.assertEqual(self.calls("--program", "5=/bin/sh")[0], "build.sh eddy")
        self.assertEqual(self.calls("--program", "5=/bin/sh", "--only", "4,5a")[0], "build.sh eddy g_counter")
        self.assertEqual(self.calls("--program", "5=/bin/sh", "--maelstrom"), [])

    def test_builds_a_new_node_that_has_never_been_built(self):
        os.mkdir("mine")
        self.assertEqual(self.calls("--program", "3c=build/mine/mine")[0], "build.sh eddy mine")

    def test_exits_with_the_status_of_eddy(self):
        self.write_program("build/eddy", "#!/bin/sh\nexit 2\n")
        self.run_all(2)

    def test_explains_invalid_arguments(self):
        self.assertIn("--lokstep; see --help", self.run_all(254, "--lokstep"))
        self.assertIn("no part '7'", self.run_all(254, "--only", "3,7"))
        self.assertIn("takes PART=PROGRAM", self.run_all(254, "--program", "/bin/sh"))
        self.assertIn("'nowhere' is not", self.run_all(254, "--program", "4=nowhere"))
        self.assertIn("'nowhere' is not", self.run_all(254, "--maelstrom", "nowhere"))


class MaelstromTest(Fixture):
    def run_all(self, expected_status, *arguments, **results):
        return super().run_all(expected_status, "--only", "3e,3d", "--program", "3=/bin/sh -a 1",
                               "--maelstrom", *arguments, **results)

    def test_prints_the_metrics_in_the_order_of_the_challenges(self):
        output = self.run_all(0)
        self.assertIn("msgs/op 1.5 (< 30), stable-p50-ms 1 (< 400), stable-max-ms 599 (< 600), add-p50-ms 2.5\n3e ",
                      output)
        self.assertIn("2 of 2 parts pass, checked by Maelstrom", output)

    def test_runs_a_shared_test_once_with_the_arguments_of_the_node(self):
        self.run_all(0)
        [output] = Path("store/maelstrom").glob("*/*/output.txt")
        self.assertRegex(output.read_text(), "^test --bin /bin/sh -w broadcast --node-count 25 .* -- -a 1$")

    def test_fails_if_a_part_does(self):
        self.assertIn("1 of 2 parts", self.run_all(1, latencies="{0 0, 0.5 1, 1 600}"))
        self.assertIn("0 of 2 parts", self.run_all(1, latencies="nil"))
        for status, verdict in (1, "invalid"), (2, "unknown"), (255, "failed"):
            self.assertRegex(self.run_all(1, status=status), f"\n3d +{verdict}.*\n(    .*\n)*    details")

    def test_says_why_a_part_has_failed(self):
        self.assertIn("\n    no read succeeded: {:ok-count 0}\n    workload :lost (8 10)\n    details",
                      self.run_all(1, status=1))
        self.assertIn("\n    Node n1 crashed with exit status 1.\n    KeyError: 7\n", self.run_all(1, status=255))

    def test_prefers_a_given_maelstrom_then_the_path_then_an_earlier_download(self):
        self.assertIn("downloading", self.run_all(0))
        self.assertNotIn("downloading", self.run_all(0))
        shutil.copy(self.launcher, "bin")
        self.assertIn("bin/maelstrom", self.run_all(0))
        for path in "maelstrom", "maelstrom/maelstrom":
            self.assertIn(str(self.launcher), self.run_all(0, path))

    def test_the_maelstrom_script_downloads_the_release_and_passes_on_its_arguments(self):
        with mock.patch("os.execv") as execv, mock.patch("sys.argv", ["maelstrom", "test", "-w", "echo"]):
            runpy.run_path(str(Path(challenges.__file__).with_name("maelstrom")))
        launcher = self.work / "build/release/maelstrom"
        self.assertTrue(launcher.exists())
        execv.assert_called_once_with(launcher, [launcher, "test", "-w", "echo"])

    def test_a_corrupt_or_failed_download_leaves_nothing_behind(self):
        self.archive.write_bytes(self.archive.read_bytes() + b"more")
        self.assertIn("SHA-256", self.run_all(255))
        self.archive.unlink()
        self.assertIn("--maelstrom PATH", self.run_all(255))
        self.assertEqual(os.listdir("build"), ["eddy"])

    def test_a_failed_download_is_reported_even_if_our_wrapper_is_on_the_path(self):
        os.symlink(self.write_program("scripts/maelstrom", "#!/bin/sh\nexit 255\n"), "bin/maelstrom")
        self.archive.unlink()
        self.assertIn("cannot download Maelstrom", self.run_all(255))

    def test_names_missing_packages_before_the_first_test(self):
        challenges.REQUIREMENTS = {"graphviz": ["dot", "-V"]}
        self.assertIn("Install: graphviz", self.run_all(255))
        self.assertFalse(Path("store").exists())


unittest.main()
