#!/usr/bin/env python3
"""Tests CMake, ctest and build.sh in a copy of the tree, off the README's path. Nothing is compiled."""
import json
import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
# Every download fails, because nothing listens on this port.
OFFLINE = {"https_proxy": "http://127.0.0.1:1", "no_proxy": "", "NO_PROXY": "", "GLOMERS_INSTALL": "no"}


class Fixture(unittest.TestCase):
    def setUp(self):
        self.work = Path(tempfile.mkdtemp(suffix=" with a space"))
        self.addCleanup(shutil.rmtree, self.work)
        shutil.copytree(ROOT, self.work, dirs_exist_ok=True,
                        ignore=shutil.ignore_patterns("build", "build-*", "store", "Testing", ".git"))

    def run_command(self, command, succeeds):
        """Returns the output of a shell command."""
        done = subprocess.run(command, shell=True, cwd=self.work, env={**os.environ, **OFFLINE, "PRESET": ""},
                              text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.assertEqual(done.returncode == 0, succeeds, f"{command}\n{done.stdout}")
        return done.stdout

    def passes(self, command):
        return self.run_command(command, succeeds=True)

    def fails(self, command):
        return self.run_command(command, succeeds=False)

    def write(self, name, text):
        (self.work / name).parent.mkdir(parents=True, exist_ok=True)
        (self.work / name).write_text(text)

    def listed_tests(self):
        self.write("build/tests/echo/echo_tests", "")  # or else ctest would refuse to list any test
        return json.loads(self.passes("ctest -C slow --show-only=json-v1"))["tests"]


class CtestTest(Fixture):
    def check_advice(self, command):
        output = self.fails(command)
        self.assertEqual(output.count("scripts/test.sh"), 1, output)
        self.assertNotIn("Start", output)

    def test_names_the_script_once_if_no_test_is_built(self):
        self.check_advice("ctest")
        for configure in "-DCMAKE_DISABLE_FIND_PACKAGE_Catch2=ON", "-DBUILD_TESTING=OFF", "":  # the first fails
            self.passes(f"rm -rf build; cmake -B build {configure} || true")
            for options in "", "-j 2", "--test-dir build", r"-R '^echo\.'":
                self.check_advice(f"ctest {options}")

    def test_fails_if_the_selected_tests_are_not_built_but_others_are(self):
        self.passes("cmake -B build && touch build/tests/echo/echo_tests")
        self.assertIn("scripts/test.sh", self.fails(r"ctest -R '^common\.'"))

    def test_a_build_in_the_source_directory_is_refused(self):
        self.assertIn("cmake -B build", self.fails("cmake ."))
        self.check_advice("ctest")

    def test_every_test_has_a_timeout(self):
        self.passes("cmake -B build")
        # test_new_node.sh checks the unit tests, since they are only listed once they are built.
        tests = [test for test in self.listed_tests() if "built" not in test["name"].lower()]
        self.assertGreater(len(tests), 20)
        for test in tests:
            self.assertIn("TIMEOUT", [entry["name"] for entry in test["properties"]], test["name"])


class LibrariesTest(Fixture):
    def test_only_eddy_needs_cli11(self):
        self.assertIn("Skipping eddy", self.passes("cmake -B build -DCMAKE_DISABLE_FIND_PACKAGE_CLI11=ON"))
        self.assertNotRegex(" ".join(test["name"] for test in self.listed_tests()), "eddy|fuzz|limits")
        self.assertRegex(self.fails("scripts/build.sh eddy"), r"\): libcli11-dev\n\Z")
        self.assertIn("Skipping eddy", self.passes("cmake -B build"))

    def test_the_last_line_names_every_library_that_cannot_be_downloaded(self):
        self.fails("cmake -B build -DCMAKE_DISABLE_FIND_PACKAGE_nlohmann_json=ON "
                   "-DCMAKE_DISABLE_FIND_PACKAGE_Catch2=ON -DCMAKE_DISABLE_FIND_PACKAGE_CLI11=ON")
        self.assertRegex(self.fails("scripts/test.sh"), r"Install .*: nlohmann-json3-dev catch2 libcli11-dev\n\Z")
        self.assertRegex(self.fails("scripts/run_all.sh --eddy"), r"Install .* libcli11-dev\n\Z")

    def test_a_catch2_without_a_main_is_replaced(self):
        self.write("installed/Catch2Config.cmake", "add_library(Catch2::Catch2 INTERFACE IMPORTED)")
        self.write("download/CMakeLists.txt", """
            add_library(Catch2 INTERFACE)
            add_library(Catch2::Catch2 ALIAS Catch2)
            add_library(Catch2::Catch2WithMain ALIAS Catch2)""")
        self.write("download/extras/Catch.cmake", "function(catch_discover_tests)\nendfunction()")
        self.assertIn("no Catch2WithMain", self.passes(
            'cmake -B build -DCatch2_DIR="$PWD/installed" -DFETCHCONTENT_SOURCE_DIR_CATCH2="$PWD/download"'))


if __name__ == "__main__":
    unittest.main()
