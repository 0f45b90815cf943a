#!/bin/sh
# progress.sh: runs the public tests of every lab that the student has started, and
# shows only the points.
#
#     sh progress.sh FOLDER CHECK LAB...
#
# If CHECK is not empty, also shows the failures, and fails if there are any.
set -u
folder=$1 check=$2
shift 2
# shellcheck source=labs/framework/scripts/student-files.sh
. "${0%/*}/student-files.sh"

is_started() {
    for name in $(packaged_files "labs/$1"-*/checksums | sed -n 's|^labs/starter/||p'); do
        [ ! -f "$folder/$name.c" ] || is_starter "$folder/$name.c" || return 0
    done
    return 1
}

failed=
for lab; do
    log=build/progress-$lab.log
    printf '%s: ' "$lab"
    if ! is_started "$lab"; then
        echo "not started; read handouts/$lab.html"
        continue
    elif make -s "test-$lab" SRC="$folder" T= PART= remember_lab= >"$log" 2>&1; then
        echo 'all public tests pass'
    else
        echo "not finished; make test-$lab shows why"
        failed=yes
        [ -z "$check" ] || { cat "$log" && continue; }
    fi
    grep -a '^  Part ' "$log" || echo '  The files do not build.'
done
[ -z "$check" ] || [ -z "$failed" ]
