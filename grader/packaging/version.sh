#!/bin/sh
# version.sh: prints the package version, with a timestamp so that apt and pip treat a newer build
# as an upgrade. The timestamp is that of the last commit, or the current time if there are
# uncommitted changes. An unpacked source archive keeps the version that it was built with.
cd "$(dirname "$0")/../.." || exit
[ ! -f PKG-INFO ] || exec sed -n 's/^Version: //p' PKG-INFO
version=$(sed -n 's/.*KIT_VERSION "\(.*\)"$/\1/p' labs/framework/base/version.h)
now=$(date -u +%Y%m%d%H%M%S)
if changed=$(git status --porcelain -uno 2>/dev/null) && [ -z "$changed" ]; then
    now=$(TZ=UTC git log -1 --format=%cd --date=format-local:%Y%m%d%H%M%S)
fi
echo "$version.$now"
