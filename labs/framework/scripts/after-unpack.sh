#!/bin/sh
# after-unpack.sh: sets up a newly unpacked package, which may have overwritten an older
# version or the packages of other labs.
#
#     sh labs/framework/scripts/after-unpack.sh BUILD [--quiet|--automatic]
#
# A package ships its starter files in labs/starter so that unpacking never overwrites
# the student's work in starter/. This script copies only the files that starter/ lacks.
# With --quiet, it does not list them. It does nothing in the full repository.
#
# Without an option, it also warns about an old gcc. `make add-lab` calls it that way, even
# in the folder of an earlier release, whose own scripts do not know this requirement.
#
# Every step can be repeated, and BUILD/packed is written only after the package has been
# set up, so the next run completes one that failed or was killed.
set -u
build=$1 option=${2:-} scripts=${0%/*}
[ -f labs/packed ] || exit 0
# shellcheck source=labs/framework/scripts/student-files.sh
. "$scripts/student-files.sh"
# shellcheck source=labs/framework/scripts/package-versions.sh
. "$scripts/package-versions.sh"

# On a full disk, tar leaves empty files. The last line of labs/packed is a checksum.
check_unpacked() {
    # shellcheck disable=SC2046 # a package's paths have no spaces
    tail -n 1 labs/packed | grep -qE '^[0-9a-f]{64}' &&
        ! find $(grep -E '^(labs|tests)/' labs/packed) -maxdepth 0 -empty -exec sha256sum {} + 2>/dev/null |
        grep -qvxF "$(grep -h "^$(sha256sum </dev/null | cut -c 1-64)" labs/*/checksums || echo none)" && return
    echo 'The package was not unpacked completely. Unpack it again over this folder.' >&2
    return 1
}

# Disables the labs whose code the latest package has replaced with another version.
disable_incompatible_labs() {
    for toml in labs/*/lab.toml; do
        home=${toml%/*}
        is_compatible "$home/framework-version" "$(latest_manifest)" && continue
        set_aside "$home/checksums" "$home/lab.mk" "$home/answers.md.in" "$toml" || return
    done
}

# Moves away the sources in the kit's folders that belong to no current package, so that
# make does not compile them. They may contain the student's work.
set_aside_unknown_sources() {
    packaged_files labs/*/checksums >"$build/packaged-files" || return
    find labs tests/lab*/ -type f \( -name '*.[ch]' -o -name '*.cc' \) | grep -vxFf "$build/packaged-files" | sort |
        while IFS= read -r file; do
            set_aside "$file" || exit
            echo "$file is not part of this package, and was moved to older-package/."
        done
}

# Identifies the contents of all packages in the folder.
installed() {
    cat labs/packed labs/*/checksums
}

# create TEMPLATE FILE NOUN copies TEMPLATE to FILE, unless FILE exists. NOUN describes
# the contents in the message to the student.
create() {
    if [ ! -e "$2" ] && [ ! -L "$2" ]; then
        mkdir -p starter && write_file "$2" cat "$1" || exit
        if [ "$option" = --quiet ]; then
            return
        elif [ -n "$unpacked" ]; then
            echo "$2 is new. Write your $3 there."
        else
            echo "$2 was missing, so the original starter file was restored."
        fi
    fi
}

# All files in a package have the same fixed timestamp, so make cannot detect changes.
# Deleting the build products forces a rebuild. In a class, the new lab becomes the current one.
reset_build() {
    sh "$scripts/clean.sh" "$build" >/dev/null && rm -rf "$build/original" &&
        { [ -e .self-study ] || rm -f "$build/current-lab"; }
}

# Lists the C files for an editor's index. A file of the reference solution is listed only if
# the student has no version of it, so that each function has a single definition.
indexed_files() {
    find starter labs -name '*.c' ! -path 'labs/solution/*' | LC_ALL=C sort
    for file in labs/solution/*.c; do
        module=${file##*/}
        [ ! -f "$file" ] || [ -e "starter/${module%%[_.]*}.c" ] || [ -e "labs/provided/$module" ] || echo "$file"
    done
}

# The database has absolute paths, so it also changes when the folder is moved.
update_editor_index() {
    database=$(indexed_files | sh "$scripts/compile-commands.sh" \
        "gcc $(cat compile_flags.txt) -Ilabs/framework -Ilabs/framework/host -Ilabs" '')
    [ "$database" = "$(cat "$build/compile_commands.json")" ] ||
        write_file "$build/compile_commands.json" printf '%s\n' "$database"
}

trap '[ $? = 0 ] || sh "$scripts/full-disk.sh"' EXIT
mkdir -p "$build" || exit
# Another user's folder can still be read.
[ ! -w "$build" ] || lock "$build/.setup-lock" || exit
if [ -d build/pending-package ]; then
    echo 'Completing an interrupted make add-lab.'
    sh "$scripts/install-package.sh" || exit
fi

unpacked=
if ! installed | cmp -s - "$build/packed"; then
    unpacked=yes
    # A disabled lab keeps its handout, and the templates that identify unedited starters.
    earlier=$(grep -hsvE '  (handouts|labs/starter)/' "$build/packed" labs/*/checksums)
    check_unpacked && reset_build && disable_incompatible_labs &&
        delete_obsolete_files "$earlier" && set_aside_unknown_sources || exit
    # A .gitignore inside the build directory avoids overwriting the student's own.
    write_file "$build/.gitignore" echo '*' && write_file "$build/packed" installed || exit
fi

for file in labs/starter/*; do
    case $file in *.in) ;; *) create "$file" "starter/${file##*/}.c" code ;; esac
done
for file in labs/lab*/answers.md.in; do
    [ ! -f "$file" ] || create "$file" "$(answers_file starter "$(lab_in "$file")")" answers
done
[ -e starter/Makefile ] || write_file starter/Makefile printf '%s\n' '# Lets you run make in this folder too.' \
    'include ../labs/framework/make/starter.mk' || exit

# If the folder has several labs, replace the lab-specific documents with the
# course-wide versions.
if has_several_labs && [ -d labs/all-labs ]; then
    find labs/all-labs -name '*.in' -printf '%P\n' | while read -r file; do
        mv "labs/all-labs/$file" "${file%.in}" || exit
    done && rm -r labs/all-labs || exit
fi
# The build does not need this file, so a failure is ignored.
update_editor_index 2>/dev/null
[ -z "$unpacked" ] || print_advice
[ -n "$option" ] || sh "$scripts/require-gcc.sh" ||
    echo 'Until then, you cannot run the tests, and make handin writes your archive without checking it.' >&2
