#!/bin/sh
# handin.sh: writes the archive that a student submits, and checks its contents.
#
#     sh handin.sh LAB FOLDER "FILE..." "EARLIER..."
#
# FILE names the lab's own files, and EARLIER those that it uses from earlier labs.
set -u
lab=$1 folder=$2 files=$3 earlier=$4
scripts=${0%/*}
# shellcheck source=labs/framework/scripts/student-files.sh
. "$scripts/student-files.sh"
archive=build/handin-$lab.tar.gz
stage=build/handin
answers=$(answers_file "$folder" "$lab")

add() {
    for path in "$@"; do
        [ ! -f "$path" ] || cp -L -- "$path" "$stage/$lab/" || exit
    done
}

add_code() {
    for name in $files; do
        [ -f "$folder/$name" ] || { echo "$folder/$name is missing. The grader needs it, even if it is unfinished." >&2; exit 1; }
        ! is_starter "$folder/$name" || echo "Warning: $folder/$name is the unmodified starter."
        add "$folder/$name"
    done
    for name in $earlier; do
        is_starter "$folder/$name" || add "$folder/$name"
    done
    for name in $files $earlier; do
        add "$folder/${name%.c}"_*.[ch]
    done
}

# Also adds answers.pdf and the like, and the files that the answers link to.
add_answers() {
    for extension in pdf txt docx odt; do
        add "${answers%.md}.$extension"
    done
    [ -f "$answers" ] || { echo "Warning: $answers is missing."; return; }
    cp -L "$answers" "$stage/$lab/answers.md" || exit
    awk -f "$scripts/blank-answers.awk" "$answers"
    grep -aoE '(\]\(<?|src=")[^):">]+\.[A-Za-z]{3,8}[) ">]' "$answers" |
        sed -E 's/^(\]\(<?|src=")//; s/.$//; s/%20/ /g' | while IFS= read -r link; do
        add "$link" "$folder/$link"
        [ -f "$stage/$lab/${link##*/}" ] || echo "Warning: $answers links to $link, which does not exist."
    done
}

add_puzzles() {
    for puzzle in "labs/$lab"-*/puzzles/*.toml; do
        [ -f "$puzzle" ] || continue
        answer=$folder/puzzles/$(basename "$puzzle" .toml).scenario
        add "$answer"
        [ -f "$answer" ] || ! grep -qx 'anchor = "puzzles"' "labs/$lab"-*/lab.toml ||
            echo "Warning: $answer is missing, and the puzzles are worth points. Run make puzzles."
    done
}

# The grader has only the archive and this lab's provided files. The first build is
# there so that compiler errors name the student's files rather than the copies.
builds() {
    make -s handin-host LAB="$lab" SRC="$folder" || return
    packaged_files "labs/$lab"-*/checksums | grep '^labs/provided/' | xargs -r cp -t "$stage/provided"
    make -s handin-host LAB="$lab" SRC="$stage/$lab" provided="$stage/provided" >"$stage/log" 2>&1 ||
        { cat "$stage/log" >&2; return 1; }
}

rm -rf "$stage" "$archive"
trap 'rm -rf "$stage"' EXIT
mkdir -p "$stage/$lab" "$stage/provided" || exit
add_code
add_puzzles
set -- "labs/$lab"-*/answers.md.in
[ ! -f "$1" ] || add_answers
tar -czf "$stage/archive" -C "$stage" "$lab" && mv "$stage/archive" "$archive" || exit
if ! builds; then
    echo "$archive was written, but its files do not build. Fix the errors above, and run make handin again." >&2
    exit 1
fi
echo "Upload $archive. Its files build:"
ls -m "$stage/$lab" | sed 's/^/  /'
