#!/bin/sh
# add-lab.sh: unpacks a lab's package into the current folder.
#
#     sh add-lab.sh PACKAGE
#
# Packages have no starter/ folder. If the student has edited any other file that the
# package replaces, that file is first moved to older-package/. Unedited files that no
# package has any more are deleted, and unedited starters are updated.
#
# The package is unpacked and verified in build/ before install-package.sh changes the folder.
set -u
package=$1 scripts=${0%/*}
# shellcheck source=labs/framework/scripts/student-files.sh
. "$scripts/student-files.sh"

fail() { echo "$*" >&2; exit 1; }
fail_to_write() { sh "$scripts/full-disk.sh"; fail "$@"; }

case $package in '~'/*) package=$HOME/${package#*/} ;; esac
downloads=${WSL_DISTRO_NAME:+/mnt/c/Users/NAME}
example="make add-lab PACKAGE=${downloads:-~}/Downloads/dynamo-lab2.tar.gz"
here='make add-lab PACKAGE=dynamo-lab2.tar.gz'
if [ -n "${DYNAMO_CONTAINER:-}" ]; then
    example="$here
The container cannot see your computer's downloads, so move the package into this folder first."
elif [ -z "$downloads" ] && [ ! -d "${HOME:-}/Downloads" ]; then
    example="$here
There is no ~/Downloads on this machine, so copy the package into this folder first."
fi
[ -n "$package" ] || fail "Name the downloaded package: $example"
[ -f "$package" ] || fail "There is no file $package. Name the downloaded package, as in: $example"

new=build/package/files
unchanged='The package was not added, and nothing was changed.'
mkdir -p build && lock build/.setup-lock || fail_to_write "$unchanged"
sh "$scripts/install-package.sh" || fail_to_write "An earlier package is only partly added."
trap 'rm -rf build/package' EXIT
trap 'exit 130' HUP INT TERM
rm -rf build/package && mkdir -p $new || fail_to_write "$unchanged"
if ! errors=$(tar --force-local -xf "$package" -C $new --strip-components=1 --no-same-owner 2>&1); then
    sh "$scripts/full-disk.sh" && fail "$unchanged"
    printf '%s\n' "$errors" | head -n 3 >&2
    fail "Cannot unpack $package, so nothing was changed. Download it again."
fi
set -- "$new"/labs/*/checksums
if [ $# != 1 ] || [ ! -f "$1" ] || [ -e "$new/starter" ]; then
    fail "$package is not a lab's package, or is too old to share a folder. Unpack it in a folder of its own."
fi
# tar accepts an uncompressed archive that is cut off between two files.
[ -f "$new/labs/packed" ] && [ -f "${1%/*}/framework-version" ] &&
    (cd "$new" && sha256sum -c --status) <"$1" 2>/dev/null ||
    fail "$package is incomplete or damaged, so nothing was changed. Download it again."
if [ -e .self-study ] && [ ! -d "$new/labs/solution" ]; then
    fail "This folder already has all labs, and make start updates it. Unpack $package in a folder of its own."
fi

# If the lab is disabled, the checksums of its earlier package are in older-package/.
cat labs/*/checksums "older-package/${1#"$new"/}" 2>/dev/null | cat >build/package/old-checksums &&
    cp "$1" build/package/new-checksums && mv build/package build/pending-package || fail_to_write "$unchanged"
sh "$scripts/install-package.sh" || fail_to_write 'The package is only partly added. The next make adds the rest.'
