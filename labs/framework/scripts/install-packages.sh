#!/bin/sh
# install-packages.sh: installs any missing Debian packages from the given sections of
# packages.txt.
#
#     sh labs/framework/scripts/install-packages.sh [--check|--list] SECTION...
#
# The sections are listed at the top of that file.
#
# Does nothing if all packages are installed. If it cannot install them (the system is
# not Debian, or the user has neither root nor sudo), it lists the missing packages and
# exits with status 1. --check reports missing packages without installing them. --list
# prints the packages in the sections.
set -u
mode=install
case ${1:-} in --*)
    mode=${1#--}
    shift
    ;;
esac
: "${1:?usage: install-packages.sh SECTION...}"
list=$(dirname "$0")/../../packages.txt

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
use_container='open the folder in a container, as described in README.md'

has_header() {
    compiler=gcc
    [ "$1" = c ] || compiler=g++
    ! command -v $compiler || echo "#include <$2>" | $compiler -x "$1" -M -
}

# Succeeds if this system has the equivalent of the Debian package $1. Packages that no
# build needs are not checked.
has_equivalent() {
    case $1 in
    gcc | g++ | make | pandoc) command -v "$1" ;;
    binutils) command -v objcopy ;;
    python3) [ -x /usr/bin/python3 ] ;;
    libc6-dev) has_header c gnu/libc-version.h ;;
    libssl-dev) has_header c openssl/md5.h ;;
    libmsgpuck-dev) has_header c msgpuck.h ;;
    uthash-dev) has_header c uthash.h ;;
    libseccomp-dev) has_header c seccomp.h ;;
    liblmdb-dev) has_header c lmdb.h ;;
    libuv1-dev) has_header c uv.h ;;
    libhiredis-dev) has_header c hiredis/hiredis.h ;;
    libedit-dev) has_header c histedit.h ;;
    libgtest-dev) has_header c++ gtest/gtest.h ;;
    libgmock-dev) has_header c++ gmock/gmock.h ;;
    nlohmann-json3-dev) has_header c++ nlohmann/json_fwd.hpp ;;
    libtomlplusplus-dev) has_header c++ toml++/toml.h ;;
    *) unchecked="$unchecked $1" ;;
    esac >/dev/null 2>&1
}

if ! command -v dpkg-query >/dev/null; then
    missing='' unchecked=''
    for package in $wanted; do
        has_equivalent "$package" || missing="$missing $package"
    done
    # Some distributions package the sanitizers separately from gcc.
    if command -v gcc >/dev/null && ! echo 'int main(void) { return 0; }' |
        gcc -fsanitize=address,undefined -x c - -o /dev/null 2>/dev/null; then
        missing="$missing libasan libubsan"
    fi
    if [ -n "$missing" ]; then
        echo "This system lacks the equivalents of these Debian packages:$missing." \
            "Install them, or $use_container." >&2
        exit 1
    fi
    [ "$mode" = check ] || [ -z "$unchecked" ] ||
        echo "This command also needs the equivalents of these Debian packages:$unchecked." >&2
    exit 0
fi

# make -j may run this script twice in parallel, so serialize the runs with a lock. If
# another program holds apt's lock, apt-get waits for up to five minutes.
exec 9<"$list"
[ "$mode" = install ] && command -v flock >/dev/null && flock 9
there=$(dpkg-query -W -f '${Package}=${db:Status-Status} ' $wanted 2>/dev/null)
missing=
for package in $wanted; do
    case " $there" in *" $package=installed "*) ;; *) missing="$missing $package" ;; esac
done
missing=$(installable $missing)
[ -z "$missing" ] && exit 0

# Exits if apt's package lists have been downloaded, but lack a missing package.
require_available() {
    apt_has make || return 0
    missing=$(installable $missing)
    unavailable=
    for package in $missing; do
        apt_has "$package" || unavailable="$unavailable $package"
    done
    [ -n "$unavailable" ] || return 0
    echo "This command needs Debian 12, Ubuntu 24.04 or later: apt cannot find$unavailable." \
        "Update your system and its package lists, or $use_container." >&2
    exit 1
}

sudo=sudo
[ "$(id -u)" -ne 0 ] || sudo=
may_install() {
    [ "$mode" = install ] || return
    [ -z "$sudo" ] || { command -v sudo && { true </dev/tty || sudo -n true; }; }
}
if ! (may_install) >/dev/null 2>&1; then
    [ "$mode" = check ] || require_available
    echo "These Debian packages are missing:$missing. Install them with:" \
        "${sudo:+sudo }apt-get install$missing" >&2
    exit 1
fi
echo "Installing:$missing"
export DEBIAN_FRONTEND=noninteractive
# The package lists may be missing or stale. If the installation fails, update them and
# retry.
install() {
    $sudo env DEBIAN_FRONTEND=noninteractive \
        apt-get -o DPkg::Lock::Timeout=300 install -y -qq --no-install-recommends \
        $missing >"$log" 2>&1
}
log=$(mktemp)
trap 'rm -f "$log"' EXIT
if ! install; then
    $sudo apt-get update -qq >>"$log" 2>&1 && require_available
    if ! install; then
        cat "$log" >&2
        echo "apt-get could not install:$missing (see its output above)." >&2
        exit 1
    fi
fi
