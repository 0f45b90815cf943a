#!/bin/sh
# lab1-judge.sh: chooses the judge for make test-lab1 in a self-study folder.
#
#     sh lab1-judge.sh FOLDER TESTS NAMED
#
# Prints "public" for the full judge, or "functions" for the one without RealRing.*, which
# compiles in about half the time. TESTS lists the selected tests, or is empty for all
# tests. NAMED is not empty if they were selected with T=.
set -u
folder=$1 tests=$2 named=$3

selects_real_tests() {
    case $tests in '' | *RealRing.*) ;; *) return 1 ;; esac
}

# A node cannot start while either function is a stub. RingLookup.* cannot pass then
# either, so the lab never counts as finished without the real tests.
store_has_stubs() {
    PROVIDED=labs/provided sh "${0%/*}/used-stubs.sh" "$folder/ring.c" labs/lab1-ring/store.c |
        grep -qxE 'ring_open|ring_lookup'
}

if selects_real_tests && { [ -n "$named" ] || ! store_has_stubs; }; then
    echo public
else
    echo functions
fi
