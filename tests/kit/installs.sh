#!/bin/sh
# installs.sh: checks that the dynamo-labs command works with each installation method.
#
#     sh tests/kit/installs.sh USER      (as root; fresh.sh runs it in a disposable Debian system)
#
# After each installation, USER grades a submission. The kit's dependencies are
# uninstalled first, to verify that the Debian package pulls them in.
set -eu
user=$1

try() {
    echo "== $1"
    su "$user" -c '
        set -eu
        cd
        rm -rf "Ada'\''s course"
        mkdir -p "Ada'\''s course/lab 1'\''s class/o'\''neil"
        cd "Ada'\''s course"
        "$1" grade
        cp examples/all/correct/* lab*/o*
        "$1" grade "lab 1'\''s class" --lab lab1
        grep "^o.neil,.*,100\>" grades/lab1/gradebook.csv
    ' sh "$1"
}

apt-get install -y -qq make git python3-venv
dpkg -P dynamo-labs
# shellcheck disable=SC2046
apt-mark auto $(sh labs/framework/scripts/install-packages.sh --list student judges instructor figures pages pdf) \
    >/dev/null 2>&1 || true
apt-mark manual make git python3-venv >/dev/null
apt-get autoremove -y -qq
if command -v gcc >/dev/null; then
    echo "installs.sh: gcc is still installed; remove the packages that depend on it" >&2
    exit 1
fi
make deb
apt-get install -y -qq --no-install-recommends ./dynamo-labs_*.deb
try /usr/bin/dynamo-labs

make install PREFIX=/opt/kit
try /opt/kit/bin/dynamo-labs
make uninstall PREFIX=/opt/kit
[ -z "$(find /opt/kit ! -type d)" ]

rm -rf /opt/pip
python3 -m venv /opt/pip
/opt/pip/bin/pip install -q "git+file://$PWD"
try /opt/pip/bin/dynamo-labs
