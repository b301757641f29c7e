#!/usr/bin/env bash
# package.sh [PROCESSOR]: builds eddy as a self-contained executable and packs it into an archive:
#   Debian, Ubuntu  build-PROCESSOR/eddy-linux-PROCESSOR.tar.gz
#   macOS           build-PROCESSOR/eddy-macos.tar.gz, for both Intel and Apple silicon
# PROCESSOR is x86_64 or aarch64 (default: this machine's). To cross-compile for ARM, first run:
#   dpkg --add-architecture arm64 && apt-get update
#   apt-get install g++-aarch64-linux-gnu {libfmt,zlib1g}-dev:arm64
source "$(dirname "$0")/../../../scripts/common.sh"
cd "$root"

processor=${1:-$(uname -m)}
options=(-DGLOMERS_EDDY=ON -DGLOMERS_STATIC=ON -DGLOMERS_TESTS=OFF)
! is_mac || options+=("-DCMAKE_OSX_ARCHITECTURES=arm64;x86_64" -DCMAKE_OSX_DEPLOYMENT_TARGET=13.3)
[[ $processor == "$(uname -m)" ]] ||
  options+=(-DCMAKE_SYSTEM_NAME=Linux -DCMAKE_SYSTEM_PROCESSOR="$processor" -DCMAKE_CXX_COMPILER="$processor-linux-gnu-g++")

scripts/setup.sh
cmake -B "build-$processor" "${options[@]}"
scripts/jobs.sh cmake --build "build-$processor" --target eddy
cd "build-$processor"
[[ $processor != "$(uname -m)" ]] ||
  ./eddy test -w broadcast --bin "$root/tests/eddy/examples/python/broadcast.py" --time-limit 2
archive=eddy-linux-$processor.tar.gz
! is_mac || archive=eddy-macos.tar.gz
tar -czf "$archive" eddy
echo "package: $PWD/$archive"
