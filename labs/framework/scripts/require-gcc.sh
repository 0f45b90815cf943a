#!/bin/sh
# require-gcc.sh: fails if the gcc in PATH is too old. It succeeds if there is no gcc,
# because install-packages.sh then installs one.
set -u
required=16
version=$(gcc -dumpversion 2>/dev/null)
major=${version%%.*}
case $major in '' | *[!0-9]*) exit 0 ;; esac
[ "$major" -lt $required ] || exit 0
echo "The labs need GCC $required or later, but $(command -v gcc) is version $major. Put a newer gcc and g++" \
    "first in PATH, or use the conda environment that README.md describes." >&2
exit 1
