#!/bin/sh
# progress.sh: shows how many tests pass in every lab that the student has started, the
# number of puzzles solved, and the next step.
#
#     sh progress.sh FOLDER CHECK LAB...
#
# If CHECK is not empty, also shows the failures, and fails if there are any. Wrong
# answers to puzzles count as failures only if the puzzles are graded.
set -u
folder=$1 check=$2
shift 2
unset GTEST_FILTER
# shellcheck source=labs/framework/scripts/student-files.sh
. "${0%/*}/student-files.sh"

# Nobody reads the failure reports without CHECK, so do not spend time on them.
# The separate folder preserves the failures that the student is debugging.
flags='--verdicts-only --steps=build/progress-failures'
[ -z "$check" ] || flags=

# Runs the lab's tests, and prints a dot for each test and each compiled unit.
run_tests() {
    {
        make -s "test-$lab" SRC="$folder" T= PART= brief="$check" remember_lab= more_judge_flags="$flags" 2>&1
        echo $? >"$log.status"
    } | tee "$log" | while IFS= read -r line; do
        case $line in '  ok  '* | '  FAIL  '* | '  ['*/*'] '*) printf . ;; esac
    done
    [ "$(cat "$log.status")" = 0 ]
}

without_next() {
    awk '/^Next: / { skip = 1; next } !/^      / { skip = 0 } !skip'
}

show_tests() {
    if ! is_started "$lab" "$folder"; then
        echo "$lab: not started; read handouts/$lab.html"
        return
    fi
    printf '%s: building and testing' "$lab"
    [ -n "$unfinished" ] || next_lab=$lab
    if run_tests; then
        if [ ! -e .self-study ]; then
            echo ' all public tests pass'
        elif grep -aq '^  todo ' "$log"; then
            echo ' finished, except for side trips'
        else
            echo ' all tests pass'
        fi
    elif full=$(sh "${0%/*}/full-disk.sh" 2>&1); then
        printf '\n%s\n' "$full" >&2
        exit 1
    else
        echo " not finished; make test-$lab shows why"
        failed=yes unfinished=yes
        [ -z "$check" ] || { without_next <"$log" && return; }
    fi
    grep -a '^  Part ' "$log" || echo '  The files do not build.'
}

show_puzzles() {
    set -- "labs/$lab"-*/puzzles/*.toml
    [ -f "$1" ] || return
    output='' note=' (not graded)' advice=''
    if [ -e .self-study ] || has_graded_puzzles "$lab"; then note=; fi
    if [ -d "$folder/puzzles" ] &&
        ! output=$(make -s puzzles LAB="$lab" SRC="$folder" PUZZLE= next_step=exit remember_lab= 2>&1); then
        advice="; make puzzles LAB=$lab shows what failed"
        if [ -n "$check" ] && has_graded_puzzles "$lab"; then
            failed=yes
            printf '%s\n' "$output"
        fi
    fi
    echo "  Puzzles: $(printf '%s\n' "$output" | grep -c '^solved ') of $# solved$note$advice"
}

# The next step is in the first lab that fails, or else follows the last one that passes.
failed='' unfinished='' next_lab=$1
for lab; do
    log=build/progress-$lab.log
    show_tests
    show_puzzles
done
make -s next-step LAB="$next_lab" SRC="$folder" unfinished="$unfinished" remember_lab=
[ -z "$check" ] || [ -z "$failed" ]
