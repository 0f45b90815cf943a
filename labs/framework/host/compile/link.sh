#!/bin/sh
# link.sh: runs a link command, with the gold linker if possible.
#
#     sh link.sh COMPILER ARGUMENT...
#
# gold links four times as fast as ld, which matters because this runs on every save.
# It is tried only if it is installed next to the compiler's own linker. It may still
# fail: it rejects some options that a compiler or its wrapper adds. The default
# linker then decides the result.

linker_path() { command -v "$("$1" -print-prog-name="$2")"; }

# Unlike ld, gold needs --rosegment to make constant data non-executable.
# -ef is in POSIX.1-2024, and dash supports it.
# shellcheck disable=SC3013
{
    gold=$(linker_path "$1" ld.gold) && default=$(linker_path "$1" ld) &&
        [ "${gold%/*}" -ef "${default%/*}" ] && "$@" -fuse-ld=gold -Wl,--rosegment
} 2>/dev/null || exec "$@"
