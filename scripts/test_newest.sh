#!/usr/bin/env bash
# test_newest.sh [clang|gcc]...: checks that all sources compile without warnings with recent
# compilers (Clang with libc++, and GCC) and libraries. Checks syntax only.
# Requires micromamba, which installs the toolchain in ~/.cache/glomers. Exits with status 77 if it
# cannot.
source "$(dirname "$0")/common.sh"
cd "$root"
(($# > 0)) || set -- clang gcc
[[ $* =~ ^((clang|gcc) ?)+$ ]] || usage

# The versions are pinned, so that this test cannot begin to fail without a commit.
packages=(clangxx=23.1.3 libcxx-devel=22.1.2 gxx=14.4.0 cmake=4.4.4 nlohmann_json=3.12.0 fmt=12.2.0 catch2=3.16.0 zlib=1.3.2
  cli11=2.7.2)
prefix=${XDG_CACHE_HOME:-$HOME/.cache}/glomers/newest-$(cksum <<<"${packages[*]}" | cut -d' ' -f1)
if [[ ! -e $prefix/installed ]]; then
  rm -rf "$prefix"
  micromamba create --quiet --yes --prefix "$prefix" --override-channels --channel conda-forge "${packages[@]}" ||
    { echo "SKIPPED: the newest compilers: micromamba could not install ${packages[*]}" && exit 77; }
  touch "$prefix/installed"
fi

scripts/setup.sh
for name in "$@"; do
  compiler=g++ flags=''
  [[ $name == gcc ]] || compiler=clang++ flags=-stdlib=libc++
  "$prefix/bin/$compiler" --version | sed -n 1p
  "$prefix/bin/cmake" -B "build-newest-$name" --log-level=WARNING -DCMAKE_PREFIX_PATH="$prefix" \
    -DCMAKE_CXX_COMPILER="$prefix/bin/$compiler" -DCMAKE_CXX_FLAGS="$flags" -DGLOMERS_WERROR=ON \
    -DCMAKE_EXPORT_COMPILE_COMMANDS=ON -DGLOMERS_EDDY=ON
  ! has_eddy || "$prefix/bin/cmake" --build "build-newest-$name" --target eddy_report_page eddy_commit
  scripts/jobs.sh python3 - "build-newest-$name/compile_commands.json" <<'END'
import concurrent.futures, json, os, subprocess, sys

# The mutants are generated from sources that are checked already.
units = [unit for unit in json.load(open(sys.argv[1])) if "/mutants/" not in unit["file"]]
check = lambda unit: subprocess.call(unit["command"].replace(" -c ", " -fsyntax-only "), shell=True, cwd=unit["directory"])
with concurrent.futures.ThreadPoolExecutor(int(os.environ["CMAKE_BUILD_PARALLEL_LEVEL"])) as pool:
    failed = sum(status != 0 for status in pool.map(check, units))
print(f"{len(units) - failed} of {len(units)} units compile")
sys.exit(failed > 0)
END
done
