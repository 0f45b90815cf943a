# split-files.awk: selects which of a student's additional files to link into a host.
#
#     readelf -sW ring.o ours.o ring_old.o ring_walk.o | awk -v objects=ring.o \
#         -v further="ring_old.o ring_walk.o" -v backups="ring_old.o 1" -v lacking=FILE \
#         -v kit=KIT -f declared-symbols.awk -f library.awk -f split-files.awk \
#         allowed-symbols.txt heap.syms -
#
# Prints each object in `further` that defines a symbol needed by `objects`, by another
# selected object, or by the kit. Writes one line to FILE for each symbol that remains
# undefined: "ring.c NAME" if ring.c needs it, "- NAME" if the kit does, or "? NAME" if
# it is an allowed library symbol, which the student may define but does not have to.
#
# A file that redefines an existing symbol is probably a leftover copy. It is selected
# only if no other file defines the missing symbol. The same applies to `backups`, each of
# which is followed by its rank (see split-candidates.awk). A backup that is also a copy
# never replaces a library symbol.

function stem_of(object) {
    sub(/^.*\//, "", object)
    sub(/\.o$/, "", object)
    return object
}

# Returns the stem of the file that `object` was split from, such as "ring" for
# ring_walk.o.
function family_of(object,    stem, i) {
    stem = stem_of(object)
    for (i = 1; i <= given; i++)
        if (index(stem, stem_of(chosen[i]) "_") == 1)
            return stem_of(chosen[i])
    return stem
}

function choose(object,    names, n, i) {
    is_chosen[object] = 1
    chosen[++count] = object
    n = split(defines[object], names, " ")
    for (i = 1; i <= n; i++)
        defined[names[i]] = 1
    for (i = 1; i <= n && !(object in backup_rank); i++)
        is_current[names[i]] = 1
}

function is_copy(object,    names, n, i) {
    n = split(defines[object], names, " ")
    for (i = 1; i <= n; i++)
        if (names[i] in defined)
            return 1
    return 0
}

# Returns the best object to supply `name` to `family`. Prefers objects that are not
# backups or leftover copies, and breaks ties in favour of the same family.
function definer_of(name, family,    i, rank, best, found, second) {
    for (i = 1; i <= parts; i++) {
        if (index(defines[part[i]] " ", " " name " ") == 0)
            continue
        rank = 2 * copy[part[i]] + (family_of(part[i]) != family)
        if (part[i] in backup_rank) {
            if (name in defined_before || (name ~ allowed && copy[part[i]]))
                continue
            rank += 4 * backup_rank[part[i]]
        }
        if (found == "" || rank < best) {
            best = rank
            found = part[i]
            second = ""
        } else if (rank == best && second == "")
            second = part[i]
    }
    if (second != "" && !(name in reported)) {
        reported[name] = 1
        printf "%s.c and %s.c both define '%s': using the definition in %s.c; " \
            "rename the other function, or delete its file if it is an old copy\n", \
            stem_of(found), stem_of(second), name, stem_of(found) >"/dev/stderr"
    }
    return found
}

# Resolves a symbol that `file` uses, and selects the object that defines it. A current
# file takes precedence even over a backup that is already selected for another symbol.
function resolve(name, file, family,    found) {
    if (name in defined_before && defined_before[name])
        return
    found = definer_of(name, family)
    if (found == "" && !(name in defined_before))
        undefined[++undefined_count] = (name ~ allowed ? "?" : file) " " name
    else if (found != "" && !(found in is_chosen)) {
        choose(found)
        print found
    }
}

# Returns whether the student's definition of an allowed symbol takes precedence. The
# kit's functions and the allocator cannot be replaced (see object-rules.awk).
function is_replaceable(name) {
    return name ~ allowed && name !~ /^_/ && !(name in contract_of) && !(name in counted)
}

# Resolves either the library symbols or the other symbols that `object` uses.
function resolve_uses(object, library,    names, n, i) {
    n = split(uses[object], names, " ")
    for (i = 1; i <= n; i++)
        if (library ? is_replaceable(names[i]) : names[i] !~ allowed)
            resolve(names[i], stem_of(object) ".c", family_of(object))
}

# Returns the functions of the student's files that labs/framework/lib/ calls.
function library_uses(    names, i, j, result) {
    for (i = split(library_list("needs"), names, " "); i > 0; i--)
        for (j = 1; j <= given; j++)
            if (names[i] in owner_of && owner_of[names[i]] == stem_of(chosen[j]) &&
                !index(entry_points " ", " " names[i] " "))
                result = result " " names[i]
    return result
}

BEGIN {
    entry_points = library_list("entry-points")
    for (i = split(backups, names, " "); i > 0; i -= 2)
        backup_rank[names[i - 1]] = names[i]
    parts = split(further, part, " ")
    n = split(objects, own, " ")
    object = own[1] # readelf omits the "File:" line if there is only one file
}

FNR == 1 { files++ }
files == 1 {
    allowed = allowed (allowed == "" ? "" : "|") $0
    next
}

FILENAME ~ /\.syms$/ {
    counted[$1] = 1
    next
}

/^File: / {
    object = substr($0, 7)
    is_read[object] = 1
}

# "  NUMBER: VALUE SIZE TYPE BIND VISIBILITY SECTION NAME"
/^ *[0-9]+: / && NF > 7 && $5 != "LOCAL" && $8 !~ /^__odr_asan\./ {
    if ($7 != "UND") {
        defines[object] = defines[object] " " $8
        if (is_handler_table(object, $8, !index(" " objects " " further " ", " " object " ")))
            defines[object] = defines[object] entry_points
    } else if (!is_library_name(object, $8))
        uses[object] = uses[object] " " $8
}

END {
    allowed = "^(" allowed ")$"
    for (i = 1; i <= n; i++)
        choose(own[i])
    given = n
    kit_uses = library_uses()
    for (i = 1; i <= parts; i++)
        is_part[part[i]] = 1
    for (object in is_read)
        if (!(object in is_chosen) && !(object in is_part)) {
            m = split(defines[object], names, " ")
            for (i = 1; i <= m; i++)
                defined[names[i]] = is_current[names[i]] = 1
            kit_uses = kit_uses uses[object]
        }
    # Each round resolves the symbols that were undefined at its start.
    do {
        before = count
        undefined_count = 0
        split("", defined_before)
        for (name in defined)
            defined_before[name] = name in is_current
        for (i = 1; i <= parts; i++)
            copy[part[i]] = is_copy(part[i])
        for (i = 1; i <= before; i++)
            resolve_uses(chosen[i], 0)
        m = split(kit_uses, names, " ")
        for (j = 1; j <= m; j++)
            if (names[j] in owner_of && names[j] !~ allowed)
                resolve(names[j], "-", owner_of[names[j]])
        # Library symbols come last, when it is known which files are copies.
        if (count == before)
            for (i = 1; i <= before; i++)
                resolve_uses(chosen[i], 1)
    } while (count > before)
    for (i = 1; i <= undefined_count; i++)
        print undefined[i] >lacking
}
