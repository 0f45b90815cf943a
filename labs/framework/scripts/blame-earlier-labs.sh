#!/bin/sh
# blame-earlier-labs.sh: names the files from earlier labs that cause all test failures.
#
#     sh blame-earlier-labs.sh LAB HOSTS FOLDER "FILE..." JUDGE FLAG...
#
# JUDGE has just been run with the FLAGs. Its failed tests are rerun with reference
# versions in place of the student's FILEs in FOLDER. Prints nothing if they still fail.
set -u
lab=$1 hosts=$2 folder=$3 files=$4
shift 4
mixed=$hosts/mixed

# The selected tests that failed, with the quickest first.
failed=$("$@" --gtest_list_tests | awk -v results="$hosts/failures/last-run" '
    BEGIN { while ((getline <results) > 0) if ($2 == "failed") ms[$1] = $3 }
    /^[^ ]/ { suite = $1 }
    /^ / && (suite $1) in ms { print ms[suite $1], suite $1 }' | sort -n | cut -d ' ' -f 2)

# passes_without "FILE..." JUDGE FLAG...
passes_without() {
    host=$hosts/$lab/host
    if [ -n "$1" ]; then
        host=$mixed/$lab/host
        MAKEFLAGS='' make "$host" H="$mixed" SRC="$folder" from_reference="$1" remember_lab= || return
    fi
    shift
    for test in $failed; do
        "$@" --host="$host" --gtest_filter="$test" --steps="$mixed/failures" --verdicts-only --quiet || return
    done
} >/dev/null 2>&1

# The second check excludes failures that only the explorer can reproduce.
if [ -z "$failed" ] || ! passes_without "$files" "$@" || passes_without '' "$@"; then exit 0; fi
# The result overwrites this progress line, so that the failure stays on the screen.
[ ! -t 1 ] || printf 'The failed tests pass without your files from earlier labs. Finding the cause ...'
suspects=$files
for file in $files; do
    others=$(echo "$suspects" | tr ' ' '\n' | grep -vxF "$file" | xargs)
    ! passes_without "$others" "$@" || suspects=$others
done
[ ! -t 1 ] || printf '\r\033[K'
[ -z "$suspects" ] ||
    echo "Check your $(echo "$suspects" | sed 's/ / and /g') first: the failed tests pass with the reference version."
