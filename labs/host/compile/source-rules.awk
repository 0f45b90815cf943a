# source-rules.awk: checks a student's source file against the coding rules. It reads
# the preprocessor's output, so macros cannot hide a violation.
#
#     { gcc -E ... ring.c && echo '# end'; } | awk -f source-rules.awk
#
# Prints one line per violation, with its location. Exits with status 1 if the input is
# truncated. This script detects constructs that are no longer visible in an object
# file, such as inline assembly and attributes that disable the sanitizers.
# object-rules.awk checks the remaining rules.
#
# System and compiler headers may contain attributes and assembly, as <immintrin.h>
# does. However, a forged line marker can make a student's code appear to come from such
# a header. Assembly is therefore accepted only if it also appears when the header is
# preprocessed on its own. Assembler labels that rename a function are exempt from this
# check. They contain an underscore or end in 64, which distinguishes them from
# instructions.

function reject(what, remedy,    file, text) {
    if (in_system_header && ++system_errors > 5)
        return
    file = marker
    sub(/^# [0-9]+ "/, "", file)
    sub(/"[ 0-9]*$/, "", file)
    sub(/^.*\//, "", file)
    text = file ":" line ": " what "; " remedy
    if (!(text in reported))
        print text
    reported[text] = 1
}

function reject_assembly() {
    reject("inline assembly is not allowed", "use standard C instead")
}

# Returns whether gcc recognises an attribute. Unknown attributes, such as clang's, are
# harmless because gcc ignores them. This is slow, but it runs only for attributes that
# are not on the allowlist.
function is_known(name,    command, answer) {
    if (name !~ /^[A-Za-z0-9_]+$/)
        return 1
    command = "echo '__has_attribute(" name ")' | sed 's/.*/#if &\\nyes\\n#endif/' | gcc -E -P -x c -"
    answer = "no"
    command | getline answer
    close(command)
    return answer == "yes"
}

# Checks an attribute list such as "unused, format (0, 1, 2)". The caller has already
# replaced its strings with strip_literals().
function attributes(names,    list, n, i, name) {
    if (names ~ /optimize(__)?[ \t]*\([^)]*"/)
        reject("the attribute 'optimize' may only select an optimisation level, such as \"O2\"", \
            "remove the other options")
    while (gsub(/\([^()]*\)/, "", names))
        ;
    n = split(names, list, ",")
    for (i = 1; i <= n; i++) {
        name = list[i]
        gsub(/[ \t]/, "", name)
        sub(/^(__)?gnu(__)?::/, "", name)
        gsub(/^__|__$/, "", name)
        if (name != "" && !(name in harmless) && is_known(name))
            reject("the attribute '" name "' changes how the code is built, checked or started", \
                "remove it (attributes such as unused, format and noreturn are allowed)")
    }
}

# Returns whether the most recently included system header contains this text. This is
# slow, but few headers contain assembly, so it rarely runs.
function is_in_header(text,    command) {
    if (header !~ /^\/usr\/(include|lib\/gcc)\/[A-Za-z0-9_.+\/-]+$/)
        return 0
    if (!(header in content)) {
        command = "echo '#include \"" header "\"' | gcc -std=c11 -D_DEFAULT_SOURCE= -w -E -P -x c - | tr -d ' \\t\\n'"
        command | getline content[header]
        close(command)
    }
    gsub(/[ \t]/, "", text)
    return index(content[header], text) > 0
}

# Checks `assembler`, the part of an asm statement in a system header that has been read
# so far. Does nothing until the statement is complete.
function check_assembler(    text) {
    text = strip_literals(assembler)
    if (gsub(/\(/, "", text) > gsub(/\)/, "", text))
        return
    if (!is_in_header(assembler))
        reject_assembly()
    assembler = ""
}

# Returns the position of the parenthesis that closes the first one in `text`, or 0 if
# it is not closed yet.
function end_of(text,    i, depth, c) {
    for (i = 1; i <= length(text); i++) {
        c = substr(text, i, 1)
        if (c == "(")
            depth++
        else if (c == ")" && --depth == 0)
            return i
        else if (depth == 0 && c != " " && c != "\t")
            return i
    }
    return 0
}

# Replaces each string and character literal with a single quotation mark. Strings that
# only select a harmless optimisation option are replaced with 0.
function strip_literals(text) {
    if (text ~ /["']/) {
        gsub(/"(,?-?(O([0-3sgz]|fast)?|f?(unroll-(all-)?loops|(tree-)?vectorize|inline(-functions)?|fast-math|no-stack-protector|omit-frame-pointer)))+"/, "0", text)
        gsub(/"([^"\\]|\\.)*"|'([^'\\]|\\.)*'/, "\"", text)
    }
    return text
}

# Scans `rest` for assembly and attributes. A construct that continues on the next line
# is left in `rest`.
function scan(    end, word) {
    while (match(rest, /(^|[^A-Za-z0-9_$])__(asm|attribute)(__)?([^A-Za-z0-9_$]|$)|(\[|<:)[ \t]*(\[|<:)/)) {
        word = substr(rest, RSTART, RLENGTH)
        if (word ~ /asm/) {
            reject_assembly()
            rest = substr(rest, RSTART + RLENGTH)
            continue
        }
        if (word ~ /attribute/) {
            rest = substr(rest, RSTART + index(word, "_") - 1)
            match(rest, /^[a-z_]+/)
            end = end_of(substr(rest, RLENGTH + 1))
            if (end == 0)
                return
            word = substr(rest, RLENGTH + 1, end)
            rest = substr(rest, RLENGTH + end + 1)
            gsub(/^[ \t]*\([ \t]*\(|\)[ \t]*\)$/, "", word)
            attributes(word)
            continue
        }
        rest = substr(rest, RSTART + RLENGTH)
        if (!match(rest, /(\]|:>)[ \t]*(\]|:>)/)) {
            rest = word rest
            return
        }
        attributes(substr(rest, 1, RSTART - 1))
        rest = substr(rest, RSTART + RLENGTH)
    }
    # The two brackets that open an attribute may be on separate lines.
    if (rest !~ /(\[|<:)[ \t]*$/)
        rest = ""
    else
        rest = "["
}

BEGIN {
    intrinsics = "(__builtin_(ia32_(rd|wr|read|write|load|store|lddqu|mask|gather|scatter|fx|x)|" \
        "(aarch64|arm)_(get|set|rnd)|" \
        "eh|unwind|dwarf|apply|return|longjmp|setjmp|frame|set_thread|init_)|" \
        "_rd(tsc|pmc|rand|seed)|" \
        "_mm[0-9]*_(stream_[psi]|maskmov|maskstore|mask_[a-z0-9]*_?(compress)?store|store[hl]_pi))"
    count = split("access aligned alloc_align alloc_size always_inline artificial " \
        "assume_aligned cdecl cleanup cold const counted_by deprecated designated_init error " \
        "externally_visible fd_arg fd_arg_read fd_arg_write gcc_struct ms_struct " \
        "no_instrument_function no_reorder no_stack_protector nocommon noplt " \
        "scalar_storage_order stack_protect sysv_abi tainted_args " \
        "fallthrough flatten format format_arg gnu_inline hot leaf likely malloc " \
        "maybe_unused may_alias mode no_icf noclone nodiscard noinline noipa nonnull " \
        "nonstring noreturn _Noreturn nothrow null_terminated_string_arg optimize packed pure " \
        "reproducible returns_nonnull returns_twice sentinel target transparent_union " \
        "unavailable unlikely unsequenced unused used vector_size visibility " \
        "warn_if_not_aligned warn_unused_result warning", list, " ")
    for (i = 1; i <= count; i++)
        harmless[list[i]] = 1
}

/^# [0-9]+ "/ {
    if (index($0, "\"/proc/")) { # these files can change between reads
        line++
        reject("files in /proc must not be included", "remove the #include")
    }
    if (assembler != "") {
        reject_assembly()
        assembler = ""
    }
    if (!in_system_header && / 1 3( 4)?$/) {
        header = $0
        gsub(/^# [0-9]+ "|"[ 0-9]*$/, "", header)
    }
    marker = $0
    line = $2 - 1
    in_system_header = / 3( 4)?$/ # flag 3 marks a system header
    next
}

$0 == "# end" {
    complete = 1
    next
}

{ line++ }

# Reject the sanitizers' own functions, including their __builtin_ forms.
/__[a-z]*san_|__sanitizer_|__interceptor_/ {
    text = strip_literals($0)
    if (match(text, /[A-Za-z0-9_]*__([a-z]*san|sanitizer|interceptor)_[A-Za-z0-9_]*/))
        reject("'" substr(text, RSTART, RLENGTH) "' belongs to the sanitizers", \
            "remove it")
}

# Reject builtins that perform non-local jumps, read clocks or random numbers, or access
# memory without sanitizer checks. System headers may contain them, because those
# headers also provide many harmless functions.
!in_system_header && $0 ~ intrinsics {
    text = strip_literals($0)
    if (match(text, intrinsics "[A-Za-z0-9_]*"))
        reject("'" substr(text, RSTART, RLENGTH) "' is a forbidden compiler intrinsic", \
            "use standard C instead")
}

# Only specific pragmas need to be rejected, because the compiler ignores unknown
# pragmas.
/^[ \t]*#[ \t]*pragma/ {
    text = strip_literals($0)
    sub(/^[ \t]*#[ \t]*pragma[ \t]*/, "", text)
    if (text ~ /^(weak|redefine_extname|extern_prefix)/ ||
        (text ~ /^GCC[ \t]/ &&
         text !~ /^GCC[ \t]+(diagnostic|warning|error|poison|system_header|dependency|((push|pop|reset)_options)|ivdep|unroll|novector|target|visibility|optimize[^"]*$)/)) {
        match(text, /^(GCC[ \t]+)?[A-Za-z0-9_]*/)
        text = substr(text, 1, RLENGTH)
        reject("'#pragma " text "' changes how the code is built", "remove it")
    }
    next
}

# Check a line from a system header. An attribute may start on such a line and continue
# in the student's code.
in_system_header && rest == "" {
    if (assembler != "") {
        assembler = assembler $0
        check_assembler()
    } else if (/__asm/) {
        text = $0
        gsub(/__asm(__)? *\((""  *)?"([A-Za-z0-9]*_[A-Za-z0-9_]*|[a-z]+64)"\)/, "", text)
        if (match(text, /(^|[^A-Za-z0-9_$])__asm/)) {
            assembler = substr(text, RSTART)
            check_assembler()
        } else if (/(^|[^A-Za-z0-9_$])register[^A-Za-z0-9_$]/)
            reject_assembly()
    }
    if (/attribute|\[\[/ &&
        match($0, /(no_sanitize|no_address|disable_san|section|constructor|destructor|ifunc|symver|naked|target_clones|optimize)[a-z_]*/))
        reject("the attribute '" substr($0, RSTART, RLENGTH) \
            "' changes how the code is built, checked or started", \
            "do not include this header")
    if (/__attribute/) {
        text = strip_literals($0)
        sub(/.*__attribute/, "", text)
        if (text !~ /\)[ \t]*\)/)
            rest = "__attribute" text
    }
    next
}

rest != "" || /__asm|__attribute|(\[|<:)[ \t]*(\[|<:|$)/ {
    rest = rest " " strip_literals($0)
    scan()
}

END { exit !complete }
