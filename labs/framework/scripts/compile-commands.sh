#!/bin/sh
# compile-commands.sh: prints a compilation database, which editors use to index the code.
#
#     sh compile-commands.sh "C COMMAND" "C++ COMMAND" <LIST_OF_FILES
#
# Recording a build would not work, because it compiles most files through unity builds
# or from preprocessed copies.
set -u

escape() { LC_ALL=C sed 's/[\\"]/\\&/g'; }
# shellcheck disable=SC2086 # the command is split on purpose
as_strings() { printf '%s\n' $1 | escape | sed 's/.*/"&", /' | tr -d '\n'; }

directory=$(pwd -P | escape) c=$(as_strings "$1") cxx=$(as_strings "$2") separator=
echo '['
escape | while IFS= read -r file; do
    case $file in *.cc) command=$cxx ;; *) command=$c ;; esac
    printf '%s{"directory": "%s", "file": "%s", "arguments": [%s"-c", "%s"]}\n' \
        "$separator" "$directory" "$file" "$command" "$file"
    separator=,
done
echo ']'
