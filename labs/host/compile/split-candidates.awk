# split-candidates.awk: selects which of a student's additional files to compile next.
#
#     awk -v split_files="ring_old.c ring_walk.c" -v tried="..." -f split-candidates.awk \
#         LACKING ring.c ring_old.c ring_walk.c
#
# LACKING lists the undefined symbols (see split-files.awk). Prints "regular FILE" for
# each file that is not in `tried` and does not look like a backup. If there are none,
# prints "backup FILE" for each backup that seems to define a missing symbol. A backup
# therefore never overrides a regular file, and unused backups take no time to compile.

function stem_of(path) {
    sub(/^.*\//, "", path)
    sub(/\.c$/, "", path)
    return path
}

# Recognises names such as ring_old.c, and ring_walk.2.c next to ring_walk.c.
function has_backup_name(path,    stem) {
    stem = stem_of(path)
    if (tolower(stem) ~ /[-_.](old(er)?|bak|backup|copy|orig(inal)?|prev)[0-9]*([-_.]|$)/)
        return 1
    return sub(/[-.].*/, "", stem) && stem in stems
}

BEGIN {
    count = split(split_files, paths, " ")
    for (i = 1; i <= count; i++)
        is_split[paths[i]] = stems[stem_of(paths[i])] = 1
}

FILENAME == ARGV[1] {
    lacking[$2] = 1
    next
}

# Match the first line of a function definition, or an initialised variable.
!/^[ \t]*static/ {
    gsub(/__attribute__ *\(\(.*\)\) /, "")
    if (!match($0, /^[^=(]*[A-Za-z0-9_] *(\([^;{]*(\{|$)|(\[.*\])? *=)/))
        next
    name = $0
    sub(/ *[[(=].*/, "", name)
    sub(/^.*[^A-Za-z0-9_]/, "", name)
    if (name in lacking)
        supplies[FILENAME] = 1
    # A file that repeats a function of the file that it is named after is a copy of it.
    if (!/^[A-Za-z_][^=]*\(/)
        next
    if (!(FILENAME in is_split))
        defined_by[name] = stem_of(FILENAME) "_"
    else if (name in defined_by && index(stem_of(FILENAME), defined_by[name]) == 1)
        is_copy[FILENAME] = 1
}

END {
    for (i = 1; i <= count; i++) {
        if (index(tried " ", " " paths[i] " "))
            continue
        if (!(paths[i] in is_copy) && !has_backup_name(paths[i]))
            regular = regular "regular " paths[i] "\n"
        else if (paths[i] in supplies)
            backups = backups "backup " paths[i] "\n"
    }
    printf "%s", regular != "" ? regular : backups
}
