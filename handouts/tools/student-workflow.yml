# Runs the public tests of every lab that you have started, on each push to GitHub.
name: Public tests
on: [push, workflow_dispatch]
permissions:
  contents: read
jobs:
  test:
    runs-on: ubuntu-24.04
    container: debian:forky # for GCC 16
    timeout-minutes: 30
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git make
      - uses: actions/checkout@v7
      - run: make progress CHECK=1
