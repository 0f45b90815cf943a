# definitions.sh: asks the compiler which symbols a file defines, before it is known
# whether the file is needed. This is several times faster than compile(). Sourced by
# build-host.sh.
# shellcheck shell=sh disable=SC2154

# Prints the global symbols of $file, one per line. If the file does not compile, prints
# the names of the functions that gcc could parse, which may include static ones.
# shellcheck disable=SC2086
print_definitions() (
    # An unused leftover must not use up the time limit of the build.
    # shellcheck disable=SC3045
    ulimit -t 3
    if ! preprocess "$object.i"; then
        grep -q ':[0-9]*: .*error: ' "$object.said" || exit # gcc exceeded a limit
        # Try again without the student's headers, one of which may be missing.
        sed -E '/^ *# *include *"/ { /"(dynamo|lib)\//!d; }' "$file" |
            run_gcc $language -w -E -x c - >"$object.i"
    elif gcc $language -w -c "$object.i" -o "$object"; then
        nm -gP --defined-only "$object" | cut -d ' ' -f 1
        exit
    fi
    # -Q prints each name after a space, and ends with a table of timings. A diagnostic may
    # follow a name directly, so a colour code marks where its path begins.
    LC_ALL=C.UTF-8 GCC_COLORS=locus=01 gcc $language -w -Q -fsyntax-only -fno-diagnostics-show-caret \
        -fdiagnostics-color=always "$object.i" 2>&1 |
        sed -n '/^Time variable/q; s/\(In file included from \)\?\x1b.*//; /^ /s/ /\n/gp' | grep .
) </dev/null 2>/dev/null

# Writes the symbols of each given file NAME.c to OUT/probed/NAME.o.defines.
probe_split_files() {
    probed=$newline$(input_checksums probed "$@")$newline
    for file; do
        select_file "$file" probed
        ! is_up_to_date "$probed" || continue
        print_definitions >"$object.defines"
        rm -f "$object" "$object.i"
        input_checksums probed "$file" >"$object.from"
    done
}

# Prints "SYMBOL NAME.c" for each symbol in the list $1 that is defined by an unlinked
# file in the student's folder.
unlinked_definitions() {
    for each in "${beside:-./}"*.c; do
        name=${each##*/}
        case "$objects " in *"/${name%.c}.o "*) continue ;; esac
        [ -f "$each" ] && ! is_too_large "$beside$name" && grep -qwFf "$1" "$each" || continue
        select_file "$each" probed
        object=$out/probed/unlinked
        print_definitions | grep -xFf "$1" | while read -r symbol; do
            printf '%s %s\n' "$symbol" "$name"
        done
    done
}
