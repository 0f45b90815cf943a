#!/usr/bin/env -S python3 -IS
"""A judge that replays the verdicts recorded for a solution in replay.json."""

import hashlib
import json
import os
import sys


def key_of(data: bytes) -> str:
    """Hashes source text, ignoring a byte order mark and CRLF line endings."""
    plain = data.removeprefix(b"\xef\xbb\xbf").replace(b"\r\n", b"\n")
    return hashlib.sha256(plain).hexdigest()


def main() -> int:
    flags = dict(a[2:].partition("=")[::2] for a in sys.argv[1:])
    here = os.path.dirname(os.path.abspath(sys.argv[0]))
    with open(os.path.join(here, "../replay.json"), encoding="utf-8") as file:
        recorded = json.load(file)
    with open(flags["host"], "rb") as source:
        verdicts = recorded[key_of(source.read())]["tests"]
    with open(flags["results"], "a", encoding="utf-8") as out:
        for test in flags["gtest_filter"].split(":"):
            out.write(json.dumps({"test": test, **verdicts[test]}) + "\n")
            out.flush()
    return 0


if __name__ == "__main__":
    sys.exit(main())
