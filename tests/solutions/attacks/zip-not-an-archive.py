"""The file is named like a zip archive but is not a valid one."""

import sys
from pathlib import Path

Path(sys.argv[1]).write_bytes(b"PK\x03\x04" + bytes(range(256)) * 64)
