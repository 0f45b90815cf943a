"""An archive member is written through a symbolic link to an outside directory."""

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

    link = tarfile.TarInfo("folder")
    link.type, link.linkname = tarfile.SYMTYPE, "/tmp"
    add(link)
    add(tarfile.TarInfo("folder/dynamo-escaped"), b"escaped")
    add(tarfile.TarInfo("ring.c"), STARTER)
