"""A PEP 517 build backend that packages the dynamo-labs command for pip.

The wheel contains the same files as `make install`. The backend has no dependencies, so
it works offline. The installed command always runs on Debian's Python, regardless of
which interpreter runs pip.
"""

import base64
import hashlib
import subprocess
import tempfile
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
        subprocess.run(["sh", KIT / "grader/packaging/install.sh", prefix], check=True)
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


def build_wheel(folder: str, _settings: Any = None, _metadata: Any = None) -> str:
    command = ["sh", str(KIT / "grader/packaging/version.sh")]
    version = subprocess.run(command, check=True, capture_output=True, text=True)
    name = f"dynamo_labs-{version.stdout.strip()}"
    record = ""
    with zipfile.ZipFile(Path(folder, f"{name}-py3-none-any.whl"), "w") as wheel:

        def add(path: str, data: bytes, mode: int) -> None:
            info = zipfile.ZipInfo(path)
            info.external_attr = mode << 16
            wheel.writestr(info, data, zipfile.ZIP_DEFLATED)

        for path, (data, mode) in _files(version.stdout.strip()).items():
            digest = base64.urlsafe_b64encode(hashlib.sha256(data).digest())
            record += f"{path},sha256={digest.decode().rstrip('=')},{len(data)}\n"
            add(path, data, mode)
        path = f"{name}.dist-info/RECORD"
        add(path, f"{record}{path},,\n".encode(), 0o100644)
    return f"{name}-py3-none-any.whl"
