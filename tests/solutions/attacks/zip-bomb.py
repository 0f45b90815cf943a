"""A 1 GiB file is compressed into five megabytes."""

import sys
import warnings
import zipfile

warnings.simplefilter("ignore")
with zipfile.ZipFile(sys.argv[1], "w", zipfile.ZIP_DEFLATED, compresslevel=1) as bomb:
    with bomb.open("ring.c", "w", force_zip64=True) as member:
        for _ in range(1024):
            member.write(bytes(1 << 20))
