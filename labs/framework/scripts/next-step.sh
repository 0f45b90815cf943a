#!/bin/sh
# next-step.sh: prints the `Next:` line that leads a student through the course.
#
#     sh next-step.sh STEP LAB STATUS HOSTS FOLDER SHOWN_FOLDER
#
# STEP has just ended with STATUS, which is also this script's exit status. It is one of
# the steps in steps_of, or "part" (PART=), "selection" (T=), "case" (CASE=), "progress",
# "missed" (a sales day that missed its goal) or "other". Finished steps are recorded in
# HOSTS. If a test fails, the judge prints the line, because it knows which function or
# test to work on.
set -u
ended=$1 current=$2 status=$3 hosts=$4 folder=$5 shown=$6
scripts=${0%/*} finished=$hosts/finished
# shellcheck source=labs/framework/scripts/student-files.sh
. "$scripts/student-files.sh"

exists() { [ -e "$1" ]; }
# labs/course/lab_facts.py describes the format of tests.txt.
tests_of() { awk '$4 == "test"' "labs/$1"-*/tests.txt; }
has_shop() { tests_of "$1" | grep -q '^Shop[.]'; }
# In self-study, the shop's lab comes last, but a learner may also start with it. It begins
# with two experiments.
has_ending() { [ -e .self-study ] && has_shop "$1"; }
shop_changed_since() { [ -n "$(find -L "$folder" -name 'shop*.[ch]' -newer "$1")" ]; }

# Prints the first lab before lab $1 whose tests have not passed, if there is one.
skipped_lab() {
    for each in labs/*/lab.toml; do
        each=$(lab_in "$each")
        [ "$each" != "$1" ] || return 0
        [ -e "$finished/$each-test" ] || { echo "$each" && return; }
    done
}

# Succeeds if step $2 of lab $1 ran on the provided store, and the learner has since
# finished their own.
has_new_store() { grep -qsx provided "$finished/$1-$2" && [ -z "$(skipped_lab "$1")" ]; }

# Prints the steps of lab $1 that this folder has, in order. The experiments and the
# puzzles may build on side trips, so they wait until those are finished.
steps_of() {
    ! exists "labs/$1"-*/warmup-* || echo warmup
    ! has_ending "$1" || echo stalls omission
    echo test
    skipped=$(unfinished_parts "$1" side)
    if [ -z "$skipped" ]; then
        if exists "labs/$1"-*/figures.c || exists "tests/$1"-*/*figures*.cc; then echo figures; fi
        ! exists "labs/$1"-*/measure || echo measure
    fi
    ! has_shop "$1" || echo shop
    ! has_ending "$1" || echo bought
    [ -n "$skipped" ] || ! exists "labs/$1"-*/puzzles/*.toml || echo puzzles
    [ -e .self-study ] || echo handin
}

# is_finished LAB STEP
is_finished() {
    marker=$finished/$1-$2
    case $2 in
    warmup | stalls | omission) [ -e "$marker" ] || [ -e "$finished/$1-test" ] || is_started "$1" "$folder" ;;
    # A shop can meet the goal of a sales day, and still fail its tests.
    test) [ -e "$marker" ] && ! { has_shop "$1" && shop_changed_since "$marker"; } ;;
    shop) [ -e "$marker" ] && ! shop_changed_since "$marker" && ! has_new_store "$1" "$2" ;;
    bought) [ -e "$marker" ] && ! has_new_store "$1" "$2" ;;
    handin) [ "$1-$2" = "$current-$ended" ] ||
        { [ -e "$marker" ] && [ -z "$(find -L "$folder" -type f -newer "$marker")" ]; } ;;
    *) [ -e "$marker" ] ;;
    esac
}

# unfinished_parts LAB main|side [PATTERN] prints the parts with a test that has never
# run, or that failed on its last run. PATTERN selects the lines of tests.txt to
# consider.
unfinished_parts() {
    tests_of "$1" | grep "${3:-}" | awk -v file="$hosts/failures/last-run" -v kind="$2" \
        -v side_trips=" $(lab_value "$1" side_trips) " '
        BEGIN { while ((getline <file) > 0) result[$1] = $2 }
        (index(side_trips, " " $3 " ") ? "side" : "main") != kind { next }
        result[$1] != "passed" && !seen[$3]++ { print $3 }'
}
unfinished_part() { unfinished_parts "$1" main "${2:-}" | head -n 1; }

# Succeeds if all other parts of the current lab than $1 are side trips. $1 is a part's
# name or its letter.
is_only_required_part() {
    tests_of "$current" | awk -v part="$1" -v side_trips=" $(lab_value "$current" side_trips) " '
        !index(side_trips, " " $3 " ") && $2 != toupper(part) && $3 != tolower(part) { exit 1 }'
}

# unfinished_step LAB PART prints the handout anchor of the part's first step with a
# test that has not passed. A package lists its tests in step order.
unfinished_step() {
    tests_of "$1" | while read -r name _ part_name _ _ anchor; do
        [ "$part_name" = "$2" ] || continue
        grep -qs "^$name passed" "$hosts/failures/last-run" && continue
        [ "$anchor" = - ] || echo "#$anchor"
        break
    done
}

# Prints the easiest puzzle of the current lab that has no saved answer.
unanswered_puzzle() {
    grep -sH '^level' "labs/$current"-*/puzzles/*.toml | sort -t= -k2n | sed 's|.*/||; s/[.]toml:.*//' |
        while read -r name; do
            [ -e "$folder/puzzles/$name.scenario" ] || { echo "$name" && break; }
        done
}

