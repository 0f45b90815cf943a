#!/bin/sh
# whose-files.sh: prints which source folder is being tested.
#
#     sh whose-files.sh FOLDER LAB:FILE...
#
# If FOLDER is the reference solution, it also points out edits to starter/FILE.
set -u
folder=${1%/}
shift
if [ "$folder" != solution ]; then
    printf 'Testing the files in %s/.\n' "$folder"
    exit
fi
echo 'Testing the reference solution in solution/.'
# Comparing with the upstream branch also finds edits that were committed.
if ! base=$(git merge-base HEAD '@{upstream}' 2>/dev/null || git rev-parse --verify HEAD 2>/dev/null); then
    echo "To test starter/ instead, run: make test-${1%:*} SRC=starter"
    exit
fi
for each; do
    git diff --quiet "$base" -- "starter/${each#*:}" ||
        echo "You have edited starter/${each#*:}, which this run ignores." \
            "To test it, run: make test-${each%:*} SRC=starter"
done
