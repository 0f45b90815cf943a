#!/bin/sh
# Compiles C files without sanitizers, and prints the names of the objects.
#
#     sh labs/scripts/compile-unsanitized.sh FOLDER FLAG... -- FILE.c...
#
# An object in the folder serves as long as its source and all headers are what they were.
# So several programs of one store, built at the same time, compile its files once.

folder=$1
shift
flags=
while [ "$1" != -- ]; do
    flags="$flags $1"
    shift
done
shift
mkdir -p "$folder" || exit 1
headers=$(cat labs/include/*/*.h | cksum)

object() { # of a source, without .o
    printf '%s/%s' "$folder" "$(printf %s "${1%.c}" | tr / _)"
}

compile() { # SOURCE OBJECT
    now=$flags$headers$(cat "$1" "${1%/*}"/*.h 2>/dev/null | cksum)
    if [ ! -e "$2.o" ] || [ "$now" != "$(cat "$2.from" 2>/dev/null)" ]; then
        # shellcheck disable=SC2086 # flags are words
        gcc $flags -c -o "$2.o" "$1" && printf '%s\n' "$now" >"$2.from"
    fi
}

# Files that another program's build compiles at this moment are waited for at the end.
busy=
for source; do
    name=$(object "$source")
    echo "$name.o"
    (
        flock -n 9 || exit 75
        compile "$source" "$name" || exit 1
    ) 9>"$name.lock"
    case $? in
    0) ;;
    75) busy="$busy $source" ;;
    *) exit 1 ;;
    esac
done
for source in $busy; do
    name=$(object "$source")
    (flock 9 && compile "$source" "$name") 9>"$name.lock" || exit 1
done
