#!/bin/sh
# labs-with-test.sh: prints the labs that have a test or a search that matches PART= and
# T=.
#
#     sh labs-with-test.sh PART TESTS
set -u
part=$1 tests=$2 scripts=${0%/*}
# shellcheck source=labs/framework/scripts/student-files.sh
. "$scripts/student-files.sh"

# Every lab has its own letters, so a letter alone refers to the current lab.
case $part$tests in ?) exit ;; esac
for toml in labs/*/lab.toml; do
    home=${toml%/*}
    if sh "$scripts/choose-tests.sh" "$part" "$tests" "$home" >/dev/null ||
        grep -qsF "HUNT(${tests%%.*}, ${tests#*.}," "tests/${home#labs/}/hunts_test.cc"; then
        lab_in "$home"
    fi
done
