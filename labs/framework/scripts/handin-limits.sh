#!/bin/sh
# handin-limits.sh: checks the files for an archive against the grader's limits.
#
#     sh handin-limits.sh LAB FOLDER
#
# Fails if the grader could refuse the files in FOLDER, and warns if the markers would
# not get one of them. The package's variables.mk has the limits from labs/course/lab.py.
set -u
export LC_ALL=C
lab=$1 folder=$2
# shellcheck source=labs/framework/scripts/student-files.sh
. "${0%/*}/student-files.sh"

limit() { lab_value "$lab" "$1"; }

size_text() {
    if [ "$1" -lt 1024 ]; then echo "$1 KB"; else echo "$((($1 + 1023) / 1024)) MB"; fi
}

# Prints the size in bytes and the name of each file that matches the arguments of find,
# largest first.
sizes() {
    find "$folder" -type f "$@" -printf '%s %f\n' | sort -rn
}

# Succeeds if the files in the list $1 have more than $2 KB in total.
exceeds() {
    printf '%s\n' "$1" | awk -v kb="$2" '{ sum += $1 } END { exit sum <= kb * 1024 }'
}

# Exits if the files in the list $2, described as $1, have more than $3 KB in total.
check_total() {
    exceeds "$2" "$3" || return 0
    printf 'No archive was written, because your %s exceed the limit of %s in total. %s\n' \
        "$1" "$(size_text "$3")" 'Shrink or remove the largest ones:'
    printf '%s\n' "$2" | head -n 3 | while read -r size name; do
        printf '  %s (%s)\n' "$name" "$(size_text $((size / 1024)))"
    done
    exit 1
} >&2

check_total files "$(sizes)" "$(limit handin_kb)"
check_total 'C files' "$(sizes -name '*.[ch]' ! -path '*/for-markers/*')" "$(limit code_kb)"
# One entry is reserved for the archive itself, in case it is zipped again.
if [ "$(find "$folder" | wc -l)" -ge "$(limit entries)" ]; then
    echo "No archive was written, because it must have fewer than $(limit entries) files." \
        'Link to fewer files in your answers.' >&2
    exit 1
fi

# The grader treats answers.md as an attachment if it is too long to parse.
set -- '(' -path '*/for-markers/*' -o -name 'answers*' ! -name answers.md \
    -o -name answers.md -size "+$(limit source_kb)k" ')'
each_kb=$(limit attachment_kb) total_kb=$(limit attachments_kb) count=$(limit attachments_max)
sizes "$@" -size "+${each_kb}k" | while read -r _ name; do
    printf 'Warning: The markers would not get %s, because it is larger than %s. Shrink it.\n' \
        "$name" "$(size_text "$each_kb")"
done
sizes "$@" -empty | while read -r _ name; do
    printf 'Warning: The markers would not get %s, because it is empty.\n' "$name"
done
kept=$(sizes "$@" ! -size "+${each_kb}k" ! -empty)
if exceeds "$kept" "$total_kb" || [ "$(printf '%s\n' "$kept" | wc -l)" -gt "$count" ]; then
    echo "Warning: The markers would not get all of these files, because the limit is $count" \
        "attachments and $(size_text "$total_kb") in total. Shrink or remove some:"
    printf '%s\n' "$kept" | sed 's/^[0-9]* /  /'
fi
