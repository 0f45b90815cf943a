#!/bin/sh
# choose-tests.sh: converts PART= or T= into a GoogleTest filter for the judges.
#
#     sh choose-tests.sh PART TESTS LAB_TOML...
#
# Prints "there FILTER" on success, or an error message if the part or test does not
# exist.
set -u
part=$1 tests=$2
shift 2

if [ -n "$part" ]; then
    found=$(awk -F'"' -v part="$part" '
        /^name/ { name = $2 }
        /^part/ && toupper($2) == toupper(part) { printf "%s%s", colon, name; colon = ":" }' "$@")
    [ -n "$found" ] || found="There is no part '$part'. Choose one of: $(
        awk -F'"' '/^part/ { print $2 }' "$@" | sort -u | paste -s -d ' '
    )"
    case $found in There*) echo "$found" ;; *) echo "there $found" ;; esac
    exit
fi
# A filter that contains a minus sign excludes tests. The judges validate such filters
# themselves.
pattern=$(printf '%s' "$tests" | sed 's/[.]/[.]/g; s/[*]/.*/g; s/?/./g; s/:/|/g')
case $tests in *-*) found=yes ;; *)
    found=$(awk -F'"' -v names="^($pattern)\$" '/^name/ && $2 ~ names { print "yes"; exit }' "$@")
    ;;
esac
if [ -n "$found" ]; then
    echo "there $tests"
else
    echo "There is no test '$tests'. Test names are listed in $*." \
        "Use * to match any string, ? to match one character and : to separate names," \
        "or use PART=A to run all tests of a part"
fi