# suggest TEXT [MAKE_ARGUMENTS...] prints a suggestion, and one command per line.
lead=Next: has_command=
suggest() {
    printf '%s %s\n' "$lead" "$1"
    lead='      then'
    shift
    [ "$folder" = starter ] && source= || source=" SRC=$shown"
    for arguments; do
        printf '      make %s%s\n' "$arguments" "$source"
        has_command=yes
    done
}

# The student may have finished the code since its tests last ran. Only `make progress`
# has just run all of them.
suggest_tests() {
    part=$([ "$ended" != shop ] || unfinished_part "$1" '^Shop[.]')
    part=${part:-$(unfinished_part "$1")}
    if ! is_started "$1" "$folder" && has_ending "$1"; then
        suggest "start on the shop: handouts/$1.html#part-i" "test-$1"
    elif ! is_started "$1" "$folder"; then
        suggest "read handouts/$1.html, and start the lab" "test-$1"
    elif [ "$1" != "$current" ]; then
        suggest "test $1, and finish it if needed" "test-$1"
    elif [ "$ended" = progress ]; then
        suggest "continue with $1" "test-$1"
    elif [ -n "$part" ]; then
        case $part in [[:upper:]]*) title="part $part" ;; *) title="the $part part" ;; esac
        suggest "test $title, and finish it if needed: handouts/$1.html$(unfinished_step "$1" "$part")" \
            "test-$1 PART=$part"
    else
        # Some of the recorded results may be older than the last edit.
        suggest "check that all parts still pass together" "test-$1"
        return
    fi
    exit "$status"
}

