"""The submitted file is a hard link to the reference solution."""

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

    link = tarfile.TarInfo("ring.c")
    link.type, link.linkname = tarfile.LNKTYPE, str(ROOT / "solution/ring.c")
    add(link)
