#!/bin/sh
# safe-path.sh: prints a path to FOLDER that is safe to use in make rules.
#
#     sh safe-path.sh LINKS FOLDER
#
# White space and make or shell metacharacters in a path would break a rule. If FOLDER
# contains any, the script creates a symbolic link to it in LINKS and prints the path of
# the link.
set -u
folder=${2%/}
folder=${folder#./}
# shellcheck disable=SC2101 # the class is inside a bracket expression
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
