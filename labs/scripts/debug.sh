#!/bin/sh
# debug.sh: replays the recorded calls of a failed test in a host process under gdb.
#
#     sh debug.sh LAB TEST SRC SEED CASE HOSTS
#
# gdb stops in the student's function at the failing call.
set -u
lab=$1 test=$2 src=$3 seed=$4 case=$5 hosts=$6
script=$hosts/failures/$test

if [ -z "$test" ]; then
    echo "No test specified. Usage: make debug-$lab T=Suite.Test" >&2
    echo "Tests that can be replayed:" >&2
    ls "$hosts/failures" 2>/dev/null | sed -n 's/\.gdb$//p' | sed 's/^/  /' >&2
    exit 1
fi
command -v gdb >/dev/null || {
    echo "gdb is not installed. Install it with: apt-get install gdb" >&2
    exit 1
}
# Rerun the test if there is no recorded failure, or if a seed or case was specified.
if [ -n "$seed$case" ] || [ ! -f "$script.gdb" ]; then
    rm -f "$script.gdb" "$script.html"
    MAKEFLAGS= make --no-print-directory "test-$lab" SRC="$src" T="$test" \
        SEED="$seed" CASE="$case" || failed=1
fi
if [ ! -f "$script.gdb" ] && [ -f "$script.html" ]; then
    echo "$test runs a cluster and cannot be replayed in one process. Open its trace instead:" >&2
    echo "file://$(realpath "$script.html")" >&2
    exit 1
fi
if [ ! -f "$script.gdb" ] && [ -n "${failed-}" ]; then
    echo "Nothing to replay; see the error above. T= must be the full name of one test." >&2
    exit 1
fi
if [ ! -f "$script.gdb" ]; then
    echo "$test has not failed, so there is nothing to replay." >&2
    exit 1
fi
ASAN_OPTIONS=symbolize=1:abort_on_error=1 exec gdb -q ${GDB_FLAGS:-} -x "$script.gdb" \
    --args "$hosts/$lab/host" --replay "$script.steps"
