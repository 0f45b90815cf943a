#!/bin/sh
# edited-kit-files.sh: warns if a student has edited or deleted one of the headers or
# provided sources that their code is built with.
#
#     sh edited-kit-files.sh ORIGINALS
#
# Keeps unedited copies of these files in the folder ORIGINALS. Judges are compiled with
# those headers, so neither an edit nor its removal rebuilds them. If a file was edited
# before it was first copied, the edited version serves until the file is restored.
set -u
originals=$1
sums=$(grep -hE '  labs/((include|provided|framework/lib)/|lab[^/]*/messages[.]h$)' labs/*/checksums | sort -u)
files=$(echo "$sums" | cut -d ' ' -f 3 | sort -u)

# Prints the files in the folder $1 that match no package's checksum.
changed_in() {
    intact=$(cd "$1" && echo "$sums" | LC_ALL=C sha256sum -c 2>/dev/null | sed -n 's/: OK$//p')
    echo "$files" | grep -vxF "$intact"
}

is_in() { echo "$2" | grep -qxF "$1"; }

# shellcheck disable=SC2086
[ -d "$originals" ] || { mkdir -p "$originals" && cp --parents $files "$originals" 2>/dev/null; }
edited=$(changed_in .)
unsaved=$(changed_in "$originals")
for file in $unsaved; do
    is_in "$file" "$edited" || cp --parents "$file" "$originals" || { sh "${0%/*}/full-disk.sh"; exit 1; }
done

for file in $edited; do
    [ -e "$file" ] && change=edited || change=deleted
    echo "Warning: $file was $change, but the tests expect the original." \
        "Keep your own code in starter/."
    if ! is_in "$file" "$unsaved"; then
        echo "  To restore the file, run this in the top folder: cp $originals/$file $file"
    elif [ -e .self-study ]; then
        echo "  To restore the file, use git, or run make start again in the course's repository."
    else
        echo "  To restore the file, add the lab's package again: make add-lab PACKAGE=file"
    fi
done
