#!/bin/sh
# conda.sh: checks the instructions in grader/docs/without-root.md. fresh.sh runs
# both stages in the same clone.
#
#     sh tests/kit/conda.sh bare      on a system without a compiler or Python
#     sh tests/kit/conda.sh mixed     once that system has its own gcc and binutils
#
# The first stage checks that labs/environment.yml is complete. It needs student packages
# that were built on Debian in ~/packages. The second checks that the system's tools do not
# interfere with the environment's.
set -ex
if sudo -n true; then exit 1; fi
if [ "$1" = bare ]; then
    if command -v gcc || command -v python3; then exit 1; fi
else
    command -v gcc
    command -v ld.gold
fi
eval "$(micromamba shell hook --shell posix)"
[ "$1" != bare ] || micromamba create -q -y --override-channels -f labs/environment.yml
micromamba activate dynamo-labs

if [ "$1" = bare ]; then
    sh tests/kit/packages.sh ~/packages
    make grade
    make test
    THOROUGH=1 python3 -m pytest -q tests/kit/journeys grader/tests/sandbox/test_attacks.py
    exit
fi

# expect PATTERN COMMAND... runs a command that must succeed and print PATTERN.
expect() {
    pattern=$1
    shift
    "$@" >build/conda.log 2>&1 || pattern=
    cat build/conda.log
    [ -n "$pattern" ] && grep -q "$pattern" build/conda.log
}
# Keep only the judges, which take longest to compile.
rm -rf build/kit build/hosts build/reference build/confine build/cluster build/examples my-labs/build/hosts
make start
make -C my-labs test-lab1 2>&1 | grep ' not written yet$'
expect ' 0 failed' make -C my-labs test-lab1 SRC=../solution
printf 'put cart milk\nget cart\n' | expect '^milk$' make cluster
expect 'correct  *100/100' make grade
grep -q 'sandbox full' build/conda.log
