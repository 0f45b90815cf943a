# list-tests.awk: lists the tests in lab.toml files, ordered by part.
#
#     awk -f list-tests.awk LAB_TOML...
#
# Each line has the test, its part's ID and name, its table ("test" or "ungraded"), "real"
# if it runs real processes, and its step in the handout. Absent values appear as "-".
# A test is either an inline table { name = "...", ... } or a [[test]] table.
BEGIN { FS = "[\"']" }
{ sub(/^[ \t]+/, "") }
FNR == 1 || /^\[/ {
    end_table()
    file = FILENAME
    table = $0
    gsub(/^\[+ *| *\].*/, "", table)
}
match($0, /^[a-z_]+/) { value[substr($0, 1, RLENGTH)] = $2 }
/^real[ \t]*=/ { value["real"] = ($0 ~ /^real[ \t=]*true/) ? "true" : "false" }
/[{]/ { add_inline_tests($0) }
END {
    end_table()
    for (i = 1; i <= parts; i++)
        for (j = 1; j <= tests; j++)
            if (part_of[j] == order[i])
                print name_of[j], labels[order[i]], details_of[j]
}
# Reads a line token by token, because strings and comments may contain braces.
function add_inline_tests(rest,    token, key, fields) {
    while (match(rest, /"([^"\\]|\\.)*"|'[^']*'|[a-z_]+|[}]|#.*/)) {
        token = substr(rest, RSTART, RLENGTH)
        rest = substr(rest, RSTART + RLENGTH)
        if (token == "}") {
            add_test(fields, "test")
            split("", fields)
        } else if (token ~ /^(true|false)$/)
            fields[key] = token
        else if (token ~ /^["']/)
            fields[key] = substr(token, 2, length(token) - 2)
        else
            key = token
    }
}
function add_part(id, name) {
    if ((file, id) in labels)
        return
    labels[file, id] = id " " (name == "" ? id : name)
    order[++parts] = file SUBSEP id
}
# The default for `real` is that of Test.is_real in labs/course/lab.py.
function add_test(test, kind,    real) {
    name_of[++tests] = test["name"]
    part_of[tests] = file SUBSEP test["part"]
    real = ("real" in test) ? (test["real"] == "true") : (test["name"] ~ /^Real/)
    details_of[tests] = kind " " (real ? "real" : "-") " " (test["step"] == "" ? "-" : test["step"])
}
function end_table() {
    if (table == "part")
        add_part(value["id"], value["name"])
    if (table == "test" || table == "ungraded") {
        add_part(value["part"], value["part_name"])
        add_test(value, table)
    }
    split("", value)
}
