#!/bin/sh
# watch.sh: reruns a lab's tests whenever one of its source files is saved.
#
#     sh watch.sh LAB FOLDER
#
# The first run shows all results, and later runs show only the failures and the
# results that changed.
#
# The script polls the files because change notifications are unreliable in shared
# folders and containers.
set -u
lab=$1 folder=$2
state() {
    find -L "$folder" -maxdepth 1 -name '*.[ch]' -printf '%p %s %T@\n' | sort
}
trap 'echo; exit 0' INT TERM
# Pass the user's options on to each run, but drop the parent make's -j and jobserver
# flags.
MAKEFLAGS=$(printf %s "$MAKEFLAGS" | sed 's/ -j[0-9]*//; s/ --jobserver-[a-z]*=[^ ]*//g')
changes=no
while :; do
    seen=$(state)
    make --no-print-directory "test-$lab" "CHANGES=$changes"
    changes=yes
    printf '\n%s  Waiting for a change in %s. Press Ctrl+C to stop.\n' "$(date +%T)" "$folder"
    while [ "$(state)" = "$seen" ]; do
        sleep 0.2
    done
done
