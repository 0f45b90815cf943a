# missing-returns.awk: handles the functions that may end without returning a value.
#
#     awk -v warnings=FILE -v missing=FILE -v is_error=yes -f c-tokens.awk \
#         -f missing-returns.awk ring.i
#
# `warnings` has the output of gcc -Wreturn-type. This script lists those functions in
# `missing`, and prints the text with a failing assertion wherever they return nothing.
# Unless `is_error` is set, it skips a function whose result is never used.

function directive(text) { return text }
function can_skip() { return 0 }

# C allows a function to return nothing if no caller uses the result. Returns whether
# that holds for the function whose name is token `at`.
function is_result_unused(at,    i, calls) {
    for (i = 1; i <= count; i++) {
        if (token[i] != token[at])
            continue
        if (i in is_declarator) {
            if (file_of(i) != file_of(at))
                return 0
        } else if (token[i - 1] ~ /^([;{})]|else)$/ && token[i + 1] token[after(i + 1)] == "(;")
            calls++
        else
            return 0
    }
    return calls > 0 || is_declarator[at] == "static"
}

function file_of(i) {
    return substr(place[i], 1, index(place[i], ":") - 1)
}

# Returns a statement that fails the test at token i.
function assertion(i, name) {
    return "{ extern void __assert_fail(const char *, const char *, unsigned, const char *); " \
        "__assert_fail(\"" name " must return a value, but a return statement is missing\", \"" \
        file_of(i) "\", " substr(place[i], length(file_of(i)) + 2) ", __func__); }"
}

function check_function(at, open,    name, end, i) {
    name = token[at]
    end = partner[open]
    if (!is_error && is_result_unused(at))
        return
    if (name in falls_off)
        print place[end] ": error: '" name "' can end without returning a value; add the " \
            "missing return, or call abort() if this line cannot be reached" >missing
    for (i = open; name in returns_nothing && i < end; i++)
        if (token[i] token[i + 1] == "return;") {
            print place[i] ": error: '" name "' must return a value here" >missing
            token[i] = "do " assertion(i, name) " while (0)"
        }
    token[end] = assertion(end, name) " }"
}

END {
    while ((getline text < warnings) > 0)
        if (match(text, /: In function '[^']*':$/))
            name = substr(text, RSTART + 15, RLENGTH - 17)
        else if (text ~ /: warning: (control reaches end of|no return statement in)/)
            falls_off[name] = warned[name] = 1
        else if (text ~ /: warning: 'return' with no value/)
            returns_nothing[name] = warned[name] = 1
    for (i = 1; i <= count; i++) {
        if (token[i] == "static")
            linkage = "static"
        if (token[i + 1] == "(") {
            is_declarator[i] = linkage
            if (token[i] in warned)
                at = i
        }
        if (token[i] == "{" && at && token[i - 1] == ")")
            body_of[definitions[++found] = at] = i
        if (token[i] ~ /^[;{]$/) {
            at = linkage = ""
            i = after(i) - 1
        }
    }
    for (i = 1; i <= found; i++)
        check_function(definitions[i], body_of[definitions[i]])
    for (i = 1; i <= count; i++)
        printf "%s%s", before[i], token[i]
    printf "%s", pending
}
