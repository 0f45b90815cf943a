# object-rules.awk: checks a student's object files against the coding rules, and
# decides which of their symbols are visible to other files.
#
#     readelf -SsW ring.o ours.o | BESIDE_C=FILES awk -v objects=ring.o -v names=FILE \
#         -f object-rules.awk allowed-symbols.txt heap.syms include/dynamo/*.h -
#
# Prints one line per violation. Also writes one line per object to FILE, with the
# object's name and its objcopy options.
#
# Only symbols that a header declares stay global, so a helper function can have any
# name, as if it were static. A helper that another of the student's files calls is
# given a unique name. Files that were split from the same file, such as ring_walk.c and
# ring.c, prefer each other's definitions.
#
# A symbol name cannot be used to forge a line of input, because readelf prints the name
# last on its line and escapes line breaks as ^J.

function refuse(object, text) {
    refusals[object] = refusals[object] stem[object] ".c" text "\n"
}

# Returns the location, such as "FOLDER/ring.c:12", at which an object defines or uses a
# symbol, or "" if it is unknown. This is slow, but it runs only for violations.
function place_of(object, symbol,    command, text, place) {
    if (++looked > 20)
        return ""
    command = "nm -l '" object "'"
    while ((command | getline text) > 0)
        if (match(text, /[^ \t]+\t/) && substr(text, RSTART, RLENGTH - 1) == symbol)
            place = substr(text, RSTART + RLENGTH)
    close(command)
    return place
}

function line_of(place) {
    return match(place, /:[0-9]+$/) ? substr(place, RSTART) ": " : ": "
}

# Rejects a mutable variable, and suggests a corrected declaration if possible.
function refuse_variable(object, symbol,    place, file, line, at, text, name) {
    name = symbol
    sub(/\.[0-9]+$/, "", name)
    place = place_of(object, symbol)
    file = place
    sub(/:[0-9]+$/, "", file)
    line = substr(line_of(place), 2) + 0
    for (at = 1; at <= line && (getline text < file) > 0; at++)
        ;
    close(file)
    # Match a declaration such as `static const char *words[] = {...`.
    if (match(text, "const[^=;,(]*[*][ \t]*" name "[^A-Za-z0-9_]")) {
        text = substr(text, RSTART)
        sub(/ *[=;,].*/, "", text)
        sub("[*][ \t]*" name, "*const " name, text)
        refuse(object, line_of(place) "'" name "' can be changed, though what it points to cannot; write `" text "`")
    } else
        refuse(object, line_of(place) "'" name "' is a variable that outlives a call; keep it in the struct that your function gets, or make it const")
}

