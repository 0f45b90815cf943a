"""Reads a node's store from disk, without using any of the kit's code."""

import functools
import hashlib
import struct
from collections.abc import Iterator
from pathlib import Path

import lmdb

# The format is described in labs/framework/store/wal_format.h.
CHECKPOINT_KEY = b"\xff\xffdynamo-labs checkpoint".ljust(511, b"\0")
RECORD_HEADER, WRITE_HEADER = struct.Struct(">16sQQI"), struct.Struct(">HI")
ALIGNMENT, DELETED = 512, 0xFFFFFFFF
TRAILER = struct.Struct(">II")


@functools.cache
def _crc_of_byte(crc: int) -> int:
    for _ in range(8):
        crc = crc >> 1 ^ (0x82F63B78 if crc & 1 else 0)
    return crc


def _crc32c(data: bytes) -> int:
    crc = 0xFFFFFFFF
    for byte in data:
        crc = crc >> 8 ^ _crc_of_byte(crc & 0xFF ^ byte)
    return crc ^ 0xFFFFFFFF


def _value(key: bytes, stored: bytes, verify: bool) -> bytes:
    value, trailer = stored[: -TRAILER.size], stored[-TRAILER.size :]
    if verify and trailer != TRAILER.pack(_crc32c(key), _crc32c(key + value)):
        raise ValueError(f"the entry {key!r} does not match its checksum")
    return value


def _records(log: bytes, sequence: int) -> Iterator[bytes]:
    """Yields the writes of each intact record that follows the checkpoint."""
    at = 0
    while at + RECORD_HEADER.size <= len(log):
        checksum, _, number, size = RECORD_HEADER.unpack_from(log, at)
        end = at + RECORD_HEADER.size + size
        sequence += 1
        if number != sequence or hashlib.md5(log[at + 16 : end]).digest() != checksum:
            return
        yield log[at + RECORD_HEADER.size : end]
        at = end + -end % ALIGNMENT


def read_store(folder: Path, verify: bool = False) -> dict[bytes, bytes]:
    """Returns the entries that a restart would find. The node must not be running.

    Checksums are slow in Python, so they are verified only on request.
    """
    if not (folder / "data.mdb").exists():
        return {}
    with lmdb.open(str(folder), readonly=True, lock=False) as database:
        with database.begin() as transaction:
            entries = {
                key: _value(key, stored, verify) for key, stored in transaction.cursor()
            }
    (sequence,) = struct.unpack_from(">Q", entries.pop(CHECKPOINT_KEY), 10)
    log = folder / "wal.log"
    for writes in _records(log.read_bytes() if log.exists() else b"", sequence):
        at = 0
        while at < len(writes):
            key_size, value_size = WRITE_HEADER.unpack_from(writes, at)
            at += WRITE_HEADER.size + key_size
            key = writes[at - key_size : at]
            if value_size == DELETED:
                entries.pop(key, None)
            else:
                entries[key] = writes[at : at + value_size]
                at += value_size
    return entries
