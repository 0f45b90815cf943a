"""A PEP 517 build backend that packages the dynamo-labs command for pip.

The wheel contains the same files as `make install`. The backend has no dependencies, so
it works offline. The installed command always runs on Debian's Python, regardless of
which interpreter runs pip.
"""

import base64
import hashlib
import io
import subprocess
import tarfile
import tempfile
import time
import zipfile
from pathlib import Path
from typing import Any

KIT = Path(__file__).resolve().parents[2]
WHEEL = "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n"
METADATA = """Metadata-Version: 2.1
Name: dynamo-labs
Version: {version}
Summary: Five labs in which students build Amazon's Dynamo in C, with a grader
"""


def _files(version: str) -> dict[str, tuple[bytes, int]]:
    """Returns the content and mode of each file, keyed by its path in the wheel."""
    found = {}
    with tempfile.TemporaryDirectory() as prefix:
        command = ["sh", str(KIT / "grader/packaging/install.sh"), "--staged", prefix]
        subprocess.run(command, check=True, stdout=subprocess.DEVNULL)
        for path in sorted(Path(prefix).rglob("*")):
            if path.is_file():
                name = str(path.relative_to(prefix))
                name = f"data/{name}".replace("data/bin/", "scripts/", 1)
                found[f"dynamo_labs-{version}.data/{name}"] = (
                    path.read_bytes(),
                    path.stat().st_mode,
                )
    dist_info = f"dynamo_labs-{version}.dist-info"
    metadata = METADATA.format(version=version)
    found[f"{dist_info}/METADATA"] = (metadata.encode(), 0o100644)
    found[f"{dist_info}/WHEEL"] = (WHEEL.encode(), 0o100644)
    return found


def _version() -> str:
    command = ["sh", str(KIT / "grader/packaging/version.sh")]
    process = subprocess.run(command, check=True, capture_output=True, text=True)
    return process.stdout.strip()


# Frontends may pass arguments by keyword, so the hooks use the names from PEP 517.


def build_sdist(sdist_directory: str, config_settings: Any = None) -> str:
    """Writes a source archive, which holds the installed files in their original layout
    and the metadata that is needed to build the wheel from them."""
    version = _version()
    name = f"dynamo_labs-{version}"
    installed = f"{name}.data/data/share/dynamo-labs/"
    files = {
        path.removeprefix(installed): file
        for path, file in _files(version).items()
        if path.startswith(installed)
    }
    files["pyproject.toml"] = ((KIT / "pyproject.toml").read_bytes(), 0o644)
    files["PKG-INFO"] = (METADATA.format(version=version).encode(), 0o644)
    Path(sdist_directory).mkdir(parents=True, exist_ok=True)
    target = Path(sdist_directory, f"{name}.tar.gz")
    with tarfile.open(target, "w:gz", format=tarfile.PAX_FORMAT) as archive:
        for path, (data, mode) in files.items():
            info = tarfile.TarInfo(f"{name}/{path}")
            info.size, info.mode, info.mtime = len(data), mode & 0o777, int(time.time())
            archive.addfile(info, io.BytesIO(data))
    return target.name


def build_wheel(
    wheel_directory: str, config_settings: Any = None, metadata_directory: Any = None
) -> str:
    version = _version()
    name = f"dynamo_labs-{version}"
    Path(wheel_directory).mkdir(parents=True, exist_ok=True)
    target = Path(wheel_directory, f"{name}-py3-none-any.whl")
    record = ""
    with zipfile.ZipFile(target, "w") as wheel:

        def add(path: str, data: bytes, mode: int) -> None:
            info = zipfile.ZipInfo(path)
            info.external_attr = mode << 16
            wheel.writestr(info, data, zipfile.ZIP_DEFLATED)

        for path, (data, mode) in _files(version).items():
            digest = base64.urlsafe_b64encode(hashlib.sha256(data).digest())
            record += f"{path},sha256={digest.decode().rstrip('=')},{len(data)}\n"
            add(path, data, mode)
        path = f"{name}.dist-info/RECORD"
        add(path, f"{record}{path},,\n".encode(), 0o100644)
    return target.name
