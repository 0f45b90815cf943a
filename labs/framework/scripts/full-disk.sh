#!/bin/sh
# full-disk.sh: succeeds, and tells the user, if a full disk can explain a failure.
#
#     sh full-disk.sh
#
# Checks the current folder, build/ and the temporary folder. A tool that fails often
# deletes its partial output, so a disk with less space than a link needs counts as full.
set -u
MIN_FREE_KB=20000

is_full() {
    free=$(df -Pk -- "$1" 2>/dev/null | awk 'NR == 2 && $2 > 0 { print $4 }')
    [ "${free:-$MIN_FREE_KB}" -ge $MIN_FREE_KB ] || return 0
    # Only a write shows that a quota or the inodes are exhausted. Prefer build/ for it.
    [ "$1" != "$PWD" ] || [ ! -d build ] || set -- build
    probe=$1/.disk-probe.$$
    error=$(LC_ALL=C dd if=/dev/zero of="$probe" bs=1M count=1 2>&1)
    rm -f -- "$probe" 2>/dev/null
    case $error in *'No space left'* | *'quota exceeded'*) return 0 ;; esac
    return 1
}

for folder in "$PWD" "$PWD/build" "${TMPDIR:-/tmp}"; do
    [ -d "$folder" ] && is_full "$folder" || continue
    printf 'The disk is full or nearly full: %s. Free some space, and run the command again.\n' "$folder" >&2
    exit 0
done
exit 1
