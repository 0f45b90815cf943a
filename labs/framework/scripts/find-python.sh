#!/bin/sh
# find-python.sh: prints the path of the Python interpreter that runs the kit.
#
# The first python3 in PATH often belongs to a version manager and lacks the kit's
# packages, so it is the last choice.
set -u
try() { ! command -v "$1" || exit 0; }

case ${PY:-} in *python*) try "$PY" ;; esac
# `make start` records PY= in the folder that it creates.
remembered=${0%/*}/../../../.python
[ ! -f "$remembered" ] || try "$(cat "$remembered")"
# The system or a conda environment provides both the compiler and Python.
if compiler=$(command -v gcc); then try "${compiler%/*}/python3"; fi
# If this interpreter is missing, install-packages.sh installs it.
if apt=$(command -pv apt-get); then
    echo "${apt%/*}/python3"
else
    command -v python3 || echo python3
fi
