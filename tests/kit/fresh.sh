#!/bin/sh
# fresh.sh: proves that a fresh minimal Debian needs only git and make.
#
#     sh tests/kit/fresh.sh [FOLDER]      (as root; about 3 GB; build/fresh otherwise)
#
# Makes a minimal Debian by debootstrap with git and make added, clones this
# repository into it, and runs `make grade` and `make test-all` there: as root, then
# in another clone as a user with sudo. The target `installs` is installs.sh beside
# this file, for root only. `pivot` in MODES enters the folder with a root of its own
# (so that namespaces work, as on a real machine), `chroot` by chroot (where they do
# not: the sandbox's reduced level). Neither mode mounts a cgroup file system.
#
# Without MODES, everything runs in pivot mode. Then root repeats the make targets in a
# chroot, with the clone in a /root of mode 700, as a newcomer in a container would.
#
# SUITE=bullseye or trixie takes another Debian. There the first target is packages.sh
# beside this file: it tests the students' packages that `make handout` made. Only trixie
# has the other targets too, since the whole kit needs Debian 12 or 13.
set -eu
suite=${SUITE:-bookworm}
folder=build/fresh-$suite
case $suite in
bookworm) folder=build/fresh users='root student' targets='grade test-all installs' ;;
trixie) users='student root' targets='packages grade test-all installs' ;;
*) users=student targets=packages ;;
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
command -v debootstrap >/dev/null || sh "$here/labs/scripts/install-packages.sh" fresh

if [ ! -f "$folder/ready" ]; then
    mirror=$(sed -n 's/^deb \(\[[^]]*\] \)\?\([^ ]*\) bookworm main.*/\2/p;s/^URIs: //p' \
        /etc/apt/sources.list /etc/apt/sources.list.d/* 2>/dev/null | head -1)
    debootstrap --variant=minbase --include=git,make,ca-certificates,sudo \
        "$suite" "$folder" "${mirror:-http://deb.debian.org/debian}"
    # The machine's own way to its packages.
    [ "$suite" != bookworm ] || cp -a /etc/apt/sources.list* "$folder/etc/apt/" 2>/dev/null || true
    cp -a /etc/apt/apt.conf.d /etc/apt/trusted.gpg.d "$folder/etc/apt/" 2>/dev/null || true
    mkdir -p "$folder/usr/local/share/ca-certificates" "$folder/etc/ssl/certs"
    cp -aL /etc/ssl/certs/. "$folder/etc/ssl/certs/" 2>/dev/null || true
    chroot "$folder" useradd -m student
    echo 'student ALL=(ALL) NOPASSWD: ALL' >"$folder/etc/sudoers.d/student"
    touch "$folder/ready"
fi
cp /etc/resolv.conf /etc/hosts "$folder/etc/"
chmod 700 "$folder/root"

# Runs a command in the folder. PATH, HOME and nothing else of ours.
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
            # The first process reaps what others leave, as a real init does.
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
        [ "$target" != installs ] || [ "$2" = root ] || continue
        if [ "$1" = chroot ] && [ -z "${MODES:-}" ]; then
            [ "$2" = root ] || continue
            case $target in installs | packages) continue ;; esac
        fi
        echo "$target"
    done
}

status=0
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
