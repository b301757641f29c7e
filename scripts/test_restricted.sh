#!/usr/bin/env bash
# test_restricted.sh SYSTEM [CTEST_OPTION...]: runs the tests with some of Linux's system calls
# denied, to imitate another system. SYSTEM is one of:
#   docker     no namespaces, mounts, personality or pidfd_getfd, as in a container by default
#   ubuntu     no mounts, as under AppArmor in Ubuntu 24.04
#   no-ptrace  like docker, and no tracing either
source "$(dirname "$0")/common.sh"
cd "$root"
[[ ${1:-} =~ ^(docker|ubuntu|no-ptrace)$ ]] || usage

scripts/build.sh restricted
build/tests/scripts/restricted "$1" scripts/test.sh release "${@:2}"
