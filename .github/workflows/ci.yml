name: ci
on: [push, pull_request]
jobs:
  ci:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        image: ["debian:12", "debian:13", "ubuntu:24.04"]
    container: ${{ matrix.image }}
    steps:
      - uses: actions/checkout@v4
      - run: .ci/run
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: runs-${{ strategy.job-index }}
          path: store/
  # The challenges under the real Maelstrom.
  maelstrom:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        solutions: ["", "--simple"]
    steps:
      - uses: actions/checkout@v4
      - run: scripts/run_all.sh --maelstrom ${{ matrix.solutions }}
  # Each source must compile by itself.
  plain:
    runs-on: ubuntu-latest
    container: ${{ matrix.image }}
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        image: ["debian:12", "debian:13"]
        compiler: [g++, clang++]
    steps:
      - uses: actions/checkout@v4
      - run: scripts/setup.sh
      - run: apt-get install -y clang
      - run: cmake -B build -G Ninja -DCMAKE_CXX_COMPILER=${{ matrix.compiler }} -DCMAKE_UNITY_BUILD=OFF -DGLOMERS_WERROR=ON
      - run: cmake --build build -j2
      - run: ctest --test-dir build -j2 -C slow --output-on-failure
      - run: scripts/run_all.sh --lockstep
  # A Mac with Apple's compiler, and 64-bit ARM.
  native:
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04-arm, macos-latest]
    steps:
      - uses: actions/checkout@v4
      # Ubuntu refuses namespaces, without which programs in virtual time do not repeat.
      - run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
        if: runner.os == 'Linux'
      - run: scripts/setup.sh
      - run: cmake -B build -G Ninja
      - run: cmake --build build
      - run: ctest --test-dir build --output-on-failure
      - run: scripts/run_all.sh --lockstep
  # The report page in a headless Chromium.
  report:
    runs-on: ubuntu-latest
    container: debian:13
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
      - run: tests/eddy/scripts/test_report.sh
  lint:
    runs-on: ubuntu-latest
    container: debian:12
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
      - run: scripts/lint.sh
  # More random input than .ci/run has time for.
  fuzz:
    runs-on: ubuntu-latest
    container: debian:12
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
      - run: scripts/fuzz.sh 20
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: found
          path: build-fuzz/found-*
