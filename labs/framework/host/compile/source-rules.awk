# source-rules.awk: checks the text that is about to be compiled against the coding
# rules.
#
#     awk -f c-tokens.awk -f source-rules.awk ring.i
#
# Prints one line per violation, with its location. Exits with status 1 if the input is
# empty. This script detects constructs that are no longer visible in an object
# file, such as inline assembly and attributes that disable the sanitizers.
# object-rules.awk checks the remaining rules.
#
# The input is preprocessed, so it contains no macros. The same rules apply to all of it,
# including the system headers: line markers only provide the locations for messages.

function reject(where, what, remedy,    text) {
    text = where ": " what "; " remedy
    if (!(text in reported) && ++violations <= 100)
        print text
    reported[text] = 1
}

# build-host.sh has removed all pragmas except those that affect the layout of a struct.
function directive(text) {
    if (text ~ /^#pragma (pack|scalar_storage_order)[-A-Za-z0-9_ (),]*$/)
        return
    match(text, /^[^a-z]*(pragma )?[A-Za-z0-9_]*/)
    reject(here, "'" substr(text, 1, RLENGTH) "' changes how the code is built", "remove it")
}

# Skips a line that contains nothing suspicious, unless it continues an attribute or an
# assembler label.
function can_skip(    text) {
    for (; scanned <= count; scanned++)
        if (token[scanned] ~ /^__(asm|attribute)/ && !((scanned + 1) in partner))
            return 0
    text = $0
    gsub(/__attribute__ \(\(__(nothrow__ , __leaf__|nonnull__ \([0-9, ]*\))\)\)/, "", text)
    return token[count] != "::" &&
        text !~ /__(asm|attribute|builtin_|seg_|[a-z]*san_|sanitizer|interceptor)|gnu|::|["'#]|\/[*\/]/
}

function check_attribute(i,    name) {
    name = token[i]
    gsub(/^__|__$/, "", name)
    if (!(name in allowed_attributes))
        reject(place[i], "the attribute '" name "' is not allowed",
            "remove it (standard attributes, and those such as packed and format, are allowed)")
}

# Checks the list in `__attribute__((unused, format(printf, 1, 2)))`, whose keyword is
# token i.
function check_attribute_list(i,    j) {
    if (token[i + 1] != "(" || token[i + 2] != "(" || !((i + 2) in partner))
        reject(place[i], "this attribute is malformed", "write __attribute__((name))")
    else
        for (j = i + 3; j < partner[i + 2]; j = after(j))
            if (token[j] != "," && token[j] != "(")
                check_attribute(j)
}

# Returns the name in an assembler label such as `f(void) __asm__("" "__isoc99_f")`,
# whose keyword is token i, or "" if the keyword introduces anything else. The C library
# uses labels to rename functions. Its labels contain an underscore or end in 64, which
# distinguishes them from instructions.
function label_at(i,    j, name) {
    if (token[i + 1] != "(")
        return ""
    for (j = i + 2; token[j] ~ /^"[A-Za-z0-9_]*"$/; j++)
        name = name substr(token[j], 2, length(token[j]) - 2)
    return token[j] == ")" && name ~ /_|^[a-z][a-z][a-z][a-z]+64$/ ? name : ""
}

function check_name(i, name) {
    if (name ~ /__([a-z]*san|sanitizer|interceptor)_/)
        reject(place[i], "'" name "' belongs to the sanitizers", "remove it")
    else if (name ~ INTRINSIC)
        reject(place[i], "'" name "' is a forbidden compiler intrinsic", "use standard C instead")
}

BEGIN {
    # Builtins that depend on the processor, perform non-local jumps, or access memory
    # without sanitizer checks.
    INTRINSIC = "^__seg_[fg]s$|^__builtin_(ia32_|aarch64_|arm_|" \
        "eh|unwind|dwarf|apply|return|longjmp|setjmp|frame|set_thread|init_)"
    # GNU attributes that neither disable a check, nor run code, nor depend on the processor.
    # aarch64_vector_pcs and weak occur in the C library's headers.
    add_words(allowed_attributes, "aarch64_vector_pcs access aligned alloc_align alloc_size " \
        "always_inline artificial assume assume_aligned cleanup cold const counted_by " \
        "deprecated designated_init error fallthrough flag_enum flatten format format_arg " \
        "gcc_struct gnu_inline hot leaf malloc may_alias mode ms_struct no_instrument_function " \
        "noclone noinline noipa nonnull nonnull_if_nonzero nonstring noreturn nothrow " \
        "null_terminated_string_arg packed pure returns_nonnull returns_twice " \
        "scalar_storage_order sentinel transparent_union unavailable unused used vector_size " \
        "visibility warn_unused_result warning weak")
}

END {
    for (i = 1; i <= count; i++) {
        word = token[i]
        if (word ~ /^["']./)
            continue
        if (index(word, "__") == 0) {
            # Inside [[...]], gcc ignores all attributes except the standard ones, which are
            # harmless, and those with this prefix.
            if (word == "::" && token[i - 1] ~ /^(gnu|__gnu__)$/)
                check_attribute(i + 1)
            # The compiler would not read what follows these tokens as this script does.
            # Valid code never contains them at this stage.
            else if (word ~ /^(\/[*\/]|["'#]|%:)$/)
                reject(place[i], "the token " word " is not valid here", "remove it")
        } else if (word ~ /^__attribute(__)?$/)
            check_attribute_list(i)
        else if (word !~ /^__asm(__)?$/)
            check_name(i, word)
        else if (label_at(i) != "")
            check_name(i, label_at(i))
        else
            reject(place[i], "inline assembly is not allowed", "use standard C instead")
    }
    exit NR == 0
}
