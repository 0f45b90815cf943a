# current-names.awk: translates the former test names in a GoogleTest filter.
#
#     FILTER='Old.Name:Suite.*' awk -f current-names.awk labs/lab1-ring/history.toml ...
#
# An old name is replaced. A pattern is kept, and followed by the tests that matched it
# only under an old name.
BEGIN { FS = "\"" }
/^"[^"]*"[ \t]*=[ \t]*"/ { former[++count] = $2; renamed[$2] = $4 }

function current(name,    i) {
    for (i = 0; i < count && name in renamed; i++)
        name = renamed[name]
    return name
}

function translate(pattern,    regex, i) {
    if (pattern !~ /[*?]/ || pattern ~ /[^A-Za-z0-9_.*?]/)
        return current(pattern)
    regex = "^" pattern "$"
    gsub(/[.]/, "[.]", regex)
    gsub(/[*]/, ".*", regex)
    gsub(/[?]/, ".", regex)
    for (i = 1; i <= count; i++)
        if (former[i] ~ regex && current(former[i]) !~ regex)
            pattern = pattern ":" current(former[i])
    return pattern
}

END {
    rest = ENVIRON["FILTER"]
    while ((end = match(rest, /[:-]/)) > 0) {
        printf "%s%s", translate(substr(rest, 1, end - 1)), substr(rest, end, 1)
        rest = substr(rest, end + 1)
    }
    print translate(rest)
}
