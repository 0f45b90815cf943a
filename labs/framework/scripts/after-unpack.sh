#!/bin/sh
# after-unpack.sh: sets up a newly unpacked package, which may have overwritten an older
# version or the packages of other labs.
#
#     sh labs/framework/scripts/after-unpack.sh BUILD [--quiet]
#
# A package ships its starter files in labs/starter so that unpacking never overwrites
# the student's work in starter/. This script copies only the files that starter/ lacks.
# With --quiet, it does not list them. It does nothing in the full repository.
set -u
build=$1 quiet=${2:-}
[ -f labs/packed ] || exit 0
# shellcheck source=labs/framework/scripts/student-files.sh
. "${0%/*}/student-files.sh"
# shellcheck source=labs/framework/scripts/package-versions.sh
. "${0%/*}/package-versions.sh"

# Disables the labs whose code the latest package has replaced with another version.
disable_incompatible_labs() {
    for toml in labs/*/lab.toml; do
        home=${toml%/*}
        is_compatible "$home/framework-version" "$(latest_manifest)" && continue
        touch "$home/framework-version" # the earliest packages had no manifest
        set_aside "$toml" "$home/checksums" "$home/lab.mk" "$home/answers.md.in" || exit
    done
}

# Moves away the sources in the kit's folders that belong to no current package, so that
# make does not compile them. Names each one that may contain the student's work.
set_aside_obsolete_sources() {
    packaged_files labs/*/checksums >"$build/packaged-files"
    find labs tests/lab*/ -type f \( -name '*.[ch]' -o -name '*.cc' \) | grep -vxFf "$build/packaged-files" |
        while IFS= read -r file; do
            case $earlier in
            *"$(sha256sum "$file")"*) echo 'Moved obsolete files from the old package to older-package/.' ;;
            *) echo "$file is not part of this package, and was moved to older-package/." ;;
            esac
            set_aside "$file"
        done | sort -u
}

# Identifies the contents of all packages in the folder.
installed() {
    cat labs/packed labs/*/checksums
}

# When a package of edition 6 or later first updates an older folder, lists the files that
# must keep building (see hosts.mk). A course's starters have no edition comment, because
# its packages always have the class's edition.
record_older_files() {
    [ -f "$build/packed" ] && ! grep -q missing-returns.awk "$build/packed" &&
        grep -qs 'Package edition' labs/starter/* || return 0
    files_before_edition_6 starter >labs/older-files
}

# create TEMPLATE FILE NOUN copies TEMPLATE to FILE, unless FILE exists. NOUN describes
# the contents in the message to the student.
create() {
    if [ ! -e "$2" ] && [ ! -L "$2" ]; then
        mkdir -p starter && cp "$1" "$2" || exit
        if [ -n "$quiet" ]; then
            return
        elif [ -n "$unpacked" ]; then
            echo "$2 is new. Write your $3 there."
        else
            echo "$2 was missing, so the original starter file was restored."
        fi
    fi
}

unpacked=
if ! installed | cmp -s - "$build/packed"; then
    unpacked=yes
    earlier=$(cat "$build/packed" labs/*/checksums 2>/dev/null)
    record_older_files
    # All files in a package have the same fixed timestamp, so make cannot detect
    # changes. Delete the build outputs to force a rebuild, but keep the student's data.
    mkdir -p "$build" || exit
    find "$build" -mindepth 1 -maxdepth 1 ! -name grades ! -name 'cluster*' \
        ! -name 'handin-*.tar.gz' ! -name figures ! -name measure ! -name shop -exec rm -rf {} +
    disable_incompatible_labs
    set_aside_obsolete_sources
    # A .gitignore inside the build directory avoids overwriting the student's own.
    echo '*' >"$build/.gitignore" && installed >"$build/packed"
fi

for file in labs/starter/*; do
    case $file in *.in) ;; *) create "$file" "starter/${file##*/}.c" code ;; esac
done
for file in labs/lab*/answers.md.in; do
    [ ! -f "$file" ] || create "$file" "$(answers_file starter "$(lab_in "$file")")" answers
done
[ -e starter/Makefile ] || printf '%s\n' '# Lets you run make in this folder too.' \
    'include ../labs/framework/make/starter.mk' >starter/Makefile

# If the folder has several labs, replace the lab-specific documents with the
# course-wide versions.
if has_several_labs && [ -d labs/all-labs ]; then
    find labs/all-labs -name '*.in' -printf '%P\n' | while read -r file; do
        mv "labs/all-labs/$file" "${file%.in}"
    done
    rm -r labs/all-labs
fi
[ -z "$unpacked" ] || print_advice
