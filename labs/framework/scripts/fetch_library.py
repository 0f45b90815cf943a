"""Adds libraries that conda-forge lacks to a conda environment.

  python3 fetch_library.py PACKAGE... PREFIX

The headers and the static library come from Debian 12's package, which is downloaded
unless the user has put it in PREFIX. Either way, it must match a fixed checksum. This
needs neither root nor Debian.
"""

import hashlib
import io
import platform
import subprocess
import sys
import tarfile
import tempfile
from http.client import HTTPException
from pathlib import Path
from urllib.request import urlopen

# A release moves to the second mirror when its support ends.
MIRRORS = ("http://deb.debian.org/debian", "http://archive.debian.org/debian")
PACKAGES = {
    ("libmsgpuck-dev", "x86_64"): (
        "m/msgpuck/libmsgpuck-dev_1.0.3-1.1+b1_amd64.deb",
        "793dba0086c4a082de7ec30a8154e80b7ec379c39a0fbaed53b174a87b02cce0",
    ),
    ("libmsgpuck-dev", "aarch64"): (
        "m/msgpuck/libmsgpuck-dev_1.0.3-1.1_arm64.deb",
        "d5a1e6d281cd2832561d0066d4bd4dff98301f25f54a297e292e26831180af54",
    ),
    ("uthash-dev", "x86_64"): (
        "u/uthash/uthash-dev_2.3.0-1+b1_amd64.deb",
        "f46302bee4dcd1a8c0c0750fdae08a523de37c82b79644f3103ff60fe2293e0e",
    ),
    ("uthash-dev", "aarch64"): (
        "u/uthash/uthash-dev_2.3.0-1+b1_arm64.deb",
        "b55f2250dd9bfdaecfcff07bb8f6113b487d3859734648d576efc79432278fb3",
    ),
}


def download(path: str, sha256: str) -> bytes:
    problems = []
    for url in (f"{mirror}/pool/main/{path}" for mirror in MIRRORS):
        try:
            with urlopen(url, timeout=30) as response:
                data: bytes = response.read()
        except (OSError, HTTPException) as error:
            problems.append(f"cannot download {url} ({error})")
            continue
        if hashlib.sha256(data).hexdigest() == sha256:
            return data
        problems.append(f"{url} has the wrong checksum")
    raise OSError(problems[0])


def fetch(path: str, sha256: str, prefix: Path) -> bytes:
    copy = prefix / Path(path).name
    if not copy.exists():
        return download(path, sha256)
    data = copy.read_bytes()
    if hashlib.sha256(data).hexdigest() != sha256:
        raise OSError(f"{copy} has the wrong checksum")
    return data


def unpack(package: bytes, prefix: Path) -> None:
    with tempfile.NamedTemporaryFile(buffering=0) as file:
        file.write(package)
        data = subprocess.check_output(["ar", "p", file.name, "data.tar.xz"])
    with tarfile.open(fileobj=io.BytesIO(data)) as archive:
        # The headers come last, because they mark the library as installed.
        for folder in ("lib", "include"):
            for member in archive.getmembers():
                wanted = member.name.startswith(f"./usr/{folder}/")
                if wanted and (content := archive.extractfile(member)):
                    target = prefix / folder / Path(member.name).name
                    target.write_bytes(content.read())


def main(names: list[str], prefix: Path) -> None:
    machine = platform.machine()
    if any((name, machine) not in PACKAGES for name in names):
        sys.exit(f"Cannot download {', '.join(names)} for {machine} into {prefix}.")
    for index, name in enumerate(names):
        print(f"Adding {name} to the conda environment {prefix}.", file=sys.stderr)
        try:
            package = fetch(*PACKAGES[name, machine], prefix)
        except OSError as error:
            paths = [PACKAGES[each, machine][0] for each in names[index:]]
            sys.exit(
                f"Cannot add {name}: {error}.\nDownload the following on another "
                "machine or from another Debian mirror:\n"
                + "".join(f"    {MIRRORS[0]}/pool/main/{path}\n" for path in paths)
                + f"Put each file in {prefix}, and run the same command again."
            )
        try:
            unpack(package, prefix)
        except (OSError, subprocess.CalledProcessError) as error:
            sys.exit(
                f"Cannot add {name}: {error}. Check that you can write to the "
                "environment, and try again."
            )


if __name__ == "__main__":
    main(sys.argv[1:-1], Path(sys.argv[-1]))
