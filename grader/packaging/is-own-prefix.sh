#!/bin/sh
# is-own-prefix.sh: succeeds if an installation in PREFIX is for one user, and fails if it is
# system-wide. PREFIX must exist.
#
#     sh is-own-prefix.sh PREFIX
prefix=$(readlink -f "$1")
home=$(readlink -f "${HOME:-/}")
case $prefix/ in
"$home"/*) exit 0 ;;
/usr/* | /opt/*) exit 1 ;;
esac
[ "$(id -u)" != 0 ] || [ "$(stat -c %u "$prefix")" != 0 ]
