#!/bin/sh
# watch.sh: tests a lab again whenever a file of its sources is saved.
#
#     sh watch.sh MAKE LAB FOLDER
#
# The first run shows all tests, each later one what has changed. It looks at the files
# instead of waiting for events, which shared folders and containers do not have.
set -u
make=$1 lab=$2 folder=$3
state() {
    find -L "$folder" -maxdepth 1 -name '*.[ch]' -printf '%p %s %T@\n' | sort
}
trap 'echo; exit 0' INT TERM
# What was typed goes on to each run, but not the jobs of the make that called.
MAKEFLAGS=$(printf %s "$MAKEFLAGS" | sed 's/ -j[0-9]*//; s/ --jobserver-[a-z]*=[^ ]*//g')
changes=no
while :; do
    seen=$(state)
    "$make" --no-print-directory "test-$lab" "CHANGES=$changes"
    changes=yes
    printf '\n%s  Waiting for a change in %s. Ctrl+C ends.\n' "$(date +%T)" "$folder"
    while [ "$(state)" = "$seen" ]; do
        sleep 0.2
    done
done
