#!/usr/bin/env bash
# gallery.sh DIR: makes a directory of reports that any web host can show as it is. The runs are in gallery.txt.
set -euo pipefail
cd "$(dirname "$0")/.."
(($# == 1)) && [[ $1 != -* ]] || { sed -n 's/^# //p;3q' "$0" && exit 254; }

scripts/build.sh eddy challenges naive_nodes
store=$(mktemp -d)
trap 'rm -rf "$store"' EXIT
build/eddy suite scripts/gallery.txt --store "$store" || [[ $? =~ ^(1|255)$ ]]  # the obvious nodes fail
mkdir -p "$1"
(cd "$store/latest" && find . -name '*.html' | tar -cf - -T -) | tar -xf - -C "$1"
echo "$1/index.html"
