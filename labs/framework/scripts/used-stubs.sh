#!/bin/sh
# used-stubs.sh: lists the stubs in a student's file that other code depends on.
#
#     sh used-stubs.sh FILE CALLER...
#
# A stub is a function in FILE or its split files that ends by returning or replying
# DYN_ETODO, and has no other return statement. It is listed if these files or a CALLER
# (a source or an object) refer to it, so optional functions are not listed.
# PROVIDED names the folder of provided files.
set -u
export LC_ALL=C
file=$1
shift

# Preprocessing removes comments and disabled code. The build reports any errors.
for each in "$file" "${file%.c}"_*.c; do
    [ ! -f "$each" ] ||
        gcc -E -w -Ilabs/include -I"$PROVIDED" -iquote labs/include/dynamo "$each" 2>/dev/null
done | awk -f "${0%/*}/../host/compile/c-tokens.awk" -f "${0%/*}/stubs.awk" |
    while read -r name use; do
        case $use in
        used) echo "$name" ;;
        exported)
            for caller; do
                case ${caller##*/} in "$(basename "$file" .c)".?) continue ;; esac
                case $caller in "${file%.c}"_*) continue ;; esac
                ! grep -asqw "$name" "$caller" || { echo "$name" && break; }
            done
            ;;
        esac
    done
