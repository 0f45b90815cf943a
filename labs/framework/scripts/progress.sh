#!/bin/sh
# progress.sh: shows the points on the public tests of every lab that the student has
# started, and the number of puzzles solved.
#
#     sh progress.sh FOLDER CHECK LAB...
#
# If CHECK is not empty, also shows the failures, and fails if there are any. Wrong
# answers to puzzles count as failures only if the puzzles are graded.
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

# Nobody reads the failure reports without CHECK, so do not spend time on shrinking.
# The separate folder preserves the failures that the student is debugging.
flags='--shrink-s=0 --steps=build/progress-failures'
[ -z "$check" ] || flags=

# Runs the lab's tests, and prints a dot as each one finishes.
run_tests() {
    {
        make -s "test-$lab" SRC="$folder" T= PART= remember_lab= more_judge_flags="$flags" 2>&1
        echo $? >"$log.status"
    } | tee "$log" | while IFS= read -r line; do
        case $line in '  '????'  '?'  '*' p  '*) printf . ;; esac
    done
    [ "$(cat "$log.status")" = 0 ]
}

show_tests() {
    if ! is_started "$lab"; then
        echo "$lab: not started; read handouts/$lab.html"
        return
    fi
    printf '%s: building and testing' "$lab"
    if run_tests; then
        echo ' all public tests pass'
    else
        echo " not finished; make test-$lab shows why"
        failed=yes
        [ -z "$check" ] || { cat "$log" && return; }
    fi
    grep -a '^  Part ' "$log" || echo '  The files do not build.'
}

show_puzzles() {
    set -- "labs/$lab"-*/puzzles/*.toml
    [ -f "$1" ] || return
    output='' note=' (not graded)' advice=''
    ! has_graded_puzzles "$lab" || note=
    if [ -d "$folder/puzzles" ] &&
        ! output=$(make -s puzzles LAB="$lab" SRC="$folder" PUZZLE= remember_lab= 2>&1); then
        advice="; make puzzles LAB=$lab shows what failed"
        if [ -n "$check" ] && has_graded_puzzles "$lab"; then
            failed=yes
            printf '%s\n' "$output"
        fi
    fi
    echo "  Puzzles: $(printf '%s\n' "$output" | grep -c '^solved ') of $# solved$note$advice"
}

failed=
for lab; do
    log=build/progress-$lab.log
    show_tests
    show_puzzles
done
[ -z "$check" ] || [ -z "$failed" ]
