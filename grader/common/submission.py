"""The files of one submission, from where they are read to the sandbox."""

from __future__ import annotations

import hashlib
from dataclasses import dataclass, field


@dataclass(frozen=True)
class Submission:
    """What was taken of a submission, or why nothing was."""

    files: dict[str, bytes] = field(default_factory=dict)
    refusal: str | None = None
    absent: bool = False  # refused because none of the lab's files is there
    # Files of earlier labs: the student's own, or why the reference's are used.
    earlier: dict[str, bytes] = field(default_factory=dict)
    reference: dict[str, str] = field(default_factory=dict)
    # What the student should know of how the files were taken, a sentence each.
    remarks: tuple[str, ...] = ()
    untouched: bool = False  # the lab's files are the starter as it is handed out

    @property
    def hash(self) -> str:
        """Two submissions with one hash get the same grade."""
        digest = hashlib.sha256()
        if self.refusal is not None:
            digest.update(b"refused\0" + self.refusal.encode("utf-8", "replace"))
        for name, data in sorted({**self.files, **self.earlier}.items()):
            digest.update(f"{name}\0{len(data)}\0".encode())
            digest.update(data)
        return digest.hexdigest()
