#!/bin/sh
# handin.sh: writes the archive that a student submits, and checks its contents.
#
#     sh handin.sh LAB FOLDER "FILE..." "EARLIER..." HOST
#
# FILE names the lab's own files, and EARLIER those that it uses from earlier labs.
# HOST is the folder in which make builds the lab's host.
set -u
lab=$1 folder=$2 files=$3 earlier=$4 host=$5
scripts=${0%/*}
# shellcheck source=labs/framework/scripts/student-files.sh
. "$scripts/student-files.sh"
archive=build/handin-$lab.tar.gz
stage=build/handin
answers=$(answers_file "$folder" "$lab")

# Copies the file $1 to the path $2 in the archive.
add_as() {
    copy=$stage/$lab/$2
    if [ -e "$copy" ] && ! cmp -s -- "$1" "$copy"; then
        printf 'Two different files are named %s. Rename %s.\n' "${2##*/}" "$1" >&2
        exit 1
    fi
    install -D -m 644 -- "$1" "$copy" || exit
}

add() {
    for path in "$@"; do
        [ ! -f "$path" ] || add_as "$path" "${path##*/}"
    done
}

add_code() {
    for name in $files; do
        [ -f "$folder/$name" ] || { echo "$folder/$name is missing. The archive needs it, even if it is unfinished." >&2; exit 1; }
        ! is_starter "$folder/$name" || echo "Warning: $folder/$name is the unmodified starter."
        add "$folder/$name"
    done
    for name in $earlier; do
        [ -f "$folder/$name" ] && ! is_starter "$folder/$name" || continue
        add "$folder/$name"
    done
    for name in $files $earlier; do
        add "$folder/${name%.c}"_*.[ch]
    done
}

# Checks the files from earlier labs that the host was built with.
warn_about_stubs() {
    sources=$(cat "$host/sources")
    for name in $earlier; do
        echo "$sources" | grep -qxF "$folder/$name" || continue
        # shellcheck disable=SC2086
        stubs=$(PROVIDED=labs/provided sh "$scripts/used-stubs.sh" "$folder/$name" $sources \
            "labs/$lab"-*/*.c labs/framework/lib/*.c | paste -sd ' ')
        [ -z "$stubs" ] ||
            echo "Warning: $folder/$name from an earlier lab still has stubs, which can fail this lab's" \
                "tests: $stubs. To use the reference version instead, move the file out of $folder/."
    done
}

# Prints the local files in links such as [a](b.png), [a](<b (1).png>), [a]: b.png,
# src="b.png" and ![[b.png]].
linked_files() {
    start='(\]\(<?|^ *\[[^]^]+\]: +<?|(src|href)=["'\'']|!\[\[)'
    name='(?!<|https?:|//|www[.]|data:|mailto:)([^][()"<>]|\([^()]*\)|\[[^][]*\]){1,300}?'
    extension='\.[A-Za-z][A-Za-z0-9]{1,7}(?=[])>"'\''#?|]|\s+["'\''=]|\s*$)'
    LC_ALL=C grep -aoP "$start\K$name$extension" "$answers" | LC_ALL=C sort -u
}

# The grader passes any file in for-markers/ on to the markers, except for hidden files.
add_linked() {
    decoded=$(env printf %b "$(printf %s "$1" | LC_ALL=C sed -E 's/\\/\//g; s/%([0-9A-Fa-f]{2})/\\x\1/g')")
    for path in "$folder/$1" "$folder/$decoded" "$1" "$decoded"; do
        [ -f "$path" ] || continue
        name=${path##*/}
        cmp -s -- "$path" "$stage/$lab/$name" || add_as "$path" "for-markers/${name#.}"
        return
    done
    case $1 in *.??) return ;; esac # probably code, such as handlers[i](op.id)
    printf 'Warning: %s links to %s, which does not exist.\n' "$answers" "$1"
}

# Also adds answers.pdf and the like, and the files that the answers link to.
add_answers() {
    for extension in pdf txt docx odt; do
        add "${answers%.md}.$extension"
    done
    [ -f "$answers" ] || { echo "Warning: $answers is missing."; return; }
    add_as "$answers" answers.md
    awk -f "$scripts/blank-answers.awk" "$answers"
    linked_files | while IFS= read -r link; do add_linked "$link"; done || exit
}

add_puzzles() {
    for puzzle in "labs/$lab"-*/puzzles/*.toml; do
        [ -f "$puzzle" ] || continue
        answer=$folder/puzzles/$(basename "$puzzle" .toml).scenario
        add "$answer"
        [ -f "$answer" ] || [ -e .self-study ] || ! has_graded_puzzles "$lab" ||
            echo "Warning: $answer is missing, and the puzzles are worth points. Run make puzzles."
    done
}

# The grader has only the archive and this lab's original package. The first build is
# there so that compiler errors name the student's files rather than the copies.
builds() {
    make -s handin-host LAB="$lab" SRC="$folder" || return
    warn_about_stubs
    if ! sh "$scripts/original-kit.sh" "$lab" "$stage/kit"; then
        echo "$archive was written, but could not be checked." >&2
        exit 1
    elif [ -d "$stage/kit" ]; then
        cp -R "$stage/$lab" "$stage/kit/starter" && make -s -C "$stage/kit" handin-host SRC=starter >/dev/null
        return
    fi
    packaged_files "labs/$lab"-*/checksums | grep '^labs/provided/' | xargs -r cp -t "$stage/provided"
    make -s handin-host LAB="$lab" SRC="$stage/$lab" provided="$stage/provided" >"$stage/log" 2>&1 ||
        { cat "$stage/log" >&2; return 1; }
}

# Since edition 8, the grader replaces a file that does not build with its starter.
warn_about_starter() {
    [ ! -e .self-study ] && [ -s "$host/culprits" ] && [ "$files" != "${files#* }" ] &&
        [ "$(lab_value "$lab" edition)" -ge 8 ] || return 0
    read -r culprit <"$host/culprits"
    for name in $files; do
        case $culprit in "$name" | "${name%.c}"_*) ;; *) continue ;; esac
        echo "The grader would use the starter in place of $name. The parts that test this" \
            "file would lose their points, and other parts that use it would lose points too."
    done
}

rm -rf "$stage" "$archive" "$host/culprits"
trap 'rm -rf "$stage"' EXIT
mkdir -p "$stage/$lab" "$stage/provided" || exit
add_code
add_puzzles
set -- "labs/$lab"-*/answers.md.in
[ ! -f "$1" ] || add_answers
sh "$scripts/handin-limits.sh" "$lab" "$stage/$lab" || exit
tar --sort=name -czf "$stage/archive" -C "$stage" "$lab" && mv "$stage/archive" "$archive" || exit
if ! builds; then
    warn_about_starter >&2
    echo "$archive was written, but its files do not build. Fix the errors above, and run make handin again." >&2
    exit 1
fi
# The compiler allows NUL bytes in comments, but the grader treats such a file as binary.
if binary=$(cd "$stage/$lab" && LC_ALL=C grep -laP '\x00' -- *.[ch]); then
    echo "$archive was written, but the grader cannot read files with NUL bytes. Remove those bytes from: $binary" >&2
    exit 1
fi
[ -e .self-study ] && verb=Wrote || verb=Upload
echo "$verb $archive. Its files build:"
(cd "$stage/$lab" && find . -type f -printf '%P\0' | xargs -0 ls -m --) | sed 's/^/  /'
