#!/bin/sh
# handin.sh: writes the archive that a student submits, and checks its contents.
#
#     sh handin.sh LAB FOLDER "FILE..." "EARLIER..." HOST
#
# FILE names the lab's own files, and EARLIER those that it uses from earlier labs.
# HOST is the folder in which make builds the lab's host.
#
# The archive is replaced atomically. Files that do not build can still earn points, so they
# are archived too, and so are files that this machine cannot check.
set -u
lab=$1 folder=$2 files=$3 earlier=$4 host=$5
scripts=${0%/*}
# shellcheck source=labs/framework/scripts/student-files.sh
. "$scripts/student-files.sh"
archive=build/handin-$lab.tar.gz
stage=build/handin
answers=$(answers_file "$folder" "$lab")
unchecked='could not be checked (see above). You can submit it, but its files may not build in grading.'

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

# The grader passes any file in for-markers/ on to the markers, except for hidden files.
add_linked() {
    name=${1##*/}
    ! cmp -s -- "$1" "$stage/$lab/$name" || return 0
    add_as "$1" "for-markers/${name#"${name%%[!.]*}"}"
    case $(realpath -- "$1") in
    "$(pwd -P)"/* | "$(realpath -- "$folder")"/*) ;;
    *) printf 'The archive includes %s from outside this folder, because your answers link to it.\n' "$(realpath -- "$1")" ;;
    esac
}

# Also adds answers.pdf and the like, and the files that the answers link to.
add_answers() {
    for extension in pdf txt docx odt; do
        add "${answers%.md}.$extension"
    done
    [ -f "$answers" ] || { echo "Warning: $answers is missing."; return; }
    add_as "$answers" answers.md
    as_utf8 "$answers" >"$stage/answers" || exit
    if ! tr -d '\000' <"$stage/answers" | cmp -s - "$stage/answers"; then
        printf '%s contains NUL bytes, so the grader cannot read it. Save it as UTF-8.\n' "$answers" >&2
        exit 1
    fi
    ANSWERS=$answers awk -f "$scripts/blank-answers.awk" "$stage/answers"
    sh "$scripts/linked-files.sh" "$stage/answers" "$answers" | sort -u | while IFS= read -r path; do
        add_linked "$path"
    done || exit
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
        reject "$unchecked"
    elif [ -d "$stage/kit" ]; then
        cp -R "$stage/$lab" "$stage/kit/starter" && make -s -C "$stage/kit" handin-host SRC=starter >/dev/null
        return
    fi
    packaged_files "labs/$lab"-*/checksums | grep '^labs/provided/' | xargs -r cp -t "$stage/provided" || return
    make -s handin-host LAB="$lab" SRC="$stage/$lab" provided="$stage/provided" >"$stage/log" 2>&1 ||
        { cat "$stage/log" >&2; return 1; }
}

# The grader replaces a file that does not build with its starter.
warn_about_starter() {
    [ ! -e .self-study ] && [ -s "$host/culprits" ] && [ "$files" != "${files#* }" ] || return 0
    read -r culprit <"$host/culprits"
    for name in $files; do
        case $culprit in "$name" | "${name%.c}"_*) ;; *) continue ;; esac
        echo "The grader would use the starter in place of $name. The parts that test this" \
            "file would lose their points, and other parts that use it would lose points too."
    done
}

# The same files always give the same bytes.
write_archive() {
    tar --sort=name --mtime=2026-01-01T00:00Z --owner=0 --group=0 --numeric-owner --mode=u=rwX,go=rX,a-s \
        -czf "$stage/archive" -C "$stage" "$lab" && sync "$stage/archive" && mv "$stage/archive" "$archive" || exit
    is_written=yes
}

# Writes the archive, and exits with the problem $1, unless a full disk is to blame.
reject() {
    if ! sh "$scripts/full-disk.sh"; then
        warn_about_starter >&2
        write_archive
        printf '%s\n' "$archive was written, but $1" >&2
    fi
    is_explained=yes
    exit 1
}

finish() {
    if [ $? != 0 ] && [ -z "$is_written" ]; then
        [ -n "$is_explained" ] || sh "$scripts/full-disk.sh"
        [ ! -f "$archive" ] || echo "$archive was not updated. It has your files of $(date -r "$archive" '+%F %R')." >&2
    fi
    rm -rf "$stage"
}

is_checked='' is_explained='' is_written=''
lock build/.handin-lock || { sh "$scripts/full-disk.sh"; exit 1; }
trap finish EXIT
trap 'exit 130' HUP INT TERM
rm -rf "$stage" "$host/culprits"
mkdir -p "$stage/$lab" "$stage/provided" || exit
add_code
add_puzzles
set -- "labs/$lab"-*/answers.md.in
[ ! -f "$1" ] || add_answers
sh "$scripts/handin-limits.sh" "$lab" "$stage/$lab" || exit
if make -s handin-tools LAB="$lab" SRC="$folder"; then
    builds || reject 'its files do not build. Fix the errors above, and run make handin again.'
    is_checked=yes
fi
# The compiler allows NUL bytes in comments, but the grader treats such a file as binary.
if binary=$(cd "$stage/$lab" && LC_ALL=C grep -laP '\x00' -- *.[ch]); then
    reject "the grader cannot read files with NUL bytes. Remove those bytes from: $binary"
fi
[ -n "$is_checked" ] || reject "$unchecked"
write_archive
[ -e .self-study ] && verb=Wrote || verb=Upload
echo "$verb $archive. Its files build:"
(cd "$stage/$lab" && find . -type f -printf '%P\0' | xargs -0 ls -m --) | sed 's/^/  /'
