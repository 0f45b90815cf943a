"""Helpers that build archives like those that students submit."""

import io
import tarfile
import zipfile
import zlib
from collections.abc import Callable
from pathlib import Path
from typing import Any

import libarchive

Members = dict[str, bytes]


def zipped(
    path: Path,
    members: Members,
    change: Callable[[zipfile.ZipInfo], None] = lambda info: None,
) -> Path:
    with zipfile.ZipFile(path, "w", zipfile.ZIP_DEFLATED) as file:
        for name, data in members.items():
            info = zipfile.ZipInfo(name)
            info.compress_type = zipfile.ZIP_DEFLATED
            change(info)
            file.writestr(info, data)
    return path


def zip_of(members: Members) -> bytes:
    raw = io.BytesIO()
    with zipfile.ZipFile(raw, "w", zipfile.ZIP_DEFLATED) as file:
        for name, data in members.items():
            file.writestr(name, data)
    return raw.getvalue()


def tarred(path: Path, *members: tarfile.TarInfo | tuple[str, bytes]) -> Path:
    with tarfile.open(path, "w:gz") as file:
        for member in members:
            if isinstance(member, tuple):
                info = tarfile.TarInfo(member[0])
                info.size = len(member[1])
                file.addfile(info, io.BytesIO(member[1]))
            else:
                file.addfile(member)
    return path


def packed(members: Members, form: str, filter_name: str | None = None) -> bytes:
    """Builds an archive with libarchive."""
    pieces: list[bytes] = []

    def write(data: Any) -> int:
        pieces.append(bytes(data))
        return len(data)

    with libarchive.custom_writer(write, form, filter_name) as file:
        for name, data in members.items():
            file.add_file_from_memory(name, len(data), data)
    return b"".join(pieces)


def rar(members: Members) -> bytes:
    """Builds an uncompressed RAR 4 archive."""

    def block(kind: int, flags: int, fields: bytes) -> bytes:
        head = bytes([kind]) + flags.to_bytes(2, "little")
        head += (len(fields) + 7).to_bytes(2, "little") + fields
        return (zlib.crc32(head) & 0xFFFF).to_bytes(2, "little") + head

    made = b"Rar!\x1a\x07\0" + block(0x73, 0, bytes(6))
    for name, data in members.items():
        size = len(data).to_bytes(4, "little")
        fields = size + size + b"\3" + zlib.crc32(data).to_bytes(4, "little")
        fields += bytes(4) + b"\x14\x30" + len(name.encode()).to_bytes(2, "little")
        fields += (0o100644).to_bytes(4, "little") + name.encode()
        made += block(0x74, 0x8000, fields) + data
    return made + block(0x7B, 0x4000, b"")
