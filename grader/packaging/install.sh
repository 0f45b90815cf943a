#!/bin/sh
# install.sh: installs the dynamo-labs command and its files under PREFIX, or removes them.
#
#     sh install.sh PREFIX
#     sh install.sh --staged PREFIX
#     sh install.sh --remove PREFIX
#
# This script builds nothing. The installed command builds the kit on demand for each user.
# The files contain the solutions, so they are private in a user's own prefix. With --staged, they
# are for a package, and always readable.
set -eu
remove=
staged=
case $1 in
--remove) remove=1 && shift ;;
--staged) staged=1 && shift ;;
esac
case $1 in
'~'/*) prefix=$HOME/${1#*/} ;; # some shells do not expand ~ after PREFIX=
/*) prefix=$1 ;;
*) prefix=$PWD/$1 ;;
esac
files=$prefix/share/dynamo-labs
program=$prefix/bin/dynamo-labs
if [ -n "$remove" ]; then
    rm -rf "$files" "$program"
    exit
fi
umask 022
mkdir -p "$prefix/bin" "$prefix/share" 2>/dev/null && [ -w "$prefix/bin" ] && [ -w "$prefix/share" ] || {
    echo "install.sh: cannot write to $prefix; use sudo or PREFIX=~/.local" >&2
    exit 1
}
cd "$(dirname "$0")/../.."
rm -rf "$files.new"
mkdir -m 700 "$files.new"
# Omit the kit's own tests, but keep the solutions that serve as example submissions.
tar -c --exclude=__pycache__ --exclude='.*_cache' --exclude='test_*.py' --exclude='*.orig' --exclude='*~' \
    --exclude=grader/tests --exclude=handouts/tests --exclude=tests/kit --exclude=tests/measure --exclude=tests/verdicts \
    --exclude=tests/prove.py --exclude=tests/step_results.py --exclude=tests/thorough.py --exclude=tests/support.py \
    --exclude=tests/builds.py --exclude=tests/run_folder.py --exclude=tests/prerequisites.py \
    --exclude='tests/solutions/alternatives/lab[2-5]*' --exclude=tests/solutions/mechanical --exclude=tests/solutions/optimised \
    Makefile LICENSE .clang-format .devcontainer .gitattributes grader handouts labs solution starter tests |
    tar -x -m --no-same-owner -C "$files.new"
if [ -z "$staged" ] && sh grader/packaging/is-own-prefix.sh "$prefix"; then
    chmod -R u=rwX,go= "$files.new"
    # After sudo, the prefix's owner must still be able to read the files.
    [ "$(id -u)" != 0 ] || chown -R --reference="$prefix/" "$files.new"
else
    chmod -R u=rwX,go=rX "$files.new"
fi
rm -rf "$files"
mv "$files.new" "$files"
cp grader/packaging/dynamo-labs "$program.new"
chmod 755 "$program.new"
mv "$program.new" "$program"
echo "Installed: $program"
