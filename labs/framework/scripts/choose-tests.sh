#!/bin/sh
# choose-tests.sh: converts PART= and T= into a GoogleTest filter for the judges.
#
#     sh choose-tests.sh PART TESTS LAB_TOML...
#
# Prints "there FILTER" for the tests that match both, or an error message if there are
# none. The filter lists them by name, because a pattern could also match tests that the
# course omits. A test in an [[ungraded]] table matches only if PART is given or TESTS
# names its suite.
set -u
part=$1 tests=$2
shift 2

regex() {
    printf '^(%s)$' "$(printf '%s' "$1" | sed 's/[^[:alnum:]_.*?:]/-/g; s/[.]/[.]/g; s/[*]/.*/g; s/?/./g; s/:/|/g')"
}

parts=$(awk -F'"' '/^part/ { print $2 }' "$@" | sort -u)
if [ -n "$part" ] && ! echo "$parts" | grep -qixF -e "$part"; then
    parts=$(awk -F'"' '/^\[/ { table = $0 } /^part/ && table != "[[ungraded]]" { print $2 }' "$@" | sort -u)
    echo "There is no part '$part'. Choose one of: $(echo "$parts" | paste -s -d ' ')"
    exit
fi
# The patterns after a minus sign exclude tests.
included=${tests%%-*}
excluded=${tests#"$included"}
found=$(awk -F'"' -v part="$part" -v named=":$included" -v included="$(regex "${included:-*}")" -v excluded="$(regex "${excluded#-}")" '
    /^\[/ { table = $0 }
    /^name/ { name = $2 }
    table == "[[ungraded]]" && part == "" && !index(named, ":" substr(name, 1, index(name, "."))) { next }
    /^part/ && (part == "" || toupper($2) == toupper(part)) && name ~ included && name !~ excluded {
        printf "%s%s", colon, name
        colon = ":"
    }' "$@")
if [ -n "$found" ]; then
    echo "there $found"
elif for lab; do cat "${lab%/*}/renamed.toml"; done 2>/dev/null | grep -qxF "\"$tests\" = false"; then
    echo "The test '$tests' was retired, and costs no points. Omit T= to run the current tests"
else
    echo "There is no test '$tests'${part:+ in part $part}. Test names are listed in $*." \
        "Use * to match any string, ? to match one character and : to separate names," \
        "or use PART=A to run all tests of a part"
fi