# Returns the name of a file in BESIDE_C that defines the function `name` but is not
# being linked, or "" if there is none.
function unlinked_home(name,    files, n, i, text, found) {
    n = name ~ /^[A-Za-z0-9_]+$/ ? split(ENVIRON["BESIDE_C"], files, "\n") - 1 : 0
    for (i = 1; i <= n && found == ""; i++) {
        while (found == "" && (getline text < files[i]) > 0)
            if (text ~ "^[A-Za-z_].*[ *]" name " *[(]" && text !~ /^static|;[ \t\r]*$/)
                found = files[i]
        close(files[i])
        sub(/^.*\//, "", found)
        if (found in linked)
            found = ""
    }
    return found
}

# Returns the object that supplies `name` to the files split from `family`. This is the
# first object of that family that defines the name, or else the only object that does.
# Returns "" if there is no such object.
function definer_of(name, family,    i, object, found, others) {
    for (i = 1; i <= count; i++) {
        object = list[i]
        if (!((object, name) in defined_in))
            continue
        if (whole[object] == family)
            return object
        found = object
        others++
    }
    return others == 1 ? found : ""
}

BEGIN {
    count = split(objects, list, " ")
    for (i = 1; i <= count; i++) {
        stem[list[i]] = list[i]
        sub(/^.*\//, "", stem[list[i]])
        sub(/\.o$/, "", stem[list[i]])
        linked[stem[list[i]] ".c"]
        # Split files are listed after the file that they were split from.
        whole[list[i]] = stem[list[i]]
        for (j = 1; j < i; j++)
            if (index(stem[list[i]], stem[list[j]] "_") == 1)
                whole[list[i]] = whole[list[j]]
    }
    object = objects # readelf does not name a file that is the only one
    mine = 1
}

FNR == 1 { files++ }
files == 1 {
    allowed = allowed (allowed == "" ? "" : "|") $0
    next
}

# These symbols are already renamed to the host's counting wrappers.
FILENAME ~ /\.syms$/ {
    counted[$1]
    next
}

# Record each name that the headers declare, along with its header. Declarations start
# with a lowercase letter in the first column, and comments do not.
FILENAME != "-" {
    if (!/^[a-z]/)
        next
    if (/\(/ && !/^(static|typedef)/)
        match($0, /[A-Za-z0-9_]+\(/)
    else if (!/^extern / || !match($0, /[A-Za-z0-9_]+;/))
        next
    name = substr($0, RSTART, RLENGTH - 1)
    declared[name] = FILENAME
    sub(/^.*\//, "", declared[name])
    sub(/\.h$/, "", declared[name])
    next
}

/^File: / {
    object = substr($0, 7)
    mine = object in stem
    next
}

# "  [ 1] .text  PROGBITS  ADDRESS OFFSET SIZE ENTRY FLAGS LINK INFO ALIGNMENT"
/^  \[ *[0-9]+\] / {
    number = substr($0, 4) + 0
    sub(/^  \[ *[0-9]+\] /, "")
    section[number] = $1
    writable[number] = NF == 10 && $7 ~ /W/ && $1 !~ /^\.data\.rel\.ro/
    if (!mine)
        next
    if ($1 == ".note.GNU-stack" && NF == 10 && $7 ~ /X/)
        nested[object] = 1
    # Allow the constructor and the destructor that AddressSanitizer adds.
    if ($1 ~ /^\.((pre)?init_array|fini_array|[cd]tors|init|fini)/ &&
        !($1 ~ /^\.(init|fini)_array\.00099$/ && $5 ~ /^0*8$/))
        runs[object] = 1
    next
}

# "  NUMBER: VALUE SIZE TYPE BIND VISIBILITY SECTION NAME"
/^ *[0-9]+: / && NF > 7 {
    if ($7 == "UND") {
        if (mine)
            uses[object] = uses[object] " " $8
        next
    }
    if (!mine) {
        if ($5 != "LOCAL")
            lent[$8] = 1
        next
    }
    # Skip generated symbols, including ARM mapping symbols such as $d.
    if ($4 == "SECTION" || $4 == "FILE" || $8 ~ /^__odr_asan\./ || ($4 == "NOTYPE" && $8 ~ /^\$/))
        next
    if ($5 != "LOCAL") {
        defines[object] = defines[object] " " $8
        defined[$8] = 1
        defined_in[object, $8] = 1
    }
    if ($4 == "IFUNC")
        chosen[object] = 1
    if ($8 ~ /^__([a-z]*san|sanitizer|interceptor)_/)
        refuse(object, ": it defines '" $8 "', which belongs to the sanitizers that check the code; take it out")
    if ($7 == "COM" || ($7 in writable && writable[$7]))
        variables[object] = variables[object] " " $8
}

END {
    allowed = "^(" allowed ")$"
    for (i = 1; i <= count; i++) {
        object = list[i]
        n = split(variables[object], symbols, " ")
        for (j = 1; j <= n; j++)
            refuse_variable(object, symbols[j])
        if (object in runs)
            refuse(object, ": it has a constructor or destructor; only the functions of the contract are called")
        if (object in chosen)
            refuse(object, ": it has a function that is chosen when the program is loaded (ifunc); only the functions of the contract are called")
        if (object in nested)
            refuse(object, ": it passes on a function that is defined inside another function; move that one out, and make it static")
        n = split(uses[object], symbols, " ")
        for (j = 1; j <= n; j++) {
            name = symbols[j]
            if (name in defined) {
                home = name in declared || name in counted ? "" : definer_of(name, whole[object])
                if (home != "") {
                    shared[home, name] = name "." stem[home]
                    renamed[object] = renamed[object] " --redefine-sym=" name "=" name "." stem[home]
                }
            } else if (!(name in lent) && name !~ allowed && (other = unlinked_home(name)) != "")
                refuse(object, line_of(place_of(object, name)) "it uses '" name "', which is in " other ", but only " whole[object] "_*.c next to " whole[object] ".c are linked with it; rename " other " to " whole[object] "_" other)
            else if (!(name in lent) && name ~ /^coordinator_(surround|rules|next|merge|drop)$/)
                refuse(object, line_of(place_of(object, name)) "it uses '" name "', which your coordinator.c lacks: that file does not support lab 4 yet; extend it as surroundings.h describes, or remove it to use the reference's")
            else if (!(name in lent) && name !~ allowed)
                refuse(object, line_of(place_of(object, name)) "it uses '" name "', which is in none of the lab's files, and which student code may not use; if a header in dynamo/ has it, include that header (the guide lists what else is allowed)" (name == "exit" ? " (if <uthash.h> is the cause, write `#define uthash_fatal(text) abort()` before it)" : ""))
        }
    }
    for (i = 1; i <= count; i++) {
        object = list[i]
        printf "%s", refusals[object]
        # Always pass one dummy symbol, because objcopy keeps every symbol if the list
        # is empty.
        options = "--keep-global-symbol=."
        n = split(defines[object], symbols, " ")
        for (j = 1; j <= n; j++) {
            name = symbols[j]
            if ((object, name) in shared) {
                options = options " --keep-global-symbol=" shared[object, name]
                renamed[object] = renamed[object] " --redefine-sym=" name "=" shared[object, name]
            } else if (name in declared && name !~ allowed) {
                home = definer_of(name, declared[name])
                if (home == "" || home == object)
                    options = options " --keep-global-symbol=" name
            }
        }
        print object, options renamed[object] >names
    }
}
