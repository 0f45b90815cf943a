#!/bin/sh
# archive-library.sh: packs the objects of labs/framework/lib/ for build-host.sh.
#
#     sh labs/framework/scripts/archive-library.sh FOLDER TABLE OBJECT...
#
# TABLE is the output of list-symbols.awk. Writes these files to FOLDER:
#
#   library.a      The whole library. It allocates memory in the same way as student code.
#   helpers.a      The same with its entry points hidden, for code that defines its own.
#                  If such code lacks one, the linker reports it as undefined.
#   entry-points   The names in include/dynamo/ that the library defines.
#   needs          The names in include/dynamo/ that the library uses.
set -eu
export LC_ALL=C
folder=$1 table=$2
shift 2

# Prints the declared names among the symbols that the nm option $1 selects.
declared() {
    symbols=$(nm -gP "$1" "$folder/library.a" | cut -s -d ' ' -f 1)
    sed -n 's, dynamo/.*,,p' "$table" | grep -xF "$symbols" | sort
}

mkdir -p "$folder"
rm -f "$folder/library.a"
ar rcD "$folder/library.a" "$@"
# labs/framework/host/heap.c recognises the library's stack frames by their section.
objcopy -D --redefine-syms=labs/framework/host/compile/heap.syms --rename-section=.text=library_text \
    "$folder/library.a"
declared --defined-only >"$folder/entry-points"
declared --undefined-only >"$folder/needs"
# shellcheck disable=SC2046 # one option per line
objcopy -D $(sed 's/^/--localize-symbol=/' "$folder/entry-points") \
    "$folder/library.a" "$folder/helpers.a"
