#!/bin/sh
# link.sh: runs a link command, with the gold linker if possible.
#
#     sh link.sh COMPILER ARGUMENT...
#
# gold links four times as fast as ld, which matters because this runs on every save.
# It may be missing, and it rejects some options that a compiler or its wrapper adds. The
# default linker then decides the result.

# Unlike ld, gold needs --rosegment to make constant data non-executable.
"$@" -fuse-ld=gold -Wl,--rosegment 2>/dev/null || exec "$@"
