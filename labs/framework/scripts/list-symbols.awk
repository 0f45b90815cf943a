# list-symbols.awk: generates the table of the symbols that the public headers declare.
#
#     gcc -E HEADERS | awk -f ../host/compile/c-tokens.awk -f list-symbols.awk
#
# Prints "SYMBOL HEADER FILE" for each function and constant, such as
# "ring_open dynamo/ring.h ring.c". FILE is the file that should define the symbol. It is
# named after the header, unless a comment at the end of the declaration names another
# file, as in program.h. In lib/, which students do not implement, it is "-".

function directive(text) {}
function can_skip() { return is_system }

# Returns the file name that ends the comment on the line of token i, or "".
function file_in_comment(i,    text, n) {
    n = substr(place[i], index(place[i], ":") + 1)
    while (n-- > 0)
        getline text <path_of[i]
    close(path_of[i])
    if (!sub(/.*;[ \t]*\/[*\/]/, "", text) || !sub(/\.c[ \t\r]*(\*\/[ \t\r]*)?$/, "", text))
        return ""
    sub(/.*[ \t]/, "", text)
    return text ".c"
}

# Prints the line for the name at token `at`, whose declaration ends at token `end`.
function add_symbol(at, end,    name, header, owner) {
    name = token[at]
    if (name in listed || !match(path_of[at], /(dynamo|lib)\/[^\/]*$/))
        return
    listed[name] = 1
    header = substr(path_of[at], RSTART)
    owner = header ~ /^lib/ ? "-" : file_in_comment(end)
    if (owner == "") {
        # These two headers have no file of their own, so the name's prefix decides.
        if (header ~ /\/(program|surroundings)\.h$/)
            owner = substr(name, 1, match(name, /_[^_]*$/) - 1)
        else
            owner = substr(header, length("dynamo/") + 1, length(header) - length("dynamo/.h"))
        owner = owner ".c"
    }
    print name, header, owner
}

# Processes the file-scope declaration that starts at token `first`, and returns the
# index of the next one.
function declaration(first,    i, seen, names, found) {
    for (i = first; i <= count && token[i] != ";"; i = after(i)) {
        seen[token[i]] = 1
        if (token[i] == "{" && token[i - 1] == ")")
            return after(i) # an inline function
        if (token[i] ~ /^[A-Za-z]/ && token[i + 1] ~ ("extern" in seen ? "^([(;,[]$|__attr)" : "^[(]"))
            names[++found] = i
    }
    while (found > 0 && !("static" in seen || "typedef" in seen))
        add_symbol(names[found--], i)
    return i + 1
}

{
    while (located < count)
        path_of[++located] = path
}

END {
    for (i = 1; i <= count; i = declaration(i))
        ;
}
