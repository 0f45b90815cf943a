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
    container:
      image: debian:12
      # The full sandbox needs namespaces, and orphaned processes must be reaped.
      options: --privileged --init
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git make
      - uses: actions/checkout@v7
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      # Ubuntu forbids user namespaces without root, which the sandbox drops first.
      - run: |
          setting=/proc/sys/kernel/apparmor_restrict_unprivileged_userns
          [ ! -e $setting ] || echo 0 >$setting
      # The sandbox's tests skip unavailable levels, so require the full one here.
      - run: make grading LAB=lab1 && /usr/bin/python3 -m grader grade --sandbox full
      - run: .ci/run
