# culprits.sh: finds the source files that a rule violation or a link error belongs to.
# Sourced by build-host.sh.
# shellcheck shell=sh disable=SC2154

# Succeeds if one of the student's files should define the symbol $1, and then sets
# `owner` to that file and `contract` to the header that declares the symbol.
find_owner() {
    while read -r declared contract owner; do
        [ "$declared" = "$1" ] || continue
        # coordinator.c need not implement surroundings.h until lab 4.
        [ "$lab/$contract" != lab3/dynamo/surroundings.h ] || break
        case "$sources " in *[/\ ]"$owner "*) return 0 ;; esac
    done <"$kit/declared-symbols"
    return 1
}

# Prints the files that broke a rule. A missing function is the fault of the file that
# should define it, so that file is listed before the caller.
rule_culprits() {
    uniq "$out/rejected" | while read -r name symbol; do
        ! find_owner "$symbol" || echo "$owner"
        echo "$name"
    done
}

# Prints the files that the linker's messages in the file $1 belong to. The linker names
# only the callers of a missing symbol, so this also reports where to define it.
link_culprits() {
    sed -n "s/.*undefined reference to .\(.*\)'\$/\1/p" "$1" | sort -u | while read -r symbol; do
        find_owner "$symbol" || continue
        echo "$owner: '$symbol' is not defined; this file must define it (see $contract" \
            "and the starter file)" >&2
        echo "$owner"
    done
    for each in $objects; do
        ! grep -qF "$out/${each##*/}:" "$1" || echo "$(basename "$each" .o).c"
    done
}
