# split-candidates.awk: selects which of a student's additional files to compile next.
#
#     awk -v split_files="ring_old.c ring_walk.c" -v tried="..." -f system-library.awk \
#         -f split-candidates.awk LACKING ring.c ring_old.c ring_walk.c
#
# LACKING lists the undefined symbols (see split-files.awk). Prints "regular FILE" or
# "backup FILE" for each file that is not in `tried`, from the first of these groups that
# has any:
#
# 1. Files that do not look like backups. If only allowed library symbols are undefined,
#    a file must also seem to define one of them.
# 2. Backups that seem to define an undefined symbol.
# 3. All other backups, if a symbol is missing that no system library defines.
#
# Unused backups therefore usually take no time to compile. If a file defines a library
# function that the other files call, its line ends with the name of that function.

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

# Records that the current file seems to define `name`.
function may_define(name) {
    if (name in lacking)
        supplies[FILENAME] = 1
    else if (name in library)
        supplies_library[FILENAME] = 1
}

# Records a function definition. `is_certain` is false for indented lines, which may be
# statements.
function define_function(name, is_certain) {
    may_define(name)
    if (!is_certain)
        return
    if (name in library)
        replaces[FILENAME] = name
    # A file that repeats a function of the file that it is named after is a copy of it.
    if (!(FILENAME in is_split))
        defined_by[name] = stem_of(FILENAME) "_"
    else if (name in defined_by && index(stem_of(FILENAME), defined_by[name]) == 1)
        is_copy[FILENAME] = 1
}

FILENAME == ARGV[1] {
    if ($1 == "?")
        library[$2] = 1
    else
        lacking[$2] = is_incomplete = 1
    next
}

FNR == 1 { pending = "" }

{ gsub(/\/\*([^*]|\*+[^*\/])*\*+\/|\/\/.*|__attribute__ *\(\(.*\)\) /, "") }

# A macro that is invoked at file scope may define any of its arguments.
/^[A-Za-z_][A-Za-z0-9_]* *\(/ {
    for (i = split($0, words, /[^A-Za-z0-9_]+/); i > 0; i--)
        may_define(words[i])
}

# Match the first line of a function or a prototype, or an initialised variable.
!/^[ \t]*static[ \t]/ && /^[^=(]*[A-Za-z0-9_] *(\(|(\[.*\])? *=)/ {
    name = $0
    sub(/ *[[(=].*/, "", name)
    sub(/^.*[^A-Za-z0-9_]/, "", name)
    if (!/^[^=]*\(/)
        may_define(name)
    else if (pending == "" || !/^[ \t]/) {
        pending = name
        is_unindented = /^[A-Za-z_]/
    }
}

# The function is a definition only if "{" comes before ";".
pending != "" && match($0, /[{;]/) {
    if (substr($0, RSTART, 1) == "{")
        define_function(pending, is_unindented)
    pending = ""
}

END {
    for (i = 1; i <= count; i++) {
        path = paths[i]
        if (index(tried " ", " " path " "))
            continue
        line = path " " (path in is_copy ? "" : replaces[path]) "\n"
        is_promising = path in supplies || (path in supplies_library && !(path in is_copy))
        if (!(path in is_copy) && !has_backup_name(path)) {
            if (is_incomplete || is_promising)
                selected = selected "regular " line
        } else if (is_promising)
            backups = backups "backup " line
        else
            others = others "backup " line
    }
    if (selected == "")
        selected = backups
    for (name in lacking)
        if (selected == "" && others != "" && !is_in_library(name))
            selected = others
    printf "%s", selected
}
