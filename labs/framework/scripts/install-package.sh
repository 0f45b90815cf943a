#!/bin/sh
# install-package.sh: moves the package that add-lab.sh has unpacked into the current folder.
#
#     sh install-package.sh
#
# build/pending-package/files has the files that remain to be moved, and old-checksums
# next to it describes the folder's earlier packages. Each file is replaced by a rename,
# and every step can be repeated, so the next make completes an interrupted run. The
# caller holds the folder's lock.
set -u
pending=build/pending-package
new=$pending/files
[ -d $pending ] || exit 0
# shellcheck source=labs/framework/scripts/student-files.sh
. "${0%/*}/student-files.sh"

# An outdated starter would count as the student's work, and later labs would use its stubs.
update_starters() {
    for template in labs/starter/* labs/*/answers.md.in; do
        [ -f "$new/$template" ] && ! cmp -s "$template" "$new/$template" || continue
        for file in "starter/${template##*/}.c" starter/answers*.md; do
            [ ! -L "$file" ] && cmp -s "$template" "$file" || continue
            write_file "$file" cat "$new/$template" || return
            echo "$file was updated, because you had not edited it."
        done
    done
}

# Copies the files instead of moving them, so that the folder always has a Makefile.
save_edited_files() {
    packaged_files $pending/new-checksums | xargs sha256sum 2>/dev/null | while read -r sum file; do
        [ -e "$new/$file" ] || continue
        case $unedited in *"$sum"*) continue ;; esac
        saved=older-package/$file
        cmp -s "$file" "$saved" || {
            mkdir -p "${saved%/*}" && cp -p "$file" "$saved.partial" && mv --backup=numbered "$saved.partial" "$saved"
        } || exit
        echo "Your version of $file was moved to older-package/."
    done
}

move_files() {
    find $new -type d -printf '%P\n' | while IFS= read -r folder; do
        [ -d "./$folder" ] || mkdir "./$folder" || exit
        find "$new/$folder" -maxdepth 1 ! -type d -exec mv -f -t "./$folder" {} + || exit
    done
}

unedited=$(cat $pending/*-checksums older-package/labs/*/checksums 2>/dev/null | cut -d ' ' -f 1 | sort -u)
update_starters && save_edited_files && move_files && delete_obsolete_files "$(cat $pending/old-checksums)" &&
    rm -rf build/package && mv $pending build/package && rm -rf build/package
