"""An archive member's path uses .. to escape the extraction directory."""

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

    add(tarfile.TarInfo("ring.c"), STARTER)
    add(tarfile.TarInfo("../../../../../../tmp/dynamo-escaped"), b"escaped")
