#!/bin/sh
# report-file.sh: finds the test reports that GTEST_OUTPUT requests, and deletes old ones.
#
#     sh report-file.sh OUTPUT LAB...
#
# OUTPUT is FORMAT, FORMAT:FILE or FORMAT:FOLDER/, as in GoogleTest. Prints FORMAT:FILE
# for each lab, or prints a message and fails.
set -u
output=$1
shift
format=${output%%:*}
path=${output#"$format"}
path=${path#:}
path=${path:-test_detail.$format} # GoogleTest's default

fail() {
    printf '%s\n' "GTEST_OUTPUT=$output $1"
    exit 1
}

case $format in xml | json) ;; *) fail 'names an unknown format. Use xml:FILE, xml:FOLDER/, or the same with json' ;; esac
[ ! -d "$path" ] || path=${path%/}/
files=
for lab; do
    case $path in */) file=$path$lab.$format ;; *) file=$path ;; esac
    # Links and devices, such as /dev/stdout, must survive.
    if [ -f "$file" ] && [ ! -L "$file" ]; then rm -f -- "$file"; fi
    [ "$file" != "$path" ] || [ $# -eq 1 ] ||
        fail "names one file, but each lab has its own report. Use a folder, as in GTEST_OUTPUT=$format:reports/"
    files="$files$format:$file
"
done
printf %s "$files"
