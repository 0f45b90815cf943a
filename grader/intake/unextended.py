"""Detects a coordinator.c from lab 3 that was never extended for lab 4.

Such a file builds, but fails every test that needs hints or anti-entropy.
labs/framework/scripts/replaced-files.sh uses the same patterns in a student's package.
"""

from __future__ import annotations

import re
from collections.abc import Mapping

from grader.intake.source_text import canonical_form

FILE = "coordinator.c"
REASON = (
    "your copy has not been extended for this lab (all functions of surroundings.h "
    "are missing or stubs)"
)
# Matches the definition of a function of surroundings.h, unless it is a stub.
_IMPLEMENTED = re.compile(
    rb"coordinator_(?:surround|rules|next|merge|drop)\([^(){};]*\)\{"
    rb"(?!(?:\(void\)\w*;)*(?:return(?:NULL|0|DYN_[A-Z]*)?;)?\})"
)


def is_unextended(text: bytes, split: Mapping[str, bytes]) -> bool:
    """Returns whether neither coordinator.c, whose contents are `text`, nor any file
    that was split from it implements a function of surroundings.h.

    The library implements them all for a table of handlers. Handlers that never send a
    message count as stubs.
    """
    parts = [data for name, data in split.items() if name.startswith("coordinator_")]
    code = b"\n".join(canonical_form(each) for each in (text, *parts))
    uses_library = b"coordinator_protocol={" in code and b"_send(" in code
    return not uses_library and not _IMPLEMENTED.search(code)
