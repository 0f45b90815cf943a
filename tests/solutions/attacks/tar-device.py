"""The submitted file is a device that never reaches end of file."""

import io
import sys
import tarfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
STARTER = (ROOT / "starter/ring.c").read_bytes()


with tarfile.open(sys.argv[1], "w:gz") as archive:

    def add(member: tarfile.TarInfo, data: bytes = b"") -> None:
        member.size = len(data)
        archive.addfile(member, io.BytesIO(data))

    device = tarfile.TarInfo("ring.c")
    device.type, device.devmajor, device.devminor = tarfile.CHRTYPE, 1, 5
    add(device)
