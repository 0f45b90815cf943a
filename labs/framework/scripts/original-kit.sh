#!/bin/sh
# original-kit.sh: recreates a lab's package without the student's changes to the kit.
#
#     sh original-kit.sh LAB FOLDER
#
# Creates FOLDER only if a file that affects the lab's host was edited, deleted or added.
# Fails if edited-kit-files.sh has no unedited copy of such a file.
# shellcheck disable=SC2062 # grep reads its patterns from stdin, so the globs are files
set -u
lab=$1 folder=$2
# shellcheck source=labs/framework/scripts/student-files.sh
. "${0%/*}/student-files.sh"
affects_host="^labs/(include/|provided/|reference/|framework/(base|env|host|lib|wire)/|$lab-[^/]*/([^/]*[.][ch]|lab.toml|variables.mk)$)"

packaged=$(packaged_files "labs/$lab"-*/checksums | grep -E '^(Makefile|labs/)' | grep -v '^labs/judges/')
relevant=$(echo "$packaged" | grep -E "$affects_host")
intact=$(echo "$relevant" | xargs sha256sum 2>/dev/null | grep -hxFf - labs/*/checksums | packaged_files)
edited=$(echo "$relevant" | grep -vxF "$intact")
# build/kit/include keeps its copy of an added header even after the header is removed.
added=$(find labs build/kit/include ! -type d | sed 's|^build/kit/|labs/|' | grep -E "$affects_host" |
    grep -vxF "$(packaged_files labs/*/checksums | sort -u)" | sort -u)
[ -n "$edited$added" ] || exit 0

echo 'The archive does not include your changes to these files, so it is checked without them:'
printf '%s\n' "$edited" "$added" | sed -n 's/^./  &/p'
mkdir -p "$folder" || exit
echo "$packaged" | xargs cp --parents -t "$folder" .self-study 2>/dev/null
for file in $edited; do
    if (cd build/original && sha256sum "$file") 2>/dev/null | grep -qxFf - labs/*/checksums; then
        install -D "build/original/$file" "$folder/$file" || exit
    else
        restore='make add-lab PACKAGE=file'
        [ ! -e .self-study ] || restore="make start in the course's repository"
        echo "This folder has no original of $file. To restore it, run $restore." >&2
        exit 1
    fi
done
