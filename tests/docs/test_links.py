#!/usr/bin/env python3
"""test_links.py ROOT: checks that every link in the documents leads to a file and a heading that exist.
In ARCHITECTURE.md and CONTRIBUTING.md, it also checks paths such as `directory/file`."""
import pathlib
import re
import sys

root = pathlib.Path(sys.argv[1]).resolve()


def prose_of(document):
    return re.sub(r"^ *```.*?^ *```", "", document.read_text(), flags=re.MULTILINE | re.DOTALL)


def anchors_of(document):
    headings = re.findall(r"^#+ (.*)", prose_of(document), re.MULTILINE)
    return [re.sub(r"[^a-z0-9 _-]", "", heading.lower()).replace(" ", "-") for heading in headings]


def is_dead(document, link):
    path, _, anchor = link.partition("#")
    target = document.parent / path if path else document
    return not target.exists() or (anchor and anchor not in anchors_of(target))


# Other tests may be creating and deleting files in build/ and store/, so we stay out of those.
sources = [path for path in root.iterdir() if not path.name.startswith(("build", "results", "store", "."))]
documents = [*root.glob("*.md"), *(document for path in sources for document in path.glob("**/*.md"))]
assert len(documents) > 5
dead = []
for document in documents:
    for link in re.findall(r"\]\(([^) ]+)\)", prose_of(document)):
        if not re.match("[a-z]+:", link) and is_dead(document, link):
            dead.append(f"{document}: {link}")
for name in [document for document in documents if document.stem in ("ARCHITECTURE", "CONTRIBUTING")]:
    for path in re.findall(r"`([\w./-]*/[\w./-]*)`", prose_of(name)):
        # Names in capitals are placeholders.
        if not re.search("[A-Z]{3}|^build/|^/", path) and is_dead(root / "README.md", path):
            dead.append(f"{name}: {path}")
sys.exit("\n".join(dead) or 0)
