#!/bin/sh
# package-stamps.sh: maintains the stamps that record a successful check of packages.
#
#     sh package-stamps.sh write STAMP
#     sh package-stamps.sh stale STAMP...     prints those that are no longer valid
#
# The build folder can outlive a container or a conda environment, so each stamp holds a
# fingerprint of the installed packages. Every make command runs this script, so it must be fast.
set -u
mode=$1
shift
[ $# != 0 ] || exit 0

compiler=$(command -v gcc)
conda=${compiler%/bin/gcc}
if [ -d "$conda/conda-meta" ]; then
    tools="the conda environment $conda"
    state=$(stat -c %y "$conda/conda-meta")
else
    tools="the system's tools"
    state=$(stat --printf '%y ' /var/lib/dpkg/status /usr/bin /usr/include 2>/dev/null)
fi
state="$state $(gcc -dumpversion 2>/dev/null)"

if [ "$mode" = stale ]; then
    grep -LxF "$tools|$state" "$@"
    exit 0
fi
# Most commands write several stamps, so only the one that they share prints the warning.
if [ "${1##*/}" = deps-student ] && [ -s "$1" ] && IFS='|' read -r before _ <"$1" && [ "$before" != "$tools" ]; then
    echo "The last build used $before, and this one uses $tools. If it fails, run make clean." >&2
fi
echo "$tools|$state" >"$1"
