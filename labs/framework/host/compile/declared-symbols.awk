# declared-symbols.awk: reads the kit's table of symbols (see scripts/list-symbols.awk).
# The variable `kit` must name the kit's build folder.
#
#   contract_of[name]        The header in dynamo/ that declares the symbol.
#   owner_of[name]           The stem of the file that should define it, such as "ring".
#   library_header_of[name]  The header in lib/ that declares the symbol.

function read_declared_symbols(path,    text, fields) {
    while ((getline text <path) > 0) {
        split(text, fields, " ")
        if (sub(/\.c$/, "", fields[3])) {
            contract_of[fields[1]] = fields[2]
            owner_of[fields[1]] = fields[3]
        } else
            library_header_of[fields[1]] = fields[2]
    }
    if (close(path) != 0)
        exit 1
}

BEGIN { read_declared_symbols(kit "/declared-symbols") }
