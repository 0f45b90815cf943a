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

function reject(object, text) {
    rejections[object] = rejections[object] stem[object] ".c" text "\n"
}

# Returns the location, such as "FOLDER/ring.c:12", at which an object defines or uses a
# symbol, or "" if it is unknown. This is slow, but it runs only for violations.
function location_of(object, symbol,    command, text, location) {
    if (++lookups > 20)
        return ""
    command = "nm -l '" object "'"
    while ((command | getline text) > 0)
        if (match(text, /[^ \t]+\t/) && substr(text, RSTART, RLENGTH - 1) == symbol)
            location = substr(text, RSTART + RLENGTH)
    close(command)
    return location
}

function line_of(location) {
    return match(location, /:[0-9]+$/) ? substr(location, RSTART) ": " : ": "
}

# Rejects a mutable variable, and suggests a corrected declaration if possible.
function reject_variable(object, symbol,    location, file, line, at, text, name) {
    name = symbol
    sub(/\.[0-9]+$/, "", name)
    location = location_of(object, symbol)
    file = location
    sub(/:[0-9]+$/, "", file)
    line = substr(line_of(location), 2) + 0
    for (at = 1; at <= line && (getline text < file) > 0; at++)
        ;
    close(file)
    # Match a declaration such as `static const char *words[] = {...`.
    if (match(text, "const[^=;,(]*[*][ \t]*" name "[^A-Za-z0-9_]")) {
        text = substr(text, RSTART)
        sub(/ *[=;,].*/, "", text)
        sub("[*][ \t]*" name, "*const " name, text)
        reject(object, line_of(location) "'" name "' points to const data, " \
            "but the pointer is not const; write `" text "`")
    } else
        reject(object, line_of(location) "'" name "' is a mutable global or static variable; " \
            "move it into the struct that is passed to your function, or make it const")
}

# Returns the name of a file in BESIDE_C that defines the function `name` but is not
# being linked, or "" if there is none.
function unlinked_definer(name,    files, n, i, text, found) {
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
# first object in the family that defines the name. Failing that, it is the only object
# that defines the name. Returns "" if there is no such object.
function definer_of(name, family,    i, object, found, others) {
    for (i = 1; i <= count; i++) {
        object = list[i]
        if (!((object, name) in defined_in))
            continue
        if (family_of[object] == family)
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
        family_of[list[i]] = stem[list[i]]
        for (j = 1; j < i; j++)
            if (index(stem[list[i]], stem[list[j]] "_") == 1)
                family_of[list[i]] = family_of[list[j]]
    }
    object = objects # readelf omits the "File:" line if there is only one file
    is_student = 1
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
    is_student = object in stem
    next
}

# "  [ 1] .text  PROGBITS  ADDRESS OFFSET SIZE ENTRY FLAGS LINK INFO ALIGNMENT"
/^  \[ *[0-9]+\] / {
    number = substr($0, 4) + 0
    sub(/^  \[ *[0-9]+\] /, "")
    section[number] = $1
    writable[number] = NF == 10 && $7 ~ /W/ && $1 !~ /^\.data\.rel\.ro/
    if (!is_student)
        next
    if ($1 == ".note.GNU-stack" && NF == 10 && $7 ~ /X/)
        nested[object] = 1
    # Allow the constructor and the destructor that AddressSanitizer adds.
    if ($1 ~ /^\.((pre)?init_array|fini_array|[cd]tors|init|fini)/ &&
        !($1 ~ /^\.(init|fini)_array\.00099$/ && $5 ~ /^0*8$/))
        has_constructor[object] = 1
    next
}

# "  NUMBER: VALUE SIZE TYPE BIND VISIBILITY SECTION NAME"
/^ *[0-9]+: / && NF > 7 {
    if ($7 == "UND") {
        if (is_student)
            uses[object] = uses[object] " " $8
        next
    }
    if (!is_student) {
        if ($5 != "LOCAL")
            provided[$8] = 1
        next
    }
    # Skip generated symbols, including ARM mapping symbols such as $d.
    if ($4 == "SECTION" || $4 == "FILE" || $8 ~ /^__odr_asan\./ ||
        ($4 == "NOTYPE" && $8 ~ /^\$/))
        next
    if ($5 != "LOCAL") {
        defines[object] = defines[object] " " $8
        defined[$8] = 1
        defined_in[object, $8] = 1
    }
    if ($4 == "IFUNC")
        has_ifunc[object] = 1
    if ($8 ~ /^__([a-z]*san|sanitizer|interceptor)_/)
        reject(object, ": the name '" $8 "' belongs to the sanitizers; remove this definition")
    if ($7 == "COM" || ($7 in writable && writable[$7]))
        variables[object] = variables[object] " " $8
}

END {
    allowed = "^(" allowed ")$"
    for (i = 1; i <= count; i++) {
        object = list[i]
        n = split(variables[object], symbols, " ")
        for (j = 1; j <= n; j++)
            reject_variable(object, symbols[j])
        if (object in has_constructor)
            reject(object, ": constructor and destructor functions are not allowed; " \
                "move the code into a function that the header declares")
        if (object in has_ifunc)
            reject(object, ": indirect functions (ifunc) are not allowed; " \
                "use an ordinary function")
        if (object in nested)
            reject(object, ": pointers to nested functions are not allowed; " \
                "move the nested function to file scope and make it static")
        n = split(uses[object], symbols, " ")
        for (j = 1; j <= n; j++) {
            name = symbols[j]
            if (name in defined) {
                definer = name in declared || name in counted ? "" : \
                    definer_of(name, family_of[object])
                if (definer != "") {
                    shared[definer, name] = name "." stem[definer]
                    renamed[object] = renamed[object] " --redefine-sym=" name "=" \
                        name "." stem[definer]
                }
            } else if (!(name in provided) && name !~ allowed &&
                       (other = unlinked_definer(name)) != "")
                reject(object, line_of(location_of(object, name)) "'" name "' is defined in " \
                    other ", but only files named " family_of[object] "_*.c in the same " \
                    "folder as " family_of[object] ".c are linked; rename " other " to " \
                    family_of[object] "_" other)
            else if (!(name in provided) && name ~ /^coordinator_(surround|rules|next|merge|drop)$/)
                reject(object, line_of(location_of(object, name)) "'" name "' is undefined " \
                    "because your coordinator.c does not support lab 4 yet; extend that file as " \
                    "surroundings.h describes, or remove it to use the reference implementation")
            else if (!(name in provided) && name !~ allowed)
                reject(object, line_of(location_of(object, name)) "'" name "' " \
                    "is not defined in the lab's files, and student code may not use it from " \
                    "a library; check the spelling, include the dynamo/ header that provides " \
                    "it, or see \"Allowed functions\" in the guide" (name != "exit" ? "" : \
                    " (if the call comes from <uthash.h>, add " \
                    "`#define uthash_fatal(text) abort()` before the #include)"))
        }
    }
    for (i = 1; i <= count; i++) {
        object = list[i]
        printf "%s", rejections[object]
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
                definer = definer_of(name, declared[name])
                if (definer == "" || definer == object)
                    options = options " --keep-global-symbol=" name
            }
        }
        print object, options renamed[object] >names
    }
}
