#!/bin/sh
# choose-tests.sh: converts PART= and T= into a GoogleTest filter for the judges.
#
#     sh choose-tests.sh PART TESTS FOLDER...
#
# Prints a filter for the tests that match both, or fails with a message if there are
# none. The filter lists them by name, because a pattern could also match tests that the
# course omits. An ungraded test matches only if PART is given or TESTS names its suite.
# PART is a part's name or its letter. Each FOLDER has a lab's tests.txt, whose format is
# described in labs/course/lab_facts.py.
set -u
part=$1 tests=$2
shift 2

regex() {
    printf '^(%s)$' "$(printf '%s' "$1" | sed 's/[^[:alnum:]_.*?:]/-/g; s/[.]/[.]/g; s/[*]/.*/g; s/?/./g; s/:/|/g')"
}

listed=$(for folder; do cat "$folder/tests.txt"; done)
parts=$(echo "$listed" | awk '$4 == "test" && !seen[$3]++ { print $3 }' | paste -s -d ' ')
if [ -n "$part" ] && ! echo "$listed" | awk '{ print $2; print $3 }' | grep -qixF -e "$part"; then
    echo "There is no part '$part'. Choose one of: $parts"
    exit 1
fi
# The patterns after a minus sign exclude tests.
included=${tests%%-*}
excluded=${tests#"$included"}
found=$(echo "$listed" | awk -v part="$part" -v named=":$included" -v included="$(regex "${included:-*}")" -v excluded="$(regex "${excluded#-}")" '
    { name = $1 }
    $4 == "ungraded" && part == "" && !index(named, ":" substr(name, 1, index(name, "."))) { next }
    (part == "" || toupper($2) == toupper(part) || $3 == tolower(part)) && name ~ included && name !~ excluded {
        printf "%s%s", colon, name
        colon = ":"
    }')
if [ -n "$found" ]; then
    echo "$found"
    exit
fi
tomls=$(for folder; do echo "labs/${folder##*/}/lab.toml"; done | xargs)
echo "There is no test '$tests'${part:+ in part $part}. Test names are listed in $tomls." \
    "Use * to match any string, ? to match one character and : to separate names," \
    "or use PART=${parts%% *} to run all tests of a part"
exit 1
