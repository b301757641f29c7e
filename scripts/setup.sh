#!/usr/bin/env bash
# setup.sh [PACKAGE...]: installs missing build dependencies, plus any PACKAGEs (by Debian name).
# Supports Debian, Ubuntu, and macOS with Homebrew. Set GLOMERS_INSTALL=no to install nothing.
source "$(dirname "$0")/common.sh"
[[ ${GLOMERS_INSTALL:-} != no ]] || exit 0

packages=("$@")
need() { # package, a program or header that it provides
  local directory
  ! command -v "$2" >/dev/null || return 0
  for directory in /usr /usr/local /opt/homebrew; do [[ ! -e $directory/include/$2 ]] || return 0; done
  packages+=("$1")
}
need cmake cmake
need ninja-build ninja
need python3 python3
need nlohmann-json3-dev nlohmann/json.hpp
! has_eddy || need libcli11-dev CLI/CLI.hpp
! has_eddy || need libfmt-dev fmt/format.h
need catch2 catch2
if [[ $(uname) == Darwin ]]; then
  xcode-select -p >/dev/null || { echo "setup: no compiler found. Run: xcode-select --install" >&2 && exit 1; }
else
  need g++ c++
  need make make
  ! has_eddy || need zlib1g-dev zlib.h
fi
((${#packages[@]} > 0)) || exit 0

echo "setup: installing ${packages[*]}" >&2
if [[ $(uname) != Darwin ]] && ((EUID != 0)); then
  cat >&2 <<END
setup: this runs 'sudo apt-get install'. To skip it, press Ctrl-C and run the command again with
       GLOMERS_INSTALL=no. You then need a C++20 compiler, CMake, make and Python; CMake downloads
       any library that it cannot find.
END
fi
if [[ $(uname) == Darwin ]]; then
  for i in "${!packages[@]}"; do
    case ${packages[i]} in
      clang* | libclang-rt-dev) packages[i]=llvm ;;
      default-jre-headless) packages[i]=openjdk ;;
      gnuplot-nox) packages[i]=gnuplot ;;
      libcli11-dev) packages[i]=cli11 ;;
      libfmt-dev) packages[i]=fmt ;;
      ninja-build) packages[i]=ninja ;;
      nlohmann-json3-dev) packages[i]=nlohmann-json ;;
      nodejs | npm) packages[i]=node ;;
    esac
  done
  brew install "${packages[@]}" >&2
  exit
fi
apt_get() {
  local as_root=(env DEBIAN_FRONTEND=noninteractive)
  ((EUID == 0)) || as_root=(sudo "${as_root[@]}")
  "${as_root[@]}" apt-get -qq "$@" >&2
}
# The package lists are fetched only if those on this machine are missing or too old.
install=(install --no-install-recommends "${packages[@]}")
apt_get "${install[@]}" || { apt_get update && apt_get "${install[@]}"; } ||
  { echo "setup: installation failed. As root, run: apt-get install ${packages[*]}" >&2 && exit 1; }
