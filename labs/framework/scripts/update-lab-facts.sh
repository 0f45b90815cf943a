#!/bin/sh
# update-lab-facts.sh: regenerates the files that describe the repository's labs to make.
#
#     sh update-lab-facts.sh FOLDER
#
# Does nothing if the lab.toml files and their parser are unchanged. It compares checksums,
# because a file can be deleted, or restored with an old timestamp.
set -u
folder=$1 scripts=${0%/*}

checksum=$(cksum labs/*/*.toml labs/course/*.py | cksum)
[ "$checksum" != "$(cat "$folder/checksum" 2>/dev/null)" ] || exit 0

python=$(sh "$scripts/find-python.sh")
"$python" -c 'import tomllib' 2>/dev/null || sh "$scripts/install-packages.sh" python || exit
rm -f "$folder/checksum"
"$python" -B -m labs.course.lab_facts "$folder" && echo "$checksum" >"$folder/checksum"
