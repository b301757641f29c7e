"""Finds or downloads Maelstrom, and installs the programs that it needs."""
import hashlib
import http.client
import io
import os
import queue
import shutil
import subprocess
import sys
import tarfile
import tempfile
import threading
import urllib.request
from pathlib import Path

import project

RELEASE_URL = "https://github.com/jepsen-io/maelstrom/releases/download/v0.2.4/maelstrom.tar.bz2"
RELEASE_SHA256 = "301ec71d6b12af0d765edb413f5cf5aa1046b5609bd4e31376a0b549548e5799"
RELEASE_DIRECTORY = project.ROOT / "build-maelstrom/0.2.4"
CONNECT_TIMEOUT_S = 8
READ_TIMEOUT_S = 60
# For each Debian package that Maelstrom needs, a command that succeeds if it is installed.
REQUIREMENTS = {"default-jre-headless": ["java", "-version"], "gnuplot-nox": ["gnuplot", "--version"],
                "graphviz": ["dot", "-V"], "git": ["git", "--version"]}


class Unavailable(Exception):
    """Maelstrom cannot run on this machine."""

    def __init__(self, reason, advice):
        super().__init__(f"{reason}. {advice}")
        self.reason = reason


def show(text, end="\n"):
    print(text, end=end, file=sys.stderr, flush=True)


def connect(url):
    """Returns the server's response. urlopen()'s timeout does not cover name resolution, and starts again for
    each address, so we wait for a thread instead."""
    outcomes = queue.Queue()

    def request():
        try:
            outcomes.put(urllib.request.urlopen(url, timeout=READ_TIMEOUT_S))
        except (OSError, http.client.HTTPException) as error:
            outcomes.put(error)

    threading.Thread(target=request, daemon=True).start()
    try:
        outcome = outcomes.get(timeout=CONNECT_TIMEOUT_S)
    except queue.Empty:
        raise OSError(f"no answer within {CONNECT_TIMEOUT_S} s")
    if isinstance(outcome, Exception):
        raise outcome
    return outcome


def download(url):
    """Returns the file's contents, and shows the progress."""
    show(f"Downloading {url}")
    data = bytearray()
    with connect(url) as response:
        size = response.headers["Content-Length"]
        total = f" of {int(size) / 1e6:.1f}" if size else ""
        try:
            while chunk := response.read(500_000):
                data += chunk
                show(f"\r{len(data) / 1e6:.1f}{total} MB", end="")
        finally:
            show("")
    return data


def install_release():
    """Downloads the release, and unpacks it as RELEASE_DIRECTORY. A failure leaves no part of it behind."""
    data = download(RELEASE_URL)
    if hashlib.sha256(data).hexdigest() != RELEASE_SHA256:
        raise OSError(f"the file's SHA-256 is not {RELEASE_SHA256}")
    show(f"Unpacking it into {os.path.relpath(RELEASE_DIRECTORY)}")
    RELEASE_DIRECTORY.parent.mkdir(exist_ok=True)
    with tempfile.TemporaryDirectory(dir=RELEASE_DIRECTORY.parent) as work:
        with tarfile.open(fileobj=io.BytesIO(data)) as archive:
            archive.extraction_filter = getattr(tarfile, "data_filter", None)  # since Python 3.12
            archive.extractall(work)
        Path(work, "maelstrom").rename(RELEASE_DIRECTORY)


def missing_packages():
    return [package for package, command in REQUIREMENTS.items()
            if not shutil.which(command[0]) or subprocess.run(command, capture_output=True).returncode]


def install_requirements():
    if sys.platform == "darwin":  # Homebrew does not put its Java on the PATH
        os.environ["PATH"] = f"/opt/homebrew/opt/openjdk/bin:/usr/local/opt/openjdk/bin:{os.environ['PATH']}"
    if missing := missing_packages():
        project.run_script("setup.sh", *missing)
        if missing := missing_packages():
            raise Unavailable(f"Maelstrom needs packages that cannot be installed ({' '.join(missing)})",
                              "Install them yourself (the names are Debian's), and try again")


def find_on_path():
    """Returns the Maelstrom on the PATH, or None. Our wrapper does not count, because it would download
    Maelstrom during the first test, where nobody sees the errors."""
    for directory in os.get_exec_path():
        found = shutil.which("maelstrom", path=directory)
        if found and not Path(found).resolve().with_name("maelstrom_setup.py").exists():
            return found
    return None


def prepare(launcher=None):
    """Returns the absolute path of a launcher that is ready to run: this launcher, or else the pinned release's.
    Raises Unavailable."""
    # The download comes first, so that a machine without a network does not install Java in vain.
    if not launcher and not RELEASE_DIRECTORY.exists():
        try:
            install_release()
        except (OSError, http.client.HTTPException, tarfile.TarError) as error:
            raise Unavailable(f"Maelstrom cannot be downloaded ({getattr(error, 'reason', error)})",
                              "Try again, or unpack a release yourself and put its directory first on the PATH")
    install_requirements()
    return Path(launcher or RELEASE_DIRECTORY / "maelstrom").resolve()  # it looks for its jar next to itself
