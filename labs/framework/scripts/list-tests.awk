# list-tests.awk: lists the tests in lab.toml files, ordered by part.
#
#     awk -f list-tests.awk LAB_TOML...
#
# Each line has the test, its part's ID and name, and its table: "test" or "ungraded".
# A test is either a line of the form { name = "...", ... } or a [[test]] table.
BEGIN { FS = "[\"']" }
FNR == 1 || /^\[/ {
    end_table()
    file = FILENAME
    table = $0
    gsub(/^\[+|\].*/, "", table)
}
match($0, /^[a-z_]+/) { value[substr($0, 1, RLENGTH)] = $2 }
/^[ \t]*[{]/ { add_test(inline("name"), inline("part"), "test") }
END {
    end_table()
    for (i = 1; i <= parts; i++)
        for (j = 1; j <= tests; j++)
            if (part_of[j] == order[i])
                print name_of[j], labels[order[i]], table_of[j]
}
# Returns the string that the inline table on this line has for `key`.
function inline(key,    quoted) {
    if (match($0, "[{,][ \t]*" key "[ \t]*="))
        split(substr($0, RSTART), quoted)
    return quoted[2]
}
function add_part(id, name) {
    if ((file, id) in labels)
        return
    labels[file, id] = id " " (name == "" ? id : name)
    order[++parts] = file SUBSEP id
}
function add_test(name, id, kind) {
    name_of[++tests] = name
    part_of[tests] = file SUBSEP id
    table_of[tests] = kind
}
function end_table() {
    if (table == "part")
        add_part(value["id"], value["name"])
    if (table == "test" || table == "ungraded") {
        add_part(value["part"], value["part_name"])
        add_test(value["name"], value["part"], table)
    }
    split("", value)
}
