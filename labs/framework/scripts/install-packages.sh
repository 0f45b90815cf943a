#!/bin/sh
# install-packages.sh: installs any missing Debian packages from the given sections of
# packages.txt.
#
#     sh labs/framework/scripts/install-packages.sh [--check|--list] SECTION...
#
# The sections are listed at the top of that file.
#
# Does nothing if the tools and libraries work, however they were installed. If it cannot
# install the missing ones (the system is not Debian, or the user has neither root nor
# sudo), it lists them and exits with status 1. --check reports missing packages without
# installing them. --list prints the packages in the sections.
#
# FAILURE_MARK may name a file that records a failure. Later runs with the same file then
# fail silently, so that parallel make jobs neither repeat the message nor call sudo again.
# shellcheck disable=SC2086 # lists of packages are split on purpose
set -u
mode=install
case ${1:-} in --*)
    mode=${1#--}
    shift
    ;;
esac
: "${1:?usage: install-packages.sh SECTION...}"
scripts=$(dirname "$0")
list=$scripts/../../packages.txt

wanted=$(awk -v sections=" $* " '
    /^#/ || NF == 0 { next }
    /^\[/ { on = index(sections, " " substr($1, 2, length($1) - 2) " "); next }
    on && !seen[$1]++ { print $1 }' "$list")
if [ -z "$wanted" ]; then
    echo "install-packages.sh: packages.txt has no section [$*]" >&2
    exit 1
fi
# Debian 13 does not have this package. Only the similarity report needs it.
optional=similarity-tester
apt_has() { apt-cache madison "$1" 2>/dev/null | grep -q .; }

# Prints the given packages, without the optional one if it cannot be installed.
installable() {
    for package; do
        if [ "$package" = $optional ]; then
            [ "$mode" != check ] || continue
            apt_has "$package" || ! apt_has make || continue
        fi
        printf ' %s' "$package"
    done
}

if [ "$mode" = list ]; then
    installable $wanted | xargs -n 1
    exit
fi
use_conda='use the conda environment that README.md describes, which needs no root'
python=$(sh "$scripts/find-python.sh")
# shellcheck source=labs/framework/scripts/probe-packages.sh
. "$scripts/probe-packages.sh"

fail() {
    [ $# = 0 ] || echo "$*" >&2
    [ -z "${FAILURE_MARK:-}" ] || : >"$FAILURE_MARK"
    exit 1
}

# make -j may run this script twice in parallel, so serialize the runs with a lock.
exec 9<"$list"
[ "$mode" = install ] && command -v flock >/dev/null && flock 9
[ ! -e "${FAILURE_MARK:-}" ] || exit 1

if echo "$wanted" | grep -qx python3 &&
    [ "$("$python" -c 'import sys; print(sys.version_info < (3, 11))' 2>/dev/null)" = True ]; then
    fail "This command needs Python 3.11 or later, but $python is older. Select another with PY=, or $use_conda."
fi

# A conda environment's compiler cannot use the system's libraries.
compiler=$(command -v gcc)
conda=${compiler%/bin/gcc} manager=none installed=
if [ -d "$conda/conda-meta" ]; then
    manager=conda
elif command -v dpkg-query >/dev/null; then
    manager=apt # asking dpkg is much faster than probing
    installed=$(dpkg-query -W -f '${Package}=${db:Status-Status} ' $wanted 2>/dev/null)
fi
missing='' unchecked='' libraries=''
for package in $wanted; do
    case " $installed" in *" $package=installed "*) continue ;; esac
    probe "$package"
    case $?:$manager:$package in
    1:conda:libmsgpuck-dev | 1:conda:uthash-dev) libraries="$libraries $package" ;;
    1:* | 2:apt:*) missing="$missing $package" ;;
    2:none:*) unchecked="$unchecked $package" ;;
    esac
done
if [ -n "$libraries" ] && [ "$mode" = install ]; then
    "$python" "$scripts/fetch_library.py" $libraries "$conda" || fail
fi
missing=$(installable $missing)
if [ -z "$missing" ]; then
    [ "$mode" = check ] || [ -z "$unchecked" ] ||
        echo "This command also needs the equivalents of these Debian packages:$unchecked." >&2
    exit 0
fi
case $manager in
conda)
    fail "The conda environment $conda lacks the equivalents of these Debian packages:$missing." \
        "Update it from labs/environment.yml, or deactivate it."
    ;;
none)
    case "$missing " in *' gcc '*) missing="$missing libasan libubsan" ;; esac
    fail "This system lacks the equivalents of these Debian packages:$missing. Install them, or $use_conda."
    ;;
esac

# Exits if apt's package lists have been downloaded, but lack a missing package.
require_available() {
    apt_has make || return 0
    unavailable=
    for package in $(installable $missing); do
        apt_has "$package" || unavailable="$unavailable $package"
    done
    [ "$unavailable" != ' ruff' ] ||
        fail 'apt has no ruff before Debian 14. Install micromamba, which make then uses to install ruff.'
    [ -z "$unavailable" ] ||
        fail "apt cannot find$unavailable. Update its package lists, upgrade to Debian 14, or $use_conda."
}

sudo=sudo
[ "$(id -u)" -ne 0 ] || sudo=
may_install() {
    [ "$mode" = install ] || return
    [ -z "$sudo" ] || { command -v sudo && { true </dev/tty || sudo -n true; }; }
}
if ! (may_install) >/dev/null 2>&1; then
    [ "$missing" != " $optional" ] || exit 0
    [ "$mode" = check ] || require_available
    fail "These Debian packages are missing:$missing. Either $use_conda, or install them with:" \
        "${sudo:+sudo }apt-get install$missing"
fi
echo "Installing:$missing"
log=$(mktemp)
trap 'rm -f "$log"' EXIT
# This is one command, so that sudo asks only once. The package lists may be missing or
# stale, so it retries after updating them.
# shellcheck disable=SC2016
$sudo env DEBIAN_FRONTEND=noninteractive optional="$optional" sh -c '
    install() { apt-get -o DPkg::Lock::Timeout=300 install -y -qq --no-install-recommends "$@"; }
    install "$@" && exit
    apt-get update -qq
    apt-cache madison "$optional" | grep -q . || set -- $(printf "%s\n" "$@" | grep -vx "$optional")
    install "$@"' sh $missing >"$log" 2>&1 && exit
require_available
cat "$log" >&2
fail "Could not install:$missing. Fix the error above, or $use_conda."
