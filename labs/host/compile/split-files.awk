# split-files.awk: which of a student's further files a host needs.
#
#     readelf -sW ring.o ours.o ring_old.o ring_walk.o | awk -v objects=ring.o \
#         -v further="ring_old.o ring_walk.o" -v lacking=FILE \
#         -f split-files.awk allowed-symbols.txt include/dynamo/*.h -
#
# Prints those of `further` that define what `objects`, or others of them, lack, or what our
# objects need of a student. Into FILE goes a line for each name that stays undefined:
# "ring.c NAME", or "- NAME" if we need it.
#
# A forgotten copy defines again what others define. Only if no other file has a name is it
# taken from a copy.

function stem_of(object) {
    sub(/^.*\//, "", object)
    sub(/\.o$/, "", object)
    return object
}

# The lab's file that `object` was split from: "ring" for ring_walk.o.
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
}

function is_copy(object,    names, n, i) {
    n = split(defines[object], names, " ")
    for (i = 1; i <= n; i++)
        if (names[i] in defined)
            return 1
    return 0
}

# The object that is to define a name which `family` lacks: best one of its own.
function definer_of(name, family,    i, rank, best, found, second) {
    best = 4
    for (i = 1; i <= parts; i++) {
        if (index(defines[part[i]] " ", " " name " ") == 0)
            continue
        rank = 2 * copy[part[i]] + (family_of(part[i]) != family)
        if (rank < best) {
            best = rank
            found = part[i]
            second = ""
        } else if (rank == best && second == "")
            second = part[i]
    }
    if (second != "" && !(name in told)) {
        told[name] = 1
        printf "%s.c and %s.c both define '%s': that of %s.c is used; rename the other, or give it another ending than .c\n", \
            stem_of(found), stem_of(second), name, stem_of(found) >"/dev/stderr"
    }
    return found
}

# Looks for a name that a file uses.
function look_for(name, file, family,    found) {
    if (name in defined_before)
        return
    found = definer_of(name, family)
    if (found == "")
        undefined[++lacks] = file " " name
    else if (!(found in is_chosen)) {
        choose(found)
        print found
    }
}

BEGIN {
    parts = split(further, part, " ")
    n = split(objects, own, " ")
    object = own[1] # readelf does not name a file that is the only one
}

FNR == 1 { files++ }
files == 1 {
    allowed = allowed (allowed == "" ? "" : "|") $0
    next
}

# Functions and constants that headers declare; a declaration begins its line.
FILENAME != "-" {
    if ((/^[a-z].*\(/ && !/^(static|typedef)/ && match($0, /[A-Za-z0-9_]+\(/)) ||
        (/^extern / && match($0, /[A-Za-z0-9_]+;/))) {
        name = substr($0, RSTART, RLENGTH - 1)
        header[name] = FILENAME
        sub(/^.*\//, "", header[name])
        sub(/\.h$/, "", header[name])
    }
    next
}

/^File: / {
    object = substr($0, 7)
    is_read[object] = 1
}

# "  NUMBER: VALUE SIZE TYPE BIND VISIBILITY SECTION NAME"
/^ *[0-9]+: / && NF > 7 && $5 != "LOCAL" && $8 !~ /^__odr_asan\./ {
    if ($7 == "UND")
        uses[object] = uses[object] " " $8
    else
        defines[object] = defines[object] " " $8
}

END {
    allowed = "^(" allowed ")$"
    for (i = 1; i <= n; i++)
        choose(own[i])
    given = n
    for (i = 1; i <= parts; i++)
        is_part[part[i]] = 1
    for (object in is_read)
        if (!(object in is_chosen) && !(object in is_part)) {
            m = split(defines[object], names, " ")
            for (i = 1; i <= m; i++)
                defined[names[i]] = 1
            ours = ours uses[object]
        }
    # Each round looks for what was lacking when it began.
    do {
        before = count
        lacks = 0
        split("", defined_before)
        for (name in defined)
            defined_before[name] = 1
        for (i = 1; i <= parts; i++)
            copy[part[i]] = is_copy(part[i])
        for (i = 1; i <= before; i++) {
            m = split(uses[chosen[i]], names, " ")
            for (j = 1; j <= m; j++)
                if (names[j] !~ allowed)
                    look_for(names[j], stem_of(chosen[i]) ".c", family_of(chosen[i]))
        }
        m = split(ours, names, " ")
        for (j = 1; j <= m; j++)
            if (names[j] in header && names[j] !~ allowed)
                look_for(names[j], "-", header[names[j]])
    } while (count > before)
    for (i = 1; i <= lacks; i++)
        print undefined[i] >lacking
}
