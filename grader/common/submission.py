"""The files of one submission, as passed from intake to the sandbox."""

import hashlib
from dataclasses import dataclass, field


@dataclass(frozen=True)
class Submission:
    """The accepted files of a submission, or the reason why it was refused."""

    files: dict[str, bytes] = field(default_factory=dict)
    refusal: str | None = None
    absent: bool = False  # True if refused because it has none of the lab's files
    # Files of earlier labs. `earlier` holds the student's own versions. `reference`
    # maps each remaining file to the reason for using the reference version.
    earlier: dict[str, bytes] = field(default_factory=dict)
    reference: dict[str, str] = field(default_factory=dict)
    # The student's versions of the files in `reference`. They are stored but not built.
    unused: dict[str, bytes] = field(default_factory=dict)
    # Notes for the student about how the files were interpreted, one sentence each.
    remarks: tuple[str, ...] = ()
    untouched: bool = False  # True if the lab's files are the unmodified starter
    # The text of answers.md in UTF-8. It does not affect the hash or the tests.
    answers: bytes | None = None
    # Other files for the marker, such as answers.pdf or a plot, by name.
    attachments: dict[str, bytes] = field(default_factory=dict)
    # The answers to the lab's puzzles, by file name.
    puzzles: dict[str, bytes] = field(default_factory=dict)

    @property
    def all_files(self) -> dict[str, bytes]:
        """Every file that a regrade may need."""
        return {**self.files, **self.earlier, **self.unused, **self.puzzles}

    @property
    def hash(self) -> str:
        """A digest of the contents. Submissions with equal hashes get equal grades."""
        digest = hashlib.sha256()
        if self.refusal is not None:
            digest.update(b"refused\0" + self.refusal.encode("utf-8", "replace"))
        for name, data in sorted((self.files | self.earlier | self.puzzles).items()):
            digest.update(f"{name}\0{len(data)}\0".encode())
            digest.update(data)
        return digest.hexdigest()