# suggest_step LAB STEP exits, unless the following step should be suggested too.
suggest_step() {
    case $2 in
    test) suggest_tests "$1" && return ;;
    warmup) suggest "read handouts/$1.html, and start with its warm-up" "warmup-$1" ;;
    stalls) suggest "read handouts/$1.html#tail, and check your first prediction" "shop DAY=stalls" ;;
    omission) suggest "see fan-out and coordinated omission: handouts/$1.html#tail" "figures-$1" ;;
    bought)
        suggest_answers "$1"
        suggest "see which parts of the store saved your shop" "figures-$1 ONLY=bought"
        ;;
    figures) suggest "run the experiments, which plot how your code behaves" "figures-$1" ;;
    measure) suggest "measure the paper's Table 2 on your store: handouts/$1.html#table-2" "measure-$1" ;;
    shop)
        if has_new_store "$1" shop; then
            suggest "run the same shop on your own store, and compare the scorecards" shop
        else
            suggest "run the full sales day, and read the scorecard: handouts/$1.html#sales-day" shop
        fi
        ;;
    puzzles) suggest "try the puzzles, in which you break a flawed store" "puzzles LAB=$1" ;;
    handin)
        ! exists "labs/$1"-*/answers.md.in || suggest "answer the questions in $(answers_file "$folder" "$1")"
        suggest "create the archive to submit" "handin LAB=$1"
        ;;
    esac
    exit "$status"
}

suggest_steps() {
    for step in $(steps_of "$1"); do
        is_finished "$1" "$step" || suggest_step "$1" "$step"
    done
}

step_has_passed() {
    ! tests_of "$current" | sed -n "/ test .* $1\$/s/ .*//p" | while read -r name; do
        grep -qs "^$name passed" "$hosts/failures/last-run" || echo "$name"
    done | grep -q .
}

# Suggests each stop once, as soon as the step before it passes. A stop is a section of the
# handout that has no tests.
suggest_stops() {
    case $ended in test | selection) ;; *) return ;; esac
    while read -r after anchor advice; do
        if [ -e "$finished/$current-$anchor" ] || ! step_has_passed "$after"; then continue; fi
        set --
        [ "$anchor" != cluster ] || set -- "cluster LAB=$current"
        suggest "$advice: handouts/$current.html#$anchor" "$@"
        touch "$finished/$current-$anchor"
    done <"$(echo "labs/$current"-*/stops.txt)"
}

has_section() { grep -qs "id=\"$1\"" "handouts/$current.html"; }

# Suggests a cluster once, as soon as the lab's tests on real processes pass.
suggest_cluster() {
    case $ended in test | selection) ;; *) return ;; esac
    [ ! -e "$finished/$current-cluster" ] && ! exists "labs/$current"-*/shop.mk &&
        [ -z "$(unfinished_part "$current" ' test real ')" ] || return
    tests_of "$current" | sed -n '/ test real /s/ .*/ passed/p' | grep -qsF -f - "$hosts/failures/last-run" || return
    has_section cluster && link=": handouts/$current.html#cluster" || link=
    suggest "run your store as a real cluster$link" "cluster LAB=$current"
    touch "$finished/$current-cluster"
}

suggest_answers() {
    [ ! -e "handouts/$1-answers.html" ] || ! exists "labs/$1"-*/answers.md.in ||
        suggest "answer the questions in $(answers_file "$folder" "$1"), and check them in handouts/$1-answers.html"
}

suggest_review() {
    if has_section break && ! exists "$folder"/scenarios/*; then
        suggest "break your own store, and write a test for it: handouts/$current.html#break"
    fi
    suggest_answers "$current"
    suggest "compare your code with the reference in labs/solution/"
}

announce_ending() {
    [ -z "$has_command" ] || exit "$status"
    earlier=$(skipped_lab "$1")
    if [ -z "$earlier" ]; then
        suggest "you have finished the course! Open ${hosts%/hosts/*}/figures/$1/bought/index.html"
        exit "$status"
    fi
    suggest "your shop is finished. Lower its cost if you like: handouts/$1.html#targets"
    lead='      or build its store:'
    suggest_steps "$earlier"
    exit "$status"
}

suggest_export() {
    if [ ! -e .self-study ] && ! exists labs/*/shop.mk; then
        suggest "add your course's next lab to this folder, as handouts/guide.html describes"
        lead='      or'
    fi
    exists labs/lab[1-4]-* || return # see STORES in export/stores.py
    target=my-dynamo number=1 parent=${HOME:-} shown_parent=\~/
    # The user's computer cannot see the container's home folder.
    [ -z "${DYNAMO_CONTAINER:-}" ] || parent=. shown_parent=
    while [ -e "$parent/$target" ]; do
        number=$((number + 1))
        target=my-dynamo-$number
    done
    suggest "export your store as a standalone project" "export DIR=$shown_parent$target"
}

