#!/bin/sh
# run-judges.sh: runs several judges in sequence and prints one summary for all.
#
#     sh run-judges.sh TEST JUDGE... -- FLAG...
#
# If TEST or GTEST_FILTER is not empty, only the judges that contain a matching test are run.
# Exits with the highest exit status of any judge, or with 4 if only a scenario failed.
#
# Optional environment variables:
#     JUDGE_BRIEF     see runner/output/verdict_printer.h
#     RUN_REPORT      FORMAT:FILE, for one GoogleTest report on the tests of all judges
#     RUN_SCENARIOS   the command that tests the student's saved scenarios
#     RUN_BLAME       the command that looks for a failure's cause in earlier labs
set -u
test=${1:-${GTEST_FILTER-}}
shift
judges=
while [ "$1" != -- ]; do
    judges="$judges $1"
    shift
done
shift
run=$(mktemp -d) || exit 3
trap 'rm -rf "$run"' EXIT
trap 'exit 130' HUP INT PIPE TERM
worst=0 ran=0 report=${RUN_REPORT-}
unset RUN_REPORT
for judge in $judges; do
    if [ ! -x "$judge" ]; then
        echo "Programs cannot run from this folder, probably because its disk is mounted with" \
            "noexec. Move the folder to your home directory, and run make clean there." >&2
        exit 3
    fi
    if [ -n "$test" ]; then
        "$judge" "--gtest_filter=$test" --gtest_list_tests >"$run/matches" || exit 3
        grep -q '^  ' "$run/matches" || continue
    fi
    ran=1
    : >"$run/summary" # in case this judge dies, which would make the totals wrong
    JUDGE_RUN=$run "$judge" "$@" ${report:+"--gtest_output=${report%%:*}:$run/report"}
    status=$?
    [ $status -gt $worst ] && worst=$status
done
if [ $ran -eq 0 ]; then
    echo "There is no test '$test'. The available tests are:" >&2
    for judge in $judges; do
        "$judge" --gtest_list_tests
    done | awk '/^[^ ]/ { suite = $1 } /^  / { print "  " suite $1 }' >&2
    exit 1
fi

# Each judge's report includes the earlier judges' tests, so it is incomplete if one died.
if [ -n "$report" ] && [ $worst -lt 3 ]; then
    file=${report#*:}
    if ! { mkdir -p -- "$(dirname -- "$file")" && cat "$run/report" >"$file"; } 2>/dev/null; then
        if [ -f "$file" ] && [ ! -L "$file" ]; then rm -f -- "$file"; fi
        printf 'Cannot write the test report to %s. Set GTEST_OUTPUT to a writable path.\n' "$file" >&2
        worst=3
    fi
fi

# Whatever failed is printed last. After a hang, the student's code does not run again.
if [ $worst -eq 0 ]; then
    cat "$run/summary"
    eval "${RUN_SCENARIOS-}" || worst=4
elif [ -e "$run/stopped" ]; then
    [ -z "${RUN_SCENARIOS-}" ] || echo '  Your own scenarios were not run.'
    cat "$run/summary"
else
    eval "${RUN_SCENARIOS-}"
    cat "$run/summary"
    eval "${RUN_BLAME-}"
fi
exit $worst
