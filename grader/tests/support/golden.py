"""Locates the golden files: expected outputs, and folders written by earlier
releases."""

import tarfile
from pathlib import Path

GOLDEN = Path(__file__).parents[1] / "golden"


def unpack(name: str, folder: Path = Path()) -> None:
    with tarfile.open(GOLDEN / f"{name}.tar.xz") as tar:
        tar.extractall(folder)
