# missing-returns.awk: handles the functions that may end without returning a value.
#
#     awk -v warnings=FILE -v missing=FILE -f c-tokens.awk -f missing-returns.awk ring.i
#
# `warnings` has the output of gcc -Wreturn-type. That warning also appears for correct
# code, such as a switch that covers every value of an enum, so it cannot be an error.
# Instead, this script prints the text with a failing assertion at the end of each such
# function. It also lists in `missing` the functions that are clearly meant to run to
# their end, because they have work to do after their last return.

function directive(text) { return text }
function can_skip() { return 0 }

function joined(first, last,    text) {
    while (first <= last)
        text = text " " token[first++]
    return text " "
}

# Returns the last token of the statement that starts at token `first`.
function statement_end(first, limit,    i) {
    for (i = first; i < limit; i++) {
        i = after(i) - 1
        if (token[i] ~ /^[;}]$/ && token[i + 1] != "else" &&
            !(token[first] == "do" && token[i + 1] == "while"))
            return i
    }
    return limit - 1
}

# Returns whether a statement can leave the function other than to report an error.
# `if (err) return err;` passes an error on, and so does `return DYN_E...` in a loop.
function can_succeed(first, last, body,    i, condition, value) {
    for (i = first; i <= last; i++) {
        if (token[i] == "if")
            condition = joined(i + 2, partner[i + 1] - 1)
        if (token[i] == "goto")
            return 1
        if (token[i] != "return")
            continue
        value = token[i + 2] == ";" ? token[i + 1] : ""
        if (value ~ /^DYN_E/ && token[first] ~ /^(for|while)$/)
            continue
        if (value !~ /^[A-Za-z0-9_]+$/ || !index(body, " int " value " ") ||
            condition !~ "^( [(])? " value "( = [^=].* [)])?( < 0| ! = (0|DYN_OK))? $")
            return 1
    }
    return 0
}

# Returns whether a statement is an assertion, or calls a helper that might abort.
function may_abort(first, last,    i) {
    if (joined(first, last) ~ /^ \( .*void \) \( 0 \)|^ \( .*__assert_fail/)
        return 1
    for (i = first; i < last && token[first] != "for"; i++)
        if ((i == first || token[i - 1] ~ /^([;{}):>.]|else)$/) && token[i + 1] == "(" &&
            token[i] ~ /^[A-Za-z_]/ && token[i] !~ /^(if|for|while|switch|return|sizeof)$/ &&
            !(token[i] in library))
            return 1
    return 0
}

# Returns whether a statement does more than print something or pass an error on.
function is_work(first, last,    text) {
    text = joined(first, last)
    if (token[first] ~ /^(for|while)$/)
        return 1
    return text !~ /printf |puts | (perror|fflush|env_note) |^ if \([^(]*\)( [{])? return /
}

function clearly_lacks_return(open,    body, first, last, verdict, aborts) {
    body = joined(open, partner[open])
    verdict = 1
    for (first = open + 1; first < partner[open]; first = last + 1) {
        last = statement_end(first, partner[open])
        if (token[first] == ";")
            continue
        aborts = may_abort(first, last)
        if (can_succeed(first, last, body))
            verdict = 0
        else if (is_work(first, last))
            verdict = 1
    }
    return verdict && !aborts
}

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
    if (is_result_unused(at))
        return
    if (name in falls_off && clearly_lacks_return(open))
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
            # The names of students' headers have an underscore.
            if (in_system[i] || place[i] ~ /^[^_]*[.]h:/)
                library[token[i]] = 1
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
