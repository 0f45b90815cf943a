#!/bin/sh
# after-unpack.sh: readies a package that was just unpacked, perhaps over an older one.
#
#     sh labs/scripts/after-unpack.sh BUILD
#
# The package has the starter's files in labs/starter, since starter/ is the student's:
# only files that are missing there are copied. In the project there is nothing to do.
set -u
build=$1
[ -f labs/packed ] || exit 0

for file in labs/starter/*; do
    own=starter/${file##*/}.c
    if [ ! -e "$own" ] && [ ! -L "$own" ]; then
        mkdir -p starter && cp "$file" "$own" && echo "$own is new: you write it." || exit
    fi
done
cmp -s labs/packed "$build/packed" && exit

# Every file of a package has the same date, so make would not build anything again.
[ ! -d "$build" ] || find "$build" -mindepth 1 -maxdepth 1 ! -name grades -exec rm -rf {} +
# Sources that only the older package had would be compiled too.
find labs tests -type f \( -name '*.[ch]' -o -name '*.cc' \) | grep -vxFf labs/packed |
    while IFS= read -r file; do
        [ -d older-package ] || echo 'Files that only the older package had are in older-package/ now.'
        mkdir -p "older-package/${file%/*}" && mv "$file" "older-package/$file"
    done
# Git ignores this folder, and a student's own .gitignore is not overwritten.
mkdir -p "$build" && echo '*' >"$build/.gitignore" && cp labs/packed "$build/packed"
