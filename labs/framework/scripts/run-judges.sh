#!/bin/sh
# run-judges.sh: runs several judges in sequence and combines their exit statuses.
#
#     sh run-judges.sh TEST JUDGE... -- FLAG...
#
# If TEST is not empty, only the judges that contain a matching test are run. Exits with
# the highest exit status of any judge.
set -u
test=$1
shift
judges=
while [ "$1" != -- ]; do
    judges="$judges $1"
    shift
done
shift
worst=0 ran=0
for judge in $judges; do
    if [ -n "$test" ]; then
        "$judge" "--gtest_filter=$test" --gtest_list_tests | grep -q '^  ' || continue
    fi
    ran=1
    "$judge" "$@"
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
exit $worst
