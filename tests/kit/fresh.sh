#!/bin/sh
# fresh.sh: checks that the kit works on a minimal Debian system with only git and make
# installed.
#
#     sh tests/kit/fresh.sh [FOLDER]      (as root; needs about 3 GB; default: build/fresh-SUITE)
#
# Creates a minimal Debian system with debootstrap, adds git and make, clones this
# repository into it, and runs `make grade` and `make test-all`: first as root, then in a
# second clone as a user with sudo. The `installs` target runs tests/kit/installs.sh, as
# root only.
#
# Three targets start from a clean copy of the system. `manual` runs the first example of
# the instructor's manual. `gradescope` sets up and runs the autograder of each lab.
# `conda` runs tests/kit/conda.sh as a user without sudo, before and after the system gets
# its own gcc. It runs only on request, and needs the packages from `make handout`.
#
# MODES selects how the system is entered. `pivot` uses pivot_root, so namespaces work
# as they do on a real machine. `chroot` uses chroot, where namespaces are unavailable
# and the sandbox falls back to its reduced level. Neither mode mounts a cgroup file
# system.
#
# If MODES is unset, everything runs in pivot mode. Root then repeats the make targets
# in a chroot, with the clone under a /root of mode 700, which mimics a new user working
# in a container.
#
# The default system is Debian 14, which has GCC 16. Its `packages` target runs
# tests/kit/packages.sh on the student packages from `make handout`, and `arm` tests the
# cross-compiled binaries under QEMU, once and as root. SUITE=bookworm selects Debian 12, which
# stands in for Gradescope's image, and runs only `gradescope` by default.
set -eu
suite=${SUITE:-forky}
folder=build/fresh-$suite
case $suite in
bookworm) users=root targets=gradescope ;;
*) users='student root' targets='manual packages grade test-all arm installs' ;;
esac
folder=$(realpath -m "${1:-$folder}")
modes=${MODES:-pivot chroot}
users=${USERS:-$users}
targets=${TARGETS:-$targets}
here=$(cd "$(dirname "$0")/../.." && pwd)

[ "$(id -u)" -eq 0 ] || {
    echo "fresh.sh: debootstrap needs root" >&2
    exit 1
}
command -v debootstrap >/dev/null || sh "$here/labs/framework/scripts/install-packages.sh" fresh

