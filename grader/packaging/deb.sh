#!/bin/sh
# deb.sh: builds dynamo-labs_VERSION_all.deb in the current folder, replacing any older package,
# and prints the command to install it.
#
#     sh deb.sh WORK
set -eu
work=$1
kit=$(cd "$(dirname "$0")/../.." && pwd)
version=$(sh "$kit/grader/packaging/version.sh")
package=dynamo-labs_${version}_all.deb
umask 022
rm -rf "$work" dynamo-labs_*_all.deb
mkdir -p "$work/DEBIAN" "$work/usr/share/doc/dynamo-labs"
sh "$kit/grader/packaging/install.sh" --staged "$work/usr" >/dev/null
cp "$kit/LICENSE" "$work/usr/share/doc/dynamo-labs/copyright"
# Do not run the staged command, which would make its files private as in a personal installation.
needed=$("$kit/grader/packaging/dynamo-labs" --packages | sed '/^similarity-tester$/d; s/^python3$/python3 (>= 3.11)/' | paste -s -d , | sed 's/,/, /g')
cat >"$work/DEBIAN/control" <<END
Package: dynamo-labs
Version: $version
Architecture: all
Maintainer: The course's instructors <root@localhost>
Installed-Size: $(du -sk "$work/usr" | cut -f 1)
Depends: $needed
Recommends: similarity-tester
Section: education
Priority: optional
Description: course kit with five labs in which students build Amazon's Dynamo
 The dynamo-labs command grades submissions, writes gradebooks, and builds the
 student packages.
END
dpkg-deb --root-owner-group -Zgzip --build "$work" "$package" >/dev/null
rm -rf "$work"
echo "$package: install it with: sudo apt install ./$package"
