# student-files.sh: functions for the scripts that manage a student's folder.
# shellcheck shell=sh

# Prints the ID of the lab in a path such as labs/lab2-quorum/lab.toml.
lab_in() {
    set -- "${1#labs/}"
    echo "${1%%-*}"
}

has_several_labs() {
    set -- labs/*/lab.toml
    [ $# -gt 1 ]
}

# lab_value LAB NAME prints a variable from the lab's variables.mk, such as source_kb.
lab_value() {
    sed -n "s/^$2_$1 := //p" "labs/$1"-*/variables.mk
}

has_graded_puzzles() {
    [ -n "$(lab_value "$1" graded_puzzles)" ]
}

# Prints the paths in the given checksums files.
packaged_files() {
    cut -d ' ' -f 3- "$@"
}

# Prints a C file without block comments and whitespace.
bare_code() {
    LC_ALL=C sed -zE 's#/\*([^*]|\*+[^*/])*(\*+/)?##g; s/[[:space:]]+//g' "$1"
}

# Succeeds if the C file $1 is the unmodified starter. Comments vary by release. $2 is
# the path of the starter, if it is not in labs/starter/.
is_starter() {
    set -- "$1" "${2:-labs/starter/$(basename "$1" .c)}"
    cmp -s "$1" "$2" || { [ -f "$1" ] && [ -f "$2" ] && [ "$(bare_code "$1")" = "$(bare_code "$2")" ]; }
}

from_first_include() {
    tr -d '\r' <"$1" | sed -n '/^#include/,$p'
}

# Succeeds if folder $2 has work on one of lab $1's files. A new comment counts too, unless
# it is among the opening comments.
is_started() {
    for name in $(packaged_files "labs/$1"-*/checksums | sed -n 's|^labs/starter/||p'); do
        [ -f "$2/$name.c" ] || continue
        is_starter "$2/$name.c" || return 0
        [ "$(from_first_include "$2/$name.c")" = "$(from_first_include "labs/starter/$name")" ] || return 0
    done
    return 1
}

# write_file FILE COMMAND... replaces FILE with the command's output, or fails and leaves it
# unchanged.
write_file() (
    file=$1
    shift
    "$@" >"$file.partial" && mv -f -- "$file.partial" "$file" && exit
    rm -f -- "$file.partial"
    exit 1
)

# Waits until no other script holds the lock file $1, and holds it until this one exits.
lock() {
    command exec 8>>"$1" && flock 8
}

# Prints the text file $1 in UTF-8 with LF line endings. Editors on Windows also save
# UTF-16 and Windows-1252.
as_utf8() {
    case $(od -An -tx1 -N2 -- "$1" | tr -d ' ') in
    fffe | feff) encoding=UTF-16 ;;
    *) iconv -f UTF-8 -t UTF-8 <"$1" >/dev/null 2>&1 && encoding=UTF-8 || encoding=CP1252 ;;
    esac
    iconv -c -f $encoding -t UTF-8 <"$1" | LC_ALL=C sed '1s/^\xef\xbb\xbf//; s/\r$//; s/\r/\n/g'
}

# Moves files to older-package/, without overwriting anything there.
set_aside() {
    for old in "$@"; do
        [ -e "$old" ] || continue
        mkdir -p "$(dirname "older-package/$old")" &&
            mv --backup=numbered "$old" "older-package/$old" || return
    done
}

# Deletes files that came from earlier packages and are not in any current package,
# unless the student has edited them. $1 holds the checksums of the earlier packages.
delete_obsolete_files() {
    current=$(packaged_files labs/*/checksums | sort -u) && [ -n "$current" ] || return
    printf '%s\n' "$1" | packaged_files | sort -u | grep -vxF "$current" | while IFS= read -r file; do
        if [ -f "$file" ]; then
            case $1 in *"$(sha256sum "$file")"*) rm "$file" || exit ;; esac
        fi
        rmdir -p "$(dirname "$file")" 2>/dev/null || true
    done
}

# Prints the path of lab $2's answers file in folder $1. The file name includes the lab
# ID if the folder also contains answers for other labs.
answers_file() {
    owner=$(LC_ALL=C sed -n 's/\x00//g; s/.*# Written answers for \(lab[0-9a-z]*\).*/\1/p' "$1/answers.md" 2>/dev/null |
        head -n 1)
    if [ -z "$owner" ] && { [ -e "$1/answers.md" ] || ! has_several_labs; }; then
        owner=$(lab_in labs/*/lab.toml) # the first lab
    fi
    if [ "$owner" = "$2" ] && [ ! -e "$1/answers-$2.md" ]; then
        echo "$1/answers.md"
    else
        echo "$1/answers-$2.md"
    fi
}