bare=$folder-bare # never entered, only copied
if [ ! -f "$bare/ready" ]; then
    mirror=$(sed -n 's/^deb \(\[[^]]*\] \)\?\([^ ]*\) bookworm main.*/\2/p;s/^URIs: //p' \
        /etc/apt/sources.list /etc/apt/sources.list.d/* 2>/dev/null | head -1)
    # All Debian releases use sid's script, and an older debootstrap lacks the newer names.
    debootstrap --variant=minbase --include=git,make,ca-certificates,sudo \
        "$suite" "$bare" "${mirror:-http://deb.debian.org/debian}" sid
    # Reuse this machine's apt configuration.
    [ "$suite" != bookworm ] || cp -a /etc/apt/sources.list* "$bare/etc/apt/" 2>/dev/null || true
    cp -a /etc/apt/apt.conf.d /etc/apt/trusted.gpg.d "$bare/etc/apt/" 2>/dev/null || true
    mkdir -p "$bare/usr/local/share/ca-certificates" "$bare/etc/ssl/certs"
    cp -aL --remove-destination /etc/ssl/certs/. "$bare/etc/ssl/certs/" 2>/dev/null || true
    chroot "$bare" useradd -m student
    echo 'student ALL=(ALL) NOPASSWD: ALL' >"$bare/etc/sudoers.d/student"
    touch "$bare/ready"
fi
cp /etc/resolv.conf /etc/hosts "$bare/etc/"
chmod 700 "$bare/root"
[ -f "$folder/ready" ] || cp -aT "$bare" "$folder"
cp /etc/resolv.conf /etc/hosts "$folder/etc/"

# Runs a command inside the new system with a clean environment (only PATH, HOME and
# LANG).
enter() {
    mode=$1
    shift
    # shellcheck disable=SC2016
    unshare --mount --pid --fork --kill-child sh -c '
        set -eu
        mount --make-rprivate /
        mount --bind "$1" "$1"
        mount -t proc proc "$1/proc"
        mount --rbind /dev "$1/dev"
        mount -t sysfs -o ro sysfs "$1/sys" 2>/dev/null || true
        cd "$1"
        mode=$2
        shift 2
        if [ "$mode" = pivot ]; then
            mkdir -p .old
            pivot_root . .old
            cd /
            umount -l /.old
            # Keep a shell as PID 1 to reap orphaned processes, as init would.
            exec env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin HOME=/root LANG=C.UTF-8 \
                sh -c "\"\$@\" & wait \$!" sh "$@"
        fi
        exec chroot . env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin HOME=/root LANG=C.UTF-8 \
            sh -c "\"\$@\" & wait \$!" sh "$@"
    ' sh "$folder" "$mode" "$@"
}

# Prints the targets that user $2 runs in mode $1.
targets_for() {
    for target in $targets; do
        case $target in manual | gradescope | conda) continue ;; esac
        case $target in arm | installs) [ "$2" = root ] || continue ;; esac
        if [ "$1" = chroot ] && [ -z "${MODES:-}" ]; then
            [ "$2" = root ] || continue
            case $target in arm | installs | packages) continue ;; esac
        fi
        echo "$target"
    done
}

check_manual() {
    git clone -q --no-local "$here" "$folder/root/dynamo-labs" &&
        enter pivot sh -c 'cd ~/dynamo-labs && sh tests/kit/first-example.sh'
}

check_conda() {
    installer=$(command -v micromamba) || { echo 'fresh.sh: install micromamba first' >&2 && return 1; }
    cp "$installer" "$folder/usr/bin/" && rm "$folder/etc/sudoers.d/student" &&
        chmod 755 "$folder" && git clone -q --no-local "$here" "$folder/home/student/dynamo-labs" &&
        cp -r "$here/build/handout" "$folder/home/student/packages" &&
        chroot "$folder" chown -R student: /home/student &&
        enter pivot su student -c 'cd ~/dynamo-labs && sh tests/kit/conda.sh bare' &&
        enter pivot sh -c 'apt-get update -qq && apt-get install -y -qq gcc binutils >/dev/null' &&
        enter pivot su student -c 'cd ~/dynamo-labs && sh tests/kit/conda.sh mixed'
}

# Gradescope's containers have no namespaces, so this uses a chroot. Packaging needs
# micromamba.
check_gradescope() {
    /usr/bin/python3 -B -m tests.kit.gradescope prepare "$1" "$folder" &&
        enter chroot sh -c 'cd /autograder && sh source/setup.sh >setup.log && sh source/run_autograder' &&
        /usr/bin/python3 -B -m tests.kit.gradescope compare "$1" "$folder"
}

# Runs a check in a new copy of the system. The copy is outside the clone, because course
# folders are not allowed inside it.
in_bare_system() (
    folder=$(mktemp -d) && cp -aT "$bare" "$folder" && cd "$here" || exit
    trap 'rm -rf --one-file-system "$folder"' EXIT
    echo "==== $*"
    "$@" || { echo "==== $*: FAILED" && exit 1; }
    echo "==== $*: passed"
)

status=0
for target in $targets; do
    case $target in
    manual | conda) in_bare_system "check_$target" || status=1 ;;
    gradescope)
        for table in "$here"/labs/*/lab.toml; do
            lab=${table#"$here"/labs/}
            in_bare_system check_gradescope "${lab%%-*}" || status=1
        done
        ;;
    esac
done
for mode in $modes; do
    for user in $users; do
        chosen=$(targets_for "$mode" "$user")
        [ -n "$chosen" ] || continue
        home=/root
        [ "$user" = root ] || home=/home/$user
        clone=$home/dynamo-labs-$mode
        rm -rf "$folder$clone"
        git clone -q --no-local "$here" "$folder$clone"
        [ "$user" = root ] || chroot "$folder" chown -R "$user:" "$clone"
        for target in $chosen; do
            command="make $target"
            if [ "$target" = installs ]; then
                command='sh tests/kit/installs.sh student'
            elif [ "$target" = arm ]; then
                # Set up the cross compiler first, because the test is skipped without it.
                command='make ready cross-tools && test -f build/cross/*/tools &&
                    THOROUGH=1 python3 -m pytest tests/kit/journeys/test_other_architecture.py'
            elif [ "$target" = packages ]; then
                mkdir -p "$folder$clone/build/handout"
                cp build/handout/dynamo-*.tar.gz "$folder$clone/build/handout"
                chroot "$folder" chown -R "$user:" "$clone/build"
                command='sh tests/kit/packages.sh'
            fi
            echo "==== $mode, $user: $command"
            if enter "$mode" su "$user" -c "cd $clone && $command"; then
                echo "==== $mode, $user: $command: passed"
            else
                echo "==== $mode, $user: $command: FAILED"
                status=1
            fi
        done
    done
done
exit $status
