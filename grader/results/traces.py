"""Compresses the trace of a failed run, so that it can be stored in the result file.

This keeps the trace with its verdict across regrades, merges and sharded runs.
"""

import base64
import gzip
import zlib

from grader.common.errors import GraderError

MAX_PACKED = 64 * 1024  # grading discards traces whose compressed size exceeds this


def packed(trace: str) -> str:
    if not trace:
        return ""
    return base64.b64encode(gzip.compress(trace.encode(), 6, mtime=0)).decode()


def unpacked(text: str) -> str:
    try:
        return gzip.decompress(base64.b64decode(text)).decode()
    except (ValueError, OSError, EOFError, zlib.error):
        raise GraderError("the stored trace is damaged") from None