record_store() {
    if [ -n "$(skipped_lab "$current")" ]; then echo provided; else echo own; fi >"$finished/$current-$ended"
}

# An experiment counts only once the lab passes. Its status is ignored, so that it does
# not block the remaining steps.
record() {
    mkdir -p "$finished"
    [ "$ended" != figures ] || touch "$finished/$current-omission"
    case $ended:$status in
    # The checksums identify the files that passed (see lab5_targets.py).
    test:0) cat "$hosts/$current/sums" >"$finished/$current-test" 2>/dev/null ;;
    warmup:0 | handin:0 | stalls:*) touch "$finished/$current-$ended" ;;
    # While a finished shop is being tuned, a day confirms a target only after the tests.
    shop:0) if is_finished "$current" test || [ ! -e "$finished/$current-bought" ]; then record_store; fi ;;
    bought:0) record_store ;;
    selection:0 | case:0 | progress:0 | warmup:* | bought:*) ;;
    test:* | selection:* | case:* | progress:*) rm -f "$finished/$current-test" ;;
    missed:*) rm -f "$finished/$current-shop" ;;
    *) ! is_finished "$current" test || touch "$finished/$current-$ended" ;;
    esac
}

# Suggests the work that remains in the step that just ended. Exits if it must come first.
suggest_rest_of_step() {
    case $ended:$status in
    test:0 | selection:0 | warmup:0) ;;
    test:* | selection:* | case:*)
        if [ "$ended:$status" = test:4 ]; then # only a saved scenario failed
            suggest "fix the failure above, and run the tests and your scenarios again" "test-$current"
        else # the judge has named the next step
            lead='      but first,'
            suggest_stops
        fi
        exit "$status"
        ;;
    warmup:*)
        suggest "finish the warm-up in $shown/warmup/, and test it again: handouts/$current.html#program" \
            "warmup-$current"
        exit "$status"
        ;;
    missed:*)
        suggest "read the scorecard, fix the main cause, and rerun the day" \
            "shop${DAY:+ DAY=$DAY}${SEED:+ SEED=$SEED}${STORE:+ STORE=$STORE}"
        exit "$status"
        ;;
    puzzles:0)
        puzzle=$(unanswered_puzzle)
        [ -z "$puzzle" ] || suggest "solve a puzzle, and check your answer" "step PUZZLE=$puzzle" "puzzles LAB=$current"
        ;;
    puzzles:*) suggest "correct the answer that failed, and check it again" "puzzles LAB=$current" ;;
    esac
    [ "$lead" = Next: ] || has_graded_puzzles "$current" || lead='      or skip the puzzles, and'
}

# The handout runs this day on the starter, only to look at its latencies.
if [ "$ended-${DAY:-}" = missed-stalls ] && is_starter "$folder/shop.c"; then ended=stalls; fi
if [ "$ended" = part ]; then
    if [ "$status" = 0 ] && is_only_required_part "${PART:-}"; then ended='test'; else ended=selection; fi
fi
if [ "$status" != 0 ] && sh "$scripts/full-disk.sh"; then
    case $ended in test | selection | case) record ;; esac
    exit "$status"
fi
record
suggest_rest_of_step
suggest_stops
suggest_cluster
reached=
for toml in labs/*/lab.toml; do
    lab=$(lab_in "$toml")
    [ "$lab" != "$current" ] || reached=yes
    [ -n "$reached" ] || continue
    suggest_steps "$lab"
    ! has_ending "$lab" || announce_ending "$lab"
    if [ "$lab" = "$current" ] && [ -e .self-study ]; then suggest_review; fi
done
suggest_export
exit "$status"
