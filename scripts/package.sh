#!/usr/bin/env bash
# package.sh: builds the nodes as self-contained executables, and packs them into
# build-package/glomers-SYSTEM-PROCESSOR.tar.gz.
source "$(dirname "$0")/common.sh"
cd "$root"
[[ $# == 0 ]] || usage

system=linux portability='-DCMAKE_EXE_LINKER_FLAGS=-static'
! is_mac || system=macos portability=-DCMAKE_OSX_DEPLOYMENT_TARGET=13.3

scripts/setup.sh
cmake --preset release -B build-package -DGLOMERS_TESTS=OFF "$portability"
scripts/jobs.sh cmake --build build-package --target challenges
cd build-package
cmake --install . --component nodes --strip --prefix "$PWD/staged"
cp ../LICENSE staged/libexec/glomers
archive=glomers-$system-$(uname -m).tar.gz
tar -czf "$archive" -C staged/libexec glomers
echo "package: $PWD/$archive"
