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
if [ "$mode" = list ]; then
    echo "$wanted"
    exit
fi
if ! command -v dpkg-query >/dev/null; then
    missing=
    for tool in gcc g++ make binutils; do
        case " $(echo $wanted) " in *" $tool "*) ;; *) continue ;; esac
        [ "$tool" != binutils ] || tool=objcopy
        command -v "$tool" >/dev/null || missing="$missing $tool"
    done
    [ "$mode$missing" != check ] || exit 0
    echo "Packages can only be installed automatically on Debian. Install the" \
        "equivalents of these Debian packages:" $wanted >&2
    [ -z "$missing" ] && exit 0
    echo "Missing programs:$missing" >&2
    exit 1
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
[ -z "$missing" ] && exit 0

sudo=sudo
[ "$(id -u)" -ne 0 ] || sudo=
may_install() {
    [ "$mode" = install ] || return
    [ -z "$sudo" ] || { command -v sudo && { true </dev/tty || sudo -n true; }; }
}
if ! (may_install) >/dev/null 2>&1; then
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
    $sudo apt-get update -qq >>"$log" 2>&1
    if ! install; then
        cat "$log" >&2
        echo "apt-get could not install:$missing (see its output above)." >&2
        exit 1
    fi
fi
