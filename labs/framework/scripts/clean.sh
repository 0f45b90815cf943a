#!/bin/sh
# clean.sh: deletes the build products in BUILD, and lists what remains.
#
#     sh clean.sh BUILD [PRODUCT...]
#
# BUILD also holds files that cannot be rebuilt, such as grades, hand-in archives and the
# data of clusters, and users can choose their names. This script therefore deletes only
# the names that it knows. Add new build products to the list, or pass their names.
set -u
[ -d "$1" ] || exit 0
cd -- "$1" || exit
shift

# An update can leave behind products that only the previous release builds.
outdated='former-includes labs.mk'
for product in "$@" $outdated *.[ao] *.stamp compile_commands.json confine cross deb deps-* diagrams \
    dynamo-load dynamo-node examples export export-* failures fuzz handin handouts install-failed-* \
    judge judge-compiled kit lab-facts linked package packaged-files plain practice progress-*.log* \
    progress-failures puzzles pycache reference starter unfinished; do
    [ ! -e "$product" ] || [ -e "$product/cluster.json" ] || rm -rf "./$product" || exit
done
# Keep the record of the student's progress (see next-step.sh).
[ ! -d hosts ] || find hosts/ -mindepth 1 -depth ! -path 'hosts/*/finished/*' ! -path 'hosts/*/failures/last-run' \
    \( ! -type d -o -empty \) -delete || exit
rmdir hosts 2>/dev/null

kept=$(find . -mindepth 1 -maxdepth 1 ! -name '.*' ! -name hosts ! -name current-lab ! -name original ! -name packed \
    -printf '%P\n' | LC_ALL=C sort | paste -sd ' ')
[ -z "$kept" ] || printf 'Kept in %s/: %s\n' "${PWD##*/}" "$kept"
