#!/bin/sh
# expire-future-files.sh: backdates build products whose timestamps are in the future.
#
#     sh expire-future-files.sh BUILD
#
# The clocks of WSL 2 and Docker Desktop can jump back. make would then treat a build output
# as newer than a source file that was edited later, and skip rebuilding it. Backdating a
# file, unlike deleting it, does not disturb another make that is using it.
cd "$1" 2>/dev/null || exit 0
# A file server's clock may be ahead of ours, so confirm each match against a new file.
# The margin skips the files that another make is writing at this moment.
# shellcheck disable=SC2016
find hosts kit judge judge-compiled reference plain puzzles starter confine dynamo-node dynamo-load \
    -type f -newermt now -exec sh -c '
    now=$(mktemp now.XXXXXX) || exit
    touch -r "$now" -d "+5 seconds" "$now"
    find "$@" -newer "$now" -print0 | xargs -0r touch -c -t 200001010000
    rm "$now"' sh {} + 2>/dev/null
exit 0
