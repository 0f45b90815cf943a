# object-rules.awk: checks a student's object files against the coding rules, and
# decides which of their symbols are visible to other files.
#
#     readelf -SsW ring.o ours.o | awk -v objects=ring.o -v names=FILE -v rejected=LIST \
#         -v unknown=UNKNOWN -v unlinked=UNLINKED -v kit=KIT -v archive=ARCHIVE \
#         -f declared-symbols.awk -f system-library.awk -f library.awk \
#         -f object-rules.awk allowed-symbols.txt heap.syms -
#
# Prints one line per violation. Also writes one line per object to FILE, with the
# object's name and its objcopy options. Writes the path of the library archive to link
# to ARCHIVE. For each violation, LIST gets the source file and any missing symbol.
# UNKNOWN gets the symbols that are neither allowed nor defined. UNLINKED has a line
# "SYMBOL util.c" for each of them that a file with the wrong name defines.
#
# Global variables and forbidden library functions are not violations until they are
# used. Variables are moved to read-only memory, and forbidden symbols are redirected to
# traps, so a write or a call fails only the test in which it happens (host/traps.h).
#
# Only symbols that a header declares stay global, so a helper function can have any
# name, as if it were static. A helper that another of the student's files calls is
# given a unique name. Files that were split from the same file, such as ring_walk.c and
# ring.c, prefer each other's definitions.
#
# A symbol name cannot be used to forge a line of input, because readelf prints the name
# last on its line and escapes line breaks as ^J.

