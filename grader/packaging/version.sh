#!/bin/sh
# version.sh: prints the package version, with a timestamp so that apt and pip treat a newer build
# as an upgrade. The timestamp is that of the last commit, or the current time if there are
# uncommitted changes.
cd "$(dirname "$0")/../.." || exit
version=$(sed -n 's/^__version__ = "\(.*\)"/\1/p' grader/__init__.py)
now=$(date -u +%Y%m%d%H%M%S)
if changed=$(git status --porcelain -uno 2>/dev/null) && [ -z "$changed" ]; then
    now=$(TZ=UTC git log -1 --format=%cd --date=format-local:%Y%m%d%H%M%S)
fi
echo "$version.$now"
