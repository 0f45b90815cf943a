# split-candidates.awk: selects which of a student's additional files to compile next.
#
#     nm -AgP --defined-only ring.o | awk -v split_files="ring_old.c ring_walk.c" \
#         -v tried="..." -v probed=FOLDER -v kit=KIT -f declared-symbols.awk \
#         -f system-library.awk -f split-candidates.awk LACKING -
#
# LACKING lists the undefined symbols (see split-files.awk), and FOLDER has each file's
# definitions (see definitions.sh). Prints "RANK FILE" for each file that is not in
# `tried`, from the first of these groups that has any:
#
# 1. Files that do not look like backups. If only allowed library symbols are undefined,
#    a file must also define one of them.
# 2. Backups that define an undefined symbol.
# 3. All other backups, if a symbol is missing that no system library defines.
#
# RANK is 0 in the first group, and is higher the more a file looks like a backup. If a
# file defines a library function that the other files call, its line ends with the name
# of that function.

function stem_of(path) {
    sub(/^.*\//, "", path)
    sub(/\.[co]:?$/, "", path)
    return path
}

# Returns 4 for a backup of another split file, such as ring_walk_old.c or ring_walk.2.c
# next to ring_walk.c. Returns 1 for other names such as ring_old.c and ring_copy.c.
function rank_of_name(stem,    rank) {
    if (match(tolower(stem) ".", /[-_.](old(er)?|bak|backup|copy|orig(inal)?|prev)[0-9]*[-_.]/)) {
        stem = substr(stem, 1, RSTART - 1) substr(stem, RSTART + RLENGTH - 1)
        rank = 1
    }
    return (sub(/[-.].*/, "", stem) || rank) && stem in stems ? 4 : rank + 0
}

# Records whether a file supplies a missing symbol, replaces a library function, or is a
# copy of another file.
function read_definitions(path,    stem, list, name) {
    stem = stem_of(path)
    list = probed "/" stem ".o.defines"
    while ((getline name <list) > 0)
        if (name in lacking)
            supplies[path] = 1
        else if (name in library)
            replaces[path] = name
        else if (name in defined_by && index(stem, defined_by[name] "_") == 1)
            is_copy[path] = 1
    close(list)
}

FILENAME == ARGV[1] {
    if ($1 == "?")
        library[$2] = 1
    else
        lacking[$2] = is_incomplete = 1
    next
}

# "ring.o: NAME TYPE VALUE SIZE". A file such as ring_old.c counts as a copy of ring.c if
# both define a symbol from the headers. Other symbols do not count, because unrelated
# helpers may share a name.
$2 in contract_of || $2 in library_header_of { defined_by[$2] = stem_of($1) }

END {
    count = split(split_files, paths, " ")
    for (i = 1; i <= count; i++)
        stems[stem_of(paths[i])] = 1
    for (i = 1; i <= count; i++) {
        path = paths[i]
        if (index(tried " ", " " path " "))
            continue
        read_definitions(path)
        replaced = path in is_copy ? "" : replaces[path]
        rank = rank_of_name(stem_of(path)) + 2 * (path in is_copy)
        line = rank " " path " " replaced "\n"
        is_promising = path in supplies || replaced != ""
        if (rank == 0) {
            if (is_incomplete || is_promising)
                selected = selected line
        } else if (is_promising)
            backups = backups line
        else
            others = others line
    }
    if (selected == "")
        selected = backups
    for (name in lacking)
        if (selected == "" && others != "" && !is_in_library(name))
            selected = others
    printf "%s", selected
}