function reject(object, text, missing) {
    print stem[object] ".c", missing >>rejected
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

# Returns whether a symbol in a writable section is a constant that contains addresses.
# gcc puts those in .data.rel.ro.NAME and variables in .data.rel.NAME, so the section of
# a variable named `ro` (or `ro.1` in a function) looks like that of a constant.
function is_constant(symbol, from) {
    return from ~ /^\.data\.rel\.ro(\.|$)/ && from != ".data.rel." symbol
}

# Moves a variable to a section that the dynamic loader write-protects at startup.
# Rejects the variable if that is impossible.
function protect_variable(object, symbol,    name, from, problem) {
    name = symbol
    sub(/\.[0-9]+$/, "", name)
    from = section_of[object, symbol]
    if (from !~ /^\.(bss|data)\.[A-Za-z0-9_.$\200-\377]+$/)
        problem = "is a global or static variable that cannot be made read-only; " \
            "remove its attributes, or move it into the struct that is passed to your function"
    else if ((object, from) in is_huge)
        problem = "is a global or static variable of 16 MB or more; " \
            "remove it, and allocate the memory with malloc"
    if (problem != "")
        reject(object, line_of(location_of(object, symbol)) "'" name "' " problem)
    else
        guards[object] = guards[object] " --rename-section=" from "=.data.rel.ro.student" from \
            ",alloc,load,data,contents"
}

# In the heading of a relocation section, readelf writes bytes outside ASCII as <C3>.
function unescaped(text,    high, low) {
    while (match(text, /<[89A-F][0-9A-F]>/)) {
        high = index("123456789ABCDEF", substr(text, RSTART + 1, 1))
        low = index("123456789ABCDEF", substr(text, RSTART + 2, 1))
        text = substr(text, 1, RSTART - 1) sprintf("%c", 16 * high + low) substr(text, RSTART + 4)
    }
    return text
}

# Records the symbols and sections that each section of an object refers to.
function read_references(object,    command, text, fields, from) {
    command = "readelf -rW '" object "'"
    while ((command | getline text) > 0)
        if (text ~ /^Relocation section /) {
            split(text, fields, "'")
            from = unescaped(substr(fields[2], length(".rela") + 1))
        } else if (split(text, fields, " ") >= 5 && fields[3] ~ /^R_/)
            references[object, from] = references[object, from] " " fields[5]
    close(command)
}

# Marks a symbol or section as reachable, and queues it so that its references are
# followed.
function reach(object, name) {
    if (!((object, name) in reached)) {
        reached[object, name] = 1
        queued_object[++queued] = object
        queued_name[queued] = name
    }
}

# Returns whether any function or constant that the headers declare refers, directly or
# indirectly, to the symbol `wanted` in the object `user`.
function is_reachable(user, wanted,    at, i, n, names, object, name) {
    if (!references_read++) {
        for (i = 1; i <= count; i++) {
            read_references(list[i])
            if (list[i] in table_of)
                reach(list[i], table_of[list[i]])
            for (name in contract_of)
                if ((list[i], name) in defined_in)
                    reach(list[i], name)
        }
        for (at = 1; at <= queued; at++) {
            object = queued_object[at]
            name = queued_name[at]
            if ((object, name) in section_of)
                reach(object, section_of[object, name])
            else
                for (i = 1; i <= count; i++)
                    if ((list[i], name) in defined_in)
                        reach(list[i], name)
            n = split(references[object, name], names, " ")
            for (i = 1; i <= n; i++)
                reach(object, names[i])
        }
    }
    return (user, wanted) in reached
}

# Explains how to rename the file `other`, so that it is linked with `family`.
function renaming_advice(other, family,    better, rule) {
    better = index(other, family "_") == 1 ? other : family "_" other
    if (gsub(/[^A-Za-z0-9_.-]+/, "_", better))
        rule = " (in ASCII, without spaces)"
    return "only files named " family "_*.c" rule " in the same folder as " family ".c " \
        "are linked; rename " other " to " better
}

# Handles a symbol that is neither allowed nor defined in the lab's files. It is an
# error if it can be reached and no library defines it. Otherwise it becomes a trap.
function forbid(object, name,    other, problem) {
    print name >unknown
    other = unlinked_definer[name]
    if (name in contract_of && contract_of[name] == "dynamo/surroundings.h" && other == "")
        problem = "is undefined because your coordinator.c does not support lab 4 yet; extend " \
            "that file as surroundings.h describes, or remove it to use the reference " \
            "implementation"
    else if (name ~ /^[A-Za-z_\200-\377][A-Za-z0-9_\200-\377]*$/ &&
             ((other == "" && is_in_library(name)) || !is_reachable(object, name))) {
        trapped[name] = 1
        guards[object] = guards[object] " --redefine-sym=" name "=" name ".forbidden"
        return
    } else if (other != "")
        problem = "is defined in " other ", but " renaming_advice(other, family_of[object])
    else if (name in defined)
        problem = "is defined in several other files; rename or remove all but one definition"
    else if (name in owner_of && (owner_of[name] ".c") in linked)
        problem = "is not defined; " owner_of[name] ".c must define it (see " contract_of[name] ")"
    else
        problem = "is not defined in the lab's files; check the spelling, include its " \
            "header, or define it (an inline function must also be static)"
    reject(object, line_of(location_of(object, name)) "'" name "' " problem,
        is_omitted_callback(name) ? "" : name)
}

# Compiles one trap per forbidden symbol, and adds the resulting object to FILE. A trap
# is a function whose first bytes are poisoned and which reads those bytes. Calling it
# and accessing it as a variable therefore both cause an AddressSanitizer error.
function compile_traps(    name, n, code, table, object, command) {
    for (name in trapped) {
        code = code "TRAP(" (++n) ", \"" name "\")\n"
        table = table "{\"" name "\", trap_" n "}, "
    }
    if (code == "")
        return
    object = list[1]
    sub(/[^\/]*$/, "forbidden-symbols.o", object)
    command = "gcc -w -x c -c - -o '" object "'"
    print "void __asan_load1(void *), __asan_poison_memory_region(void *, unsigned long);\n" \
        "#define TRAP(n, name) void trap_##n(void) __asm__(name \".forbidden\"); " \
        "__attribute__((aligned(16))) void trap_##n(void) " \
        "{ __asan_load1(trap_##n); __builtin_trap(); }\n" code \
        "const struct { const char *name; void *address; } host_traps[] = {" table "{0}};\n" \
        "__attribute__((constructor)) static void poison(void) {\n" \
        "    for (int i = 0; host_traps[i].name; i++)\n" \
        "        __asan_poison_memory_region(host_traps[i].address, 16);\n" \
        "}" | command
    if (close(command) != 0)
        exit 1
    print object >names
}

# Returns whether `name` is one of the optional callbacks of register.h or coordinator.h,
# and the student has chosen a design without them.
function is_omitted_callback(name) {
    return name ~ /^(register|coordinator)_(open|on_request|on_message|on_timer|close)$/ &&
        !(name in defined || name in provided) &&
        !((owner_of[name] "_open") in defined || (owner_of[name] "_open") in provided)
}

# Compiles stubs for the omitted callbacks, and adds the resulting object to FILE. The
# starter and reference versions of masking.c and dvv.c then still link. Their programs
# fail to open with DYN_ETODO (-7), so the other stubs are never called.
function compile_stubs(    name, code, object, command) {
    for (name in stub_candidates)
        if (is_omitted_callback(name))
            code = code "int " name "() { return -7; }\n"
    if (code == "")
        return
    object = list[1]
    sub(/[^\/]*$/, "omitted-callbacks.o", object)
    command = "gcc -w -x c -c - -o '" object "'"
    print code | command
    if (close(command) != 0)
        exit 1
    print object >names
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

# Makes the library's entry points available, because a table of handlers is defined.
function provide_entry_points(    entries, i) {
    has_handlers = 1
    for (i = split(library_list("entry-points"), entries, " "); i > 0; i--)
        provided[entries[i]] = 1
}

# Rejects a file that includes the declaration of its table of handlers, if neither that
# table nor a program of the student's own is defined.
function require_handlers(object,    table, entries, i) {
    table = stem[object] "_protocol"
    if (has_handlers || !is_library_name(object, table))
        return
    for (i = split(library_list("entry-points"), entries, " "); i > 0; i--)
        if (entries[i] in defined)
            return
    reject(object, ": '" table "' is not defined; define this table of handlers as in " \
        "the starter file")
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
    while ((getline <unlinked) > 0)
        if (!($1 in unlinked_definer))
            unlinked_definer[$1] = substr($0, length($1) + 2)
    object = objects # readelf omits the "File:" line if there is only one file
    is_student = 1
    # The functions that labs/framework/host/libc_extras.c replaces.
    replaced = "^(v?asprintf|memalign|strlcpy|strlcat|setv?buf|setbuffer|setlinebuf|" \
        "write|v?dprintf)$"
}

FNR == 1 { files++ }
files == 1 {
    if (!/^#/)
        allowed = allowed (allowed == "" ? "" : "|") $0
    next
}

# These symbols are already renamed to the host's counting wrappers.
FILENAME ~ /\.syms$/ {
    counted[$1]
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
    writable[number] = NF == 10 && $7 ~ /W/
    if (!is_student)
        next
    if (NF == 10 && $5 ~ /[1-9a-f]......+$/)
        is_huge[object, $1] = 1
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
        else
            stub_candidates[$8]
        next
    }
    if (!is_student) {
        if ($5 != "LOCAL")
            provided[$8] = 1
        if ($5 != "LOCAL" && is_handler_table(object, $8, 1))
            provide_entry_points()
        next
    }
    # Skip generated symbols, including ARM mapping symbols such as $d.
    if ($4 == "SECTION" || $4 == "FILE" || $8 ~ /^__odr_asan\./ ||
        ($4 == "NOTYPE" && $8 ~ /^\$/))
        next
    if ($7 in section)
        section_of[object, $8] = section[$7]
    if ($5 != "LOCAL") {
        defines[object] = defines[object] " " $8
        defined[$8] = 1
        defined_in[object, $8] = 1
        if (!has_handlers && is_handler_table(object, $8)) {
            table_of[object] = $8
            provide_entry_points()
        }
    }
    if ($4 == "IFUNC")
        has_ifunc[object] = 1
    if ($8 ~ /^__([a-z]*san|sanitizer|interceptor)_/)
        reject(object, ": the name '" $8 "' belongs to the sanitizers; remove this definition")
    if ($7 == "COM" || (writable[$7] && !is_constant($8, section[$7])))
        variables[object] = variables[object] " " $8
}

END {
    allowed = "^(" allowed ")$"
    for (i = 1; i <= count; i++) {
        object = list[i]
        n = split(variables[object], symbols, " ")
        for (j = 1; j <= n; j++)
            protect_variable(object, symbols[j])
        if (object in has_constructor)
            reject(object, ": constructor and destructor functions are not allowed; " \
                "move the code into a function that the header declares")
        if (object in has_ifunc)
            reject(object, ": indirect functions (ifunc) are not allowed; " \
                "use an ordinary function")
        if (object in nested)
            reject(object, ": pointers to nested functions are not allowed; " \
                "move the nested function to file scope and make it static")
        require_handlers(object)
        n = split(uses[object], symbols, " ")
        for (j = 1; j <= n; j++) {
            name = symbols[j]
            if (name in counted || (name in defined && name in contract_of) ||
                is_library_name(object, name))
                continue
            definer = definer_of(name, family_of[object])
            if (definer != "") {
                shared[definer, name] = name "." stem[definer]
                renamed[object] = renamed[object] " --redefine-sym=" name "=" name "." stem[definer]
            } else if (name ~ replaced)
                guards[object] = guards[object] " --redefine-sym=" name "=host_" name
            else if (is_omitted_callback(name) && family_of[object] ~ /^(masking|dvv)$/)
                stub_candidates[name]
            else if (!(name in provided) && name !~ allowed)
                forbid(object, name)
        }
    }
    for (i = 1; i <= count; i++) {
        object = list[i]
        printf "%s", rejections[object]
        # Always pass one dummy symbol, because objcopy keeps every symbol if the list
        # is empty.
        options = "--keep-global-symbol=."
        if (object in table_of)
            options = options " --keep-global-symbol=" table_of[object]
        n = split(defines[object], symbols, " ")
        for (j = 1; j <= n; j++) {
            name = symbols[j]
            if ((object, name) in shared) {
                options = options " --keep-global-symbol=" shared[object, name]
                renamed[object] = renamed[object] " --redefine-sym=" name "=" shared[object, name]
            } else if (name in contract_of && name !~ allowed) {
                definer = definer_of(name, owner_of[name])
                if (definer == "" || definer == object)
                    options = options " --keep-global-symbol=" name
            }
        }
        print object, options renamed[object] guards[object] >names
    }
    compile_traps()
    compile_stubs()
    print kit "/lib/" (has_handlers ? "library.a" : "helpers.a") >archive
}
