#!/bin/sh
# build-step.sh: runs the recipes of the files in build/, so that make never mistakes a
# partly written file for a finished one.
#
#     sh build-step.sh run BUILD TARGET COMMAND
#     sh build-step.sh recover BUILD
#
# make deletes the target of a failed recipe, but cannot do so if it is killed. While a
# command runs, a locked file in BUILD/unfinished/ therefore names its target. `recover`
# expires the targets whose files are no longer locked.
set -u
mode=$1 markers=$2/unfinished

# Backdates the target $1, because make does not rebuild a missing intermediate file. An
# object's dependency file may be truncated too, which would stop make.
expire() {
    if [ -f "${1%.o}.d" ]; then
        touch -t 200001010000 -- "$1" && rm -f -- "${1%.o}.d"
    else
        touch -c -t 200001010000 -- "$1"
    fi
}

if [ "$mode" = recover ]; then
    for marker in "$markers"/*; do
        [ -w "$marker" ] || continue
        {
            flock -n 9 || continue
            ! read -r target 2>/dev/null <"$marker" || expire "$target" || exit
            rm -f -- "$marker"
        } 9>>"$marker"
    done
    exit 0
fi

target=$3 command=$4 marker=$markers/$$
mark() {
    { [ -d "$markers" ] || mkdir -p -- "$markers"; } && command exec 9>"$marker" && flock 9 &&
        printf '%s\n' "$target" >&9
}
if ! mark 2>/dev/null && sh "${0%/*}/full-disk.sh"; then
    rm -f -- "$marker"
    exit 1
fi
(set +u && eval "$command")
status=$?
[ $status -le 128 ] || exit $status # the command was killed, so keep the marker
if [ $status != 0 ]; then
    sh "${0%/*}/full-disk.sh"
    rm -f -- "$target.$$" # the usual name of a recipe's temporary file
    [ ! -f "${target%.o}.d" ] || expire "$target" || exit $status
fi
rm -f -- "$marker"
exit $status
