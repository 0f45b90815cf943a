#!/bin/sh
# after-unpack.sh: sets up a newly unpacked package, which may have overwritten an older
# version.
#
#     sh labs/framework/scripts/after-unpack.sh BUILD
#
# A package ships its starter files in labs/starter so that unpacking never overwrites
# the student's work in starter/. This script copies only the files that starter/ lacks.
# It does nothing in the full repository.
set -u
build=$1
[ -f labs/packed ] || exit 0

for file in labs/starter/*; do
    case $file in
    */answers.md.in) own=starter/answers.md work=answers ;;
    *) own=starter/${file##*/}.c work=code ;;
    esac
    if [ ! -e "$own" ] && [ ! -L "$own" ]; then
        mkdir -p starter && cp "$file" "$own" && echo "$own is new. Write your $work there." || exit
    fi
done
# Copying starter/ from an earlier lab also brings that lab's questions.
lab_of() { sed -n '1s/.*# Written answers for \(lab[0-9a-z]*\).*/\1/p' "$1" 2>/dev/null; }
found=$(lab_of starter/answers.md) wanted=$(lab_of labs/starter/answers.md.in)
if [ -n "$found" ] && [ -n "$wanted" ] && [ "$found" != "$wanted" ]; then
    echo "starter/answers.md is for $found. Move it out of starter/ and run make again to get the questions for $wanted."
fi
cmp -s labs/packed "$build/packed" && exit

# All files in a package have the same fixed timestamp, so make cannot detect changes.
# Delete the build outputs to force a rebuild.
[ ! -d "$build" ] || find "$build" -mindepth 1 -maxdepth 1 ! -name grades -exec rm -rf {} +
# Move sources left over from the older package out of the way, or make would compile
# them.
find labs tests -type f \( -name '*.[ch]' -o -name '*.cc' \) | grep -vxFf labs/packed |
    while IFS= read -r file; do
        [ -d older-package ] || echo 'Moved obsolete files from the old package to older-package/.'
        mkdir -p "older-package/${file%/*}" && mv "$file" "older-package/$file"
    done
# Put a .gitignore inside the build directory, which avoids overwriting the student's
# own .gitignore.
mkdir -p "$build" && echo '*' >"$build/.gitignore" && cp labs/packed "$build/packed"
