#!/bin/sh
# safe-path.sh: a name of a folder that make's rules can have.
#
#     sh safe-path.sh LINKS FOLDER
#
# Blanks, and what means something to make or the shell, would take a rule apart. A folder
# with such a name gets a link in LINKS, and the link's name is printed.
set -u
folder=${2%/}
folder=${folder#./}
case $folder in
-* | *[]\[[:space:]\"\'\`\$\#%\\:=,*?~\;\&\|\<\>\(\)\!{}]*) ;;
*)
    printf '%s\n' "$folder"
    exit
    ;;
esac
case $folder in /*) place=$folder ;; *) place=$PWD/$folder ;; esac
name=$(printf '%s' "${folder##*/}" | LC_ALL=C tr -c 'A-Za-z0-9_.' _)
link=$1/$name-$(printf '%s' "$place" | cksum | cut -d ' ' -f 1)
if [ "$(readlink "$link")" != "$place" ]; then
    mkdir -p "$1" && ln -sfn "$place" "$link" || exit
fi
printf '%s\n' "$link"
