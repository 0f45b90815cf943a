#!/bin/sh
# debug.sh: replays a failed test or a scenario in a host process under gdb.
#
#     sh debug.sh LAB TEST SRC SEED CASE HOSTS JUDGES EVENT SCENARIO NEMESIS
#
# For a test of plain functions, gdb stops in the student's function at the failing
# call. For a simulated cluster, it replays the events of one node and stops in the
# handler of the faulty event, or of EVENT.
set -u
lab=$1 test=$2 src=$3 seed=$4 case=$5 hosts=$6 judges=$7 event=${8#\#} scenario=$9 nemesis=${10}
export ASAN_OPTIONS=symbolize=1:abort_on_error=1 UBSAN_OPTIONS=symbolize=1:abort_on_error=1

fail() {
    printf '%s\n' "$@" >&2
    exit 1
}

run_make() {
    MAKEFLAGS='' make --no-print-directory "$@" SRC="$src" SEED="$seed"
}

# Replays a node from the recording $1.calls, whose trace is $1.jsonl.
replay_node() {
    commands=$hosts/replay-$lab.gdb
    host=$("$judges/trace-tool" replay ${event:+"--event=$event"} "$1.calls" "$commands") || exit 1
    [ ! -f "$1.html" ] || echo "Event numbers refer to $(sh "${0%/*}/page-link.sh" "$1.html")"
    # -nt is in POSIX.1-2024, and dash supports it.
    # shellcheck disable=SC3013
    [ ! "$host" -nt "$1.calls" ] || echo "Your code has changed since this run. The node" \
        "receives the recorded events, but may now react differently."
    exec gdb -q -x "$commands" ${GDB_FLAGS:-} "$host"
}

# Succeeds if the recording $1.calls exists, and belongs to the requested seed and case.
# Running the case again could shrink it differently, and so change its event numbers.
is_requested_run() {
    [ -f "$1.calls" ] && [ -z "$nemesis" ] || return 1
    [ -n "$seed$case" ] || return 0
    # shellcheck disable=SC3013
    [ ! "$hosts/$lab/host" -nt "$1.calls" ] && hex=$(printf '0x%x' "$seed" 2>/dev/null) &&
        head -n 1 "$1.jsonl" 2>/dev/null | grep -qF "\"seed\":\"$hex\",\"case\":$case,"
}

case $test in *.scenario) scenario=$test ;; esac
[ ! -f "tests/scenarios/$test.scenario" ] || scenario=tests/scenarios/$test.scenario
if [ -z "$test$scenario" ]; then
    echo "No test specified. Usage: make debug-$lab T=Suite.Test" >&2
    echo "Tests that can be replayed:" >&2
    ls "$hosts/failures" 2>/dev/null | sed -n 's/\.gdb$//p; s/\.calls$//p' | sed 's/^/  /' >&2
    exit 1
fi
case $event in *[!0-9]* | ??????????*)
    fail "EVENT must be the number of an event in the report, as in EVENT=143, not '$event'."
    ;;
esac
command -v gdb >/dev/null || fail "gdb is not installed. Install it with: apt-get install gdb"

if [ -n "$scenario" ]; then
    run=$hosts/replay-$lab
    rm -f "$run.calls" "$run.jsonl" "$run.html"
    run_make scenario SCENARIO="$scenario" REAL= RECORD="$run"
    [ -f "$run.calls" ] || fail "Nothing to replay; see the error above."
    replay_node "$run"
fi

run=$hosts/failures/$test
# EVENT refers to the page that was generated last, which may come from make trace-LAB.
traced=$hosts/traces/$test
# shellcheck disable=SC3013
if [ -n "$event" ] && is_requested_run "$traced" && [ ! "$run.calls" -nt "$traced.calls" ]; then
    replay_node "$traced"
fi
if ! is_requested_run "$run" && { [ -n "$seed$case$nemesis" ] || [ ! -f "$run.gdb" ]; }; then
    rm -f "$run.gdb" "$run.calls" "$run.html"
    target=test-$lab
    ! grep -qsF "HUNT(${test%%.*}, ${test#*.}," tests/"$lab"-*/hunts_test.cc || target=search-$lab
    run_make "$target" T="$test" CASE="$case" NEMESIS="$nemesis" GTEST_OUTPUT= || failed=1
fi
[ ! -f "$run.calls" ] || replay_node "$run"
if [ ! -f "$run.gdb" ]; then
    ! head -n 1 "$run.jsonl" 2>/dev/null | grep -qF '"world":"real"' ||
        fail "$test runs on real processes, whose order of events cannot be replayed." \
            "Write its steps as a scenario, and run: make debug-$lab SCENARIO=FILE" \
            "Its page is $(sh "${0%/*}/page-link.sh" "$run.html")"
    [ -z "${failed-}" ] ||
        fail "Nothing to replay; see the error above. T= must be the full name of one test."
    fail "$test has not failed, so there is nothing to replay." \
        ${event:+"To debug a run that passes, first generate its page: make trace-$lab T=$test"}
fi
[ -z "$event" ] || fail "$test calls your functions directly, so it has no events. Omit EVENT=."
exec gdb -q -x "$run.gdb" ${GDB_FLAGS:-} --args "$hosts/$lab/host" --replay "$run.steps"
