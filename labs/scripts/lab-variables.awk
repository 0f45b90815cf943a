# lab-variables.awk: generates the Makefile's per-lab variables from the lab.toml files.
#
#     awk -f labs/scripts/lab-variables.awk labs/lab1-ring/lab.toml ...
#
# The lists `files`, `needs` and `store_files` may span multiple lines.
FNR == 1 {
    split(FILENAME, path, "/")
    lab = path[2]
    key = ""
    sub(/-.*/, "", lab)
    printf "labs += %s\nfolder_%s := %s\n", lab, lab, path[2]
}
/^\[/ { key = "done" }
key == "done" { next }
/^store *=/ {
    split($0, quoted, "\"")
    printf "store_%s := %s\n", lab, quoted[2]
}
/^(files|needs|store_files) *=/ {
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
