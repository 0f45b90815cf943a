# list-tests.awk: lists the tests in lab.toml files, ordered by part.
#
#     awk -f list-tests.awk LAB_TOML...
#
# Each line has the test, its part's ID and name, and its table: "test" or "ungraded".
BEGIN { FS = "[\"']" }
FNR == 1 || /^\[/ {
    end_table()
    file = FILENAME
    table = $0
    gsub(/^\[+|\].*/, "", table)
}
match($0, /^[a-z_]+/) { value[substr($0, 1, RLENGTH)] = $2 }
END {
    end_table()
    for (i = 1; i <= parts; i++)
        printf "%s", lines[order[i]]
}
function add_part(id, name) {
    if ((file, id) in names)
        return
    names[file, id] = name == "" ? id : name
    order[++parts] = file SUBSEP id
}
function end_table(    id) {
    if (table == "part")
        add_part(value["id"], value["name"])
    if (table == "test" || table == "ungraded") {
        id = value["part"]
        add_part(id, value["part_name"])
        lines[file, id] = lines[file, id] value["name"] " " id " " names[file, id] " " table "\n"
    }
    split("", value)
}
