#!/bin/sh
# choose-tests.sh: which tests PART= and T= mean, as a filter for the judges.
#
#     sh choose-tests.sh PART TESTS LAB_TOML...
#
# Prints "there FILTER", or a sentence if there is no such part or test.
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
# A filter with a minus leaves tests out: the judges say what is wrong with it.
pattern=$(printf '%s' "$tests" | sed 's/[.]/[.]/g; s/[*]/.*/g; s/?/./g; s/:/|/g')
case $tests in *-*) found=yes ;; *)
    found=$(awk -F'"' -v names="^($pattern)\$" '/^name/ && $2 ~ names { print "yes"; exit }' "$@")
    ;;
esac
if [ -n "$found" ]; then
    echo "there $tests"
else
    echo "There is no test '$tests'. Their names stand in $*;" \
        "* stands for any text, ? for a character, : is between two names. PART=A has those of a part"
fi
