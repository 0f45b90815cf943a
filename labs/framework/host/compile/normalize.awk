# normalize.awk: rewrites preprocessed C so that gcc 10 and all later versions accept
# the same code, and so that system headers satisfy the coding rules.
#
#     gcc -E ring.c | awk -v unsupported=FILE -f c-tokens.awk -f normalize.awk >ring.i
#
# The language is the C that gcc 12 accepts. Constructs that gcc 10 lacks are rewritten.
# Constructs that need a newer version are listed in FILE, one per line.
#
# This script enforces no rule. source-rules.awk checks its output, which is then
# compiled unchanged. Line numbers are preserved.

function erase(first, last) {
    while (first <= last)
        token[first++] = ""
}

function is_word(text) {
    return text ~ /^([A-Za-z_$]|\\[uU])/
}

# Returns whether `text` selects only optimisations that do not change what code means.
function is_optimisation(text) {
    return text ~ ("^([-\", ()]|O([0-3sgz]|fast)?|[0-3]|f?(unroll-(all-)?loops|" \
        "(tree-)?vectorize|inline(-functions)?|fast-math|no-stack-protector|" \
        "omit-frame-pointer))*$")
}

# Drops directives that only affect warnings or speed, or that gcc does not know. This
# includes requests for optimisation, which could remove an invalid memory access before
# the sanitizers see it. Forbidden pragmas are kept for source-rules.awk to report.
function directive(text) {
    gsub(/[ \t]+/, " ", text)
    if (match(text, /^#pragma GCC optimize/))
        return is_optimisation(substr(text, RLENGTH + 1)) ? "" : text
    if (text ~ /^#pragma (weak|redefine_extname|extern_prefix|GCC pch_preprocess)/)
        return text
    return text ~ ALLOWED_PRAGMA || text !~ /^#(pragma|ident)/ ? text : ""
}

# Skips the function prototypes of system headers. Of their attributes, keeps only those
# that affect unoptimised code.
function can_skip() {
    if (!is_system || nesting > 0 || /inline|[{}]/ || !(in_prototype || /^extern /))
        return in_prototype = 0
    if (!in_prototype) {
        match($0, /[A-Za-z0-9_]+ \(/)
        prototype_name = substr($0, RSTART, RLENGTH - 2)
    }
    in_prototype = !/; *$/
    if (prototype_name in prototypes) {
        $0 = ""
        return 1
    }
    has_linkage[prototype_name] = 1
    if (!/returns_twice|noreturn/)
        gsub(/__attribute__ *\(\( *(__)?([a-mo-z]|not)[^()]*(\([^()]*\)[^()]*)*\)\)/, "")
    return 1
}

# Treats the attribute list in tokens first..last as directive() treats pragmas.
function filter_attributes(first, last,    i, j, name, end, arguments) {
    for (i = first; i <= last; i = end + 1) {
        end = token[i + 1] == "(" && (i + 1) in partner ? partner[i + 1] : i
        name = attribute_name(token[i])
        if (!is_word(name) || name in allowed_attributes)
            continue
        if (name == "optimize") {
            arguments = ""
            for (j = i + 1; j <= end; j++)
                arguments = arguments token[j]
            if (!is_optimisation(arguments))
                continue
        } else if (name in forbidden_attributes || name ~ /^no_(sanitize|address)/) {
            if (name != "weak" || !in_system[i]) # <pthread.h> declares a weak function
                continue
        }
        erase(i, end)
    }
}

# Rewrites [[gnu::name]], which starts at token i, as __attribute__((name)).
function rewrite_attributes(i,    j, end) {
    end = partner[i]
    for (j = i + 2; j < end; j = after(j))
        if (token[j + 1] == ":" && token[j + 2] == ":")
            erase(j, attribute_name(token[j]) == "gnu" ? j + 2 : \
                token[j + 4] == "(" ? after(j + 4) - 1 : j + 3)
    filter_attributes(i + 2, end - 2)
    token[i] = " __attribute__("
    token[i + 1] = "("
    token[end - 1] = token[end] = ")"
}

# Some inline functions in system headers contain assembly or forbidden intrinsics.
# Replaces such a body, which starts at token `first`, so that only its use is an error.
function disable_if_forbidden(first,    i) {
    for (i = first; i < partner[first]; i++)
        if (token[i] ~ /^__/ && (token[i] ~ ASSEMBLY || token[i] ~ INTRINSIC))
            break
    if (i == partner[first])
        return
    erase(first + 1, partner[first] - 1)
    token[first + 1] = " extern void forbidden_intrinsic(void) __attribute__((error(" \
        "\"inline assembly and this intrinsic are not allowed; use standard C instead\"" \
        "))); forbidden_intrinsic(); "
}

# Adds a name to the parameter in tokens first..last if it has none.
function name_parameter(first, last,    i, has_type) {
    if (first == last && token[first] == "void")
        return
    for (i = first; i <= last; i++) {
        if (token[i] ~ /^(struct|union|enum)$/)
            has_type = ++i
        else if (token[i] in type_keywords || (!has_type && token[i] in type_names))
            has_type = 1
        else if (token[i] ~ /^[[)]$/)
            break
        else if (!(token[i] in qualifiers) && !(token[i] == "(" && token[i + 1] == "*"))
            return
    }
    if (has_type)
        suffix[i - 1] = " unnamed_parameter_" i " "
}

# Names the parameters in the list that ends at token `end`.
function name_parameters(end,    i, first) {
    first = partner[end] + 1
    for (i = first; i <= end; i = after(i))
        if (token[i] == "," || i == end) {
            name_parameter(first, i - 1)
            first = i + 1
        }
}

# Returns the last token of the label whose colon is token i. GNU attributes after a
# named label belong to the label, except for fallthrough, which is a statement.
function end_of_label(i) {
    if (token[i - 1] == "default")
        return i
    while (token[i + 1] ~ ATTRIBUTE && attribute_name(token[i + 4]) != "fallthrough")
        i = after(i + 2) - 1
    return i
}

# Adds an empty statement after each label in the block that starts at token `first`, so
# that a declaration or the closing brace may follow. Marks the blocks nested in it.
function separate_labels(first,    i, starts, open_colons) {
    starts = 1 # whether token i starts a statement
    for (i = first + 1; i < partner[first]; i = after(i)) {
        if (starts && token[i] == "case") {
            for (open_colons = 1; open_colons > 0 && i < partner[first]; ) {
                i = after(i)
                open_colons += (token[i] == "?") - (token[i] == ":")
            }
            suffix[i] = ";"
        } else if (starts && is_word(token[i]) && token[i + 1] == ":")
            suffix[i = end_of_label(i + 1)] = ";"
        else if (token[i] == "{")
            starts = is_block[i] = starts || token[i - 1] ~ /^(else|do)$/ ||
                (token[i - 1] == ")" && token[partner[i - 1] - 1] ~ /^(if|for|while|switch)$/)
        else
            starts = token[i] == ";"
    }
}

# Processes the file-scope declaration that starts at token `first`, and returns the
# index of the next one.
function declaration(first,    i, seen, name, inline_at) {
    for (i = first; i <= count && token[i] != ";"; i = after(i)) {
        seen[token[i]] = 1
        if (token[i] in prototypes && !("=" in seen))
            delete prototypes[token[i]]
        if (token[i] ~ /^(inline|__inline(__)?)$/)
            inline_at = i
        else if ("typedef" in seen && is_word(token[i]) && token[i + 1] ~ /^([;,[]$|__attr)/)
            type_names[token[i]] = 1
        else if (token[i] == "(" && token[i - 1] !~ ATTRIBUTE) {
            name = token[i + 1] == "*" ? token[i + 2] : token[i - 1]
            if ("typedef" in seen)
                type_names[name] = 1
            else if (!inline_at || "static" in seen || "extern" in seen)
                has_linkage[name] = 1
            else
                plain_inline[inline_at] = name
        } else if (token[i] == "{" && token[i - 1] == ")" && !("=" in seen) && i in partner &&
                   token[partner[i - 1] - 1] !~ ATTRIBUTE) {
            if (inline_at && in_system[i])
                disable_if_forbidden(i)
            else if ((i - 1) in partner) {
                name_parameters(i - 1)
                is_block[i] = 1
            }
            break
        }
    }
    return after(i)
}

function refuse(i, what, remedy) {
    print place[i] ": " what " is not part of C11, and older compilers reject it; " \
        remedy >unsupported
}

# Reports a construct at token i that only gcc 13 or later accepts.
function check_support(i,    j) {
    if (token[i] == "enum") {
        j = i + 1 + is_word(token[i + 1])
        if (token[j] != ":")
            return
        while (is_word(token[++j]))
            ;
        if (token[j] == "{")
            refuse(i, "an enum with an underlying type", "remove the colon and the type")
    } else if (token[i] == "(") {
        if (token[i + 1] == "." && token[i + 2] == ".")
            refuse(i, "'...' as the only parameter", "add a named parameter before it")
        else if (token[i + 1] == "static" && token[after(i)] == "{")
            refuse(i, "a compound literal with a storage class", "declare a variable instead")
    } else if (token[i] ~ /^(_BitInt|_Float16|__bf16|[0-9][0-9A-Fa-fXx]*[Uu]?(wb|WB)[Uu]?)$/)
        refuse(i, "'" token[i] "'", "use a standard type, such as uint64_t or float")
    else if (token[i] ~ /^__builtin_(stdc_|(clz|ctz|clrsb|ffs|parity|popcount)g$|(add|sub)cl?l?$)/)
        refuse(i, "'" token[i] "'", "write the operation in standard C")
}

BEGIN {
    add_words(forbidden_attributes, "alias constructor destructor ifunc naked section " \
        "symver target_clones weak weakref")
    add_words(type_keywords, "void char short int long float double signed unsigned _Bool")
    add_words(qualifiers, "* const volatile restrict register")
    # Only glibc 2.38 and later declare these functions by default. They are declared here
    # instead, unless the student's file has its own function of that name.
    prototypes["asprintf"] = "int asprintf(char **, const char *, ...);"
    prototypes["vasprintf"] = "int vasprintf(char **, const char *, __builtin_va_list);"
    prototypes["memmem"] = "void *memmem(const void *, unsigned long, const void *, unsigned long);"
    prototypes["mempcpy"] = "void *mempcpy(void *, const void *, unsigned long);"
    prototypes["strcasestr"] = "char *strcasestr(const char *, const char *);"
    prototypes["strchrnul"] = "char *strchrnul(const char *, int);"
    prototypes["strlcat"] = "unsigned long strlcat(char *, const char *, unsigned long);"
    prototypes["strlcpy"] = "unsigned long strlcpy(char *, const char *, unsigned long);"
}

END {
    for (i = 1; i <= count; i = declaration(i))
        ;
    # A function that is only ever declared `inline` gets no definition in C, although
    # it does in C++. Unoptimised code would then fail to link.
    for (i in plain_inline)
        if (!(plain_inline[i] in has_linkage))
            token[i] = "static " token[i]
    for (i = 1; i <= count; i++) {
        word = token[i]
        if (word !~ /^([[{(_0-9]|enum$)/)
            continue
        if (word ~ ATTRIBUTE && token[i + 2] == "(" && (i + 2) in partner)
            filter_attributes(i + 3, partner[i + 2] - 1)
        else if (word == "[" && token[i + 1] == "[" && i in partner)
            rewrite_attributes(i)
        else if (word == "{" && i in partner) {
            if (is_block[i] || token[i - 1] == "(")
                separate_labels(i)
            # Only gcc 13 and later accept {} for scalars and variable-length arrays.
            else if (token[i - 1] token[i + 1] == "=}" && token[i - 3] != "[")
                suffix[i] = "0"
        } else if (!in_system[i])
            check_support(i)
    }
    for (name in prototypes)
        before[1] = before[1] prototypes[name]
    for (i = 1; i <= count; i++)
        printf "%s%s%s", before[i], token[i], i in suffix ? suffix[i] : ""
    printf "%s", pending
}
