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
# The input is the output of normalize.awk, so it contains no macros. The same rules
# apply to all of it, including the system headers: line markers only provide the
# locations for messages.

function reject(where, what, remedy,    text) {
    text = where ": " what "; " remedy
    if (!(text in reported) && ++violations <= 100)
        print text
    reported[text] = 1
}

function directive(text) {
    if (text ~ ALLOWED_PRAGMA)
        return ""
    match(text, /^[^a-z]*(pragma (GCC )?)?[A-Za-z0-9_]*/)
    reject(here, "'" substr(text, 1, RLENGTH) "' changes how the code is built", "remove it")
    return ""
}

# Skips a line that contains nothing suspicious, unless it continues an attribute or an
# assembler label.
function can_skip(    text) {
    for (; scanned <= count; scanned++)
        if (token[scanned] ~ /^__(asm|attribute)/ && !((scanned + 1) in partner))
            return 0
    text = $0
    gsub(/__attribute__ \(\(__nonnull__ \([0-9, ]*\)\)\)/, "", text)
    if (text ~ /__(asm|attribute|builtin_|seg_|[a-z]*san_|sanitizer|interceptor)|["'#]|\/[*\/]/ ||
        text ~ /(^|\[|<:)[ \t\f\v]*(\[|<:)|(\[|<:)[ \t\f\v]*$/)
        return 0
    if (token[count] == "[")
        token[++count] = "skipped"
    return 1
}

# Checks the list in `__attribute__((unused, format(printf, 1, 2)))`, whose keyword is
# token i.
function check_attributes(i,    j, name) {
    if (token[i + 1] != "(" || token[i + 2] != "(" || !((i + 2) in partner)) {
        reject(place[i], "this attribute is malformed", "write __attribute__((name))")
        return
    }
    for (j = i + 3; j < partner[i + 2]; j = after(j)) {
        name = attribute_name(token[j])
        if (name == "," || name == "(" || name in allowed_attributes)
            continue
        if (name == "optimize")
            reject(place[j], "the attribute 'optimize' may only select an optimisation " \
                "level, such as \"O2\"", "remove the other options")
        else
            reject(place[j], "the attribute '" name "' changes how the code is built, " \
                "checked or started",
                "remove it (attributes such as unused, format and noreturn are allowed)")
    }
}

function check_name(i, name) {
    if (name ~ /__([a-z]*san|sanitizer|interceptor)_/)
        reject(place[i], "'" name "' belongs to the sanitizers", "remove it")
    else if (name ~ INTRINSIC)
        reject(place[i], "'" name "' is a forbidden compiler intrinsic", "use standard C instead")
}

END {
    for (i = 1; i <= count; i++) {
        word = token[i]
        if (word ~ /^["']./)
            continue
        if (index(word, "__") == 0) {
            # The compiler would not read what follows these tokens as this script does.
            # Valid code never contains them at this stage.
            if (word ~ /^(\/[*\/]|["'#])$/ || (word == "[" && token[i + 1] == "["))
                reject(place[i], "the token " word " is not valid here", "remove it")
        } else if (word ~ ATTRIBUTE)
            check_attributes(i)
        else if (word !~ ASSEMBLY)
            check_name(i, word)
        else if (label_at(i) != "")
            check_name(i, label_at(i))
        else
            reject(place[i], "inline assembly is not allowed", "use standard C instead")
    }
    exit NR == 0
}
