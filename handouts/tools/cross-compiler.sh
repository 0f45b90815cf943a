#!/bin/sh
# cross-compiler.sh: gets what compiles judges for another kind of machine.
#
#     sh handouts/tools/cross-compiler.sh aarch64|x86_64 FOLDER
#
# FOLDER/bin has the tools under their plain names: with it first in PATH, the Makefile
# builds for that machine. FOLDER/root has that machine's libraries. They are unpacked and
# not installed, and apt keeps its lists of them in FOLDER too, so that this machine's own
# packages stay as they are. FOLDER/tools is there if all went well; without it the exit
# status is 1, after a sentence.
set -eu
machine=$1 folder=$2
case $machine in
aarch64) debian=arm64 ;;
x86_64) debian=amd64 ;;
*)
    echo "cross-compiler.sh: there is no cross compiler for $machine" >&2
    exit 1
    ;;
esac
[ ! "$folder/tools" -nt "$0" ] || exit 0
rm -f "$folder/tools"

fail() {
    echo "For $machine nothing can be compiled here: $1" >&2
    exit 1
}

command -v dpkg >/dev/null || fail 'this is not Debian'
sh "$(dirname "$0")/../../labs/scripts/install-packages.sh" "cross-$machine" || fail 'its compiler is missing'

mkdir -p "$folder/apt/lists/partial" "$folder/apt/archives/partial" "$folder/bin"
folder=$(realpath "$folder")
: >"$folder/apt/status"
apt() {
    apt-get -qq -o APT::Architecture=$debian -o APT::Architectures=$debian -o APT::Sandbox::User= \
        -o Dir::State="$folder/apt" -o Dir::State::status="$folder/apt/status" -o Dir::Cache="$folder/apt" "$@"
}
log=$folder/apt/log
# A source without packages for that machine is no harm.
apt update >"$log" 2>&1 || true
(cd "$folder/apt/archives" && apt download libgtest-dev libgmock-dev libssl-dev libmsgpuck-dev \
    libuv1-dev liblmdb-dev libhiredis-dev libedit-dev libncurses-dev libbsd-dev libmd-dev) >>"$log" 2>&1 || {
    cat "$log" >&2
    fail "apt cannot get its libraries (its words are above)"
}
for package in "$folder"/apt/archives/*.deb; do
    dpkg -x "$package" "$folder/root"
done
rm -rf "$folder/apt"

for tool in gcc g++ objcopy; do
    flags=
    [ $tool = objcopy ] ||
        flags=" -isystem \"\$usr/include/$machine-linux-gnu\" -L\"\$usr/lib/$machine-linux-gnu\""
    cat >"$folder/bin/$tool" <<END
#!/bin/sh
usr=\${0%/*}/../root/usr
exec $machine-linux-gnu-$tool$flags "\$@"
END
    chmod +x "$folder/bin/$tool"
done
touch "$folder/tools"
