name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        # Together, these are the steps of make test-all (see tests/prove.py).
        steps:
          - lab1,lab2,lab3,lab4,lab5,points,harness,world,runtime,grader-basic,project,lint
          - conformance,chaos,load,judge,traces,trace,step,puzzles,figures,fuzz,shops
          - mutants,mechanical,alternatives,optimised,courses
          - grader-system
          - handouts
          - journeys
    env:
      CCACHE_DIR: /var/cache/ccache
      CCACHE_SLOPPINESS: pch_defines,time_macros,include_file_mtime,include_file_ctime
    container:
      image: debian:forky
      # The full sandbox needs namespaces, and orphaned processes must be reaped.
      options: --privileged --init
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates ccache g++ git make
      - uses: actions/checkout@v7
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      # Ubuntu forbids user namespaces without root, which the sandbox drops first.
      - run: |
          setting=/proc/sys/kernel/apparmor_restrict_unprivileged_userns
          [ ! -e $setting ] || echo 0 >$setting
      - uses: actions/cache@v6
        with:
          path: ${{ env.CCACHE_DIR }}
          key: ccache-${{ github.sha }}
          restore-keys: ccache-
      # Only the build uses the cache. The tests call the compiler directly, as users do.
      - run: PATH=/usr/lib/ccache:$PATH make ready
      - run: ccache --evict-older-than 7d
      # The sandbox's tests skip unavailable levels, so require the full one here.
      - run: make grading LAB=lab1 && /usr/bin/python3 -m grader grade --sandbox full
      - run: make test-all STEPS=${{ matrix.steps }}
