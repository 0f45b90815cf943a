#!/bin/sh
# replaced-files.sh: lists the student's files from earlier labs that are replaced with
# the reference version, even if they build.
#
#     sh replaced-files.sh FOLDER SOURCE_KB "GIVEN..." FILE...
#
# Prints "FILE: reason" for each such FILE. Both make and the grader run this script, in
# a folder that is laid out like a package. PROVIDED names the folder of provided files.
# FOR_LAB=lab3 accepts a coordinator.c that was not extended for lab 4.
set -u
export LC_ALL=C
folder=$1 source_kb=$2 given=$3
shift 3
# shellcheck source=labs/framework/scripts/student-files.sh
. "${0%/*}/student-files.sh"

# Succeeds if all functions in surroundings.h are missing or stubs. They count as
# implemented if the file has a handler table and sends messages, because the library
# then defines them. The regex makes the closing delimiters of comments and strings
# optional, to avoid quadratic time on unterminated ones. Digit separators are removed first.
is_unextended() {
    name='coordinator_(surround|rules|next|merge|drop)'
    stub='(\(void\)[A-Za-z0-9_]*;)*(return(NULL|nullptr|0|DYN_[A-Z]*)?;)?\}'
    table='coordinator_protocol=\{' send='_send\('
    for each in "$folder/coordinator.c" "$folder"/coordinator_*.[ch]; do
        [ ! -f "$each" ] || { cat "$each" && echo; }
    done | tr '\0' ' ' | sed -E "s/([0-9])'([0-9a-fA-F])/\1\2/g" |
        sed -zE 's#//[^\n]*|/\*([^*]|\*+[^*/])*(\*+/)?|"([^"\\\n]|\\.)*"?|'"'([^'\\\\\n]|\\\\.)*'?"'##g
            s/[[:space:]]//g; s/'"$name"'\([^(){};]*\)\{'"$stub"'//g' |
        { ! grep -aqE "$name"'\([^(){};]*\)\{'"|$table.*$send|$send.*$table"; }
}

# Succeeds if the file $1 includes a header of its family that cannot be found.
lacks_header() {
    sed -zE 's#//[^\n]*|/\*([^*]|\*+[^*/])*(\*+/)?##g' "$folder/$1" |
        sed -n '/^ *# *if/q; s/^ *# *include *"\('"${1%.c}"'_[A-Za-z0-9_]*[.]h\)".*/\1/p' |
        while read -r header; do
            [ -f "$folder/$header" ] || [ -f "$PROVIDED/$header" ] || echo "$header"
        done | grep -q .
}

for file; do
    case " $given " in *" $file "*) echo "$file: this course provides the file" && continue ;; esac
    if [ "$(wc -c <"$folder/$file")" -gt $((source_kb * 1024)) ]; then
        echo "$file: your copy is larger than $source_kb KB"
    elif is_starter "$folder/$file"; then
        echo "$file: your copy is the unmodified starter"
    elif lacks_header "$file"; then
        echo "$file: your copy includes a header that is missing, or that only the core track provides"
    elif [ "$file" = coordinator.c ] && [ "${FOR_LAB:-}" != lab3 ] && is_unextended; then
        echo "$file: your copy has not been extended for this lab (all functions of surroundings.h are missing or stubs)"
    fi
done
