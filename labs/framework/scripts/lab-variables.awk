# lab-variables.awk: generates the Makefile's per-lab variables from the lab.toml files.
#
#     awk -f labs/framework/scripts/lab-variables.awk labs/lab1-ring/lab.toml ...
#
# Scripts read these variables through lab_value in student-files.sh. Lists, except for
# a part's `files`, may span multiple lines. The default limits are those of labs/course/lab.py.
FNR == 1 {
    split(FILENAME, path, "/")
    lab = path[2]
    key = ""
    sub(/-.*/, "", lab)
    printf "labs += %s\nfolder_%s := %s\n", lab, lab, path[2]
    printf "source_kb_%s := 256\nsplit_files_%s := 500\n", lab, lab
}
# TOML also allows single quotes, indentation and Windows line endings.
{
    gsub(/'/, "\"")
    gsub(/[\t\r]/, " ")
    sub(/^ +/, "")
}
/^([a-z]+_kb|attachments_max|entries|split_files) *=/ {
    split($0, words, /[ =#]+/)
    gsub(/_/, "", words[2])
    printf "%s_%s := %d\n", words[1], lab, words[2]
}
key == "done" && /^files *=/ {
    part_files = $0
    gsub(/^[^=]*=|#.*|[][",]/, " ", part_files)
}
/^optional *= *true/ { is_optional = 1 }
is_optional && part_files != "" {
    printf "optional_files +=%s\n", part_files
    part_files = ""
}
/^\[/ {
    key = "done"
    part_files = ""
    is_optional = 0
    in_program = /^\[\[ *program *\]\]/
}
in_program && /^name *=/ {
    split($0, quoted, "\"")
    printf "declared_programs += %s:%s\n", quoted[2], lab
}
/^anchor *= *"puzzles"/ { printf "graded_puzzles_%s := yes\n", lab }
key == "done" { next }
/^store *=/ {
    split($0, quoted, "\"")
    printf "store_%s := %s\n", lab, quoted[2]
}
/^(files|needs|given|store_files|side_trips) *=/ {
    key = $1
    sub(/=.*/, "", key)
    names = ""
    sub(/^[^=]*=/, "")
}
key != "" {
    sub(/#.*/, "")
    names = names " " $0
    if (names ~ /\]/) {
        gsub(/[][",]/, " ", names)
        gsub(/  +/, " ", names)
        printf "%s_%s :=%s\n", key, lab, names
        key = ""
    }
}
