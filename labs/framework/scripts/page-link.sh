#!/bin/sh
# page-link.sh: prints the link to a local page.
#
#     sh page-link.sh FILE
#
# The rules are in file_url.py. Only the development container is sure to have Python.
[ -z "${DYNAMO_CONTAINER:-}" ] ||
    exec "$(sh "${0%/*}/find-python.sh")" -I "${0%/*}/../../course/file_url.py" "$1"
if [ -n "${WSL_DISTRO_NAME:-}" ]; then
    path=wsl.localhost/$WSL_DISTRO_NAME$(realpath "$1")
else
    path=$(realpath --no-symlinks "$1")
fi
printf 'file://%s\n' "$path" | sed 's/%/%25/g; s/ /%20/g; s/#/%23/g; s/?/%3F/g; s/\\/%5C/g'
