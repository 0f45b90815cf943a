"""Detects that the kit was updated or rebuilt during grading. A verdict could then come
from other tests than its result records, or from a half-written program."""

from __future__ import annotations

from dataclasses import dataclass
from pathlib import Path

from grader.common.errors import StoreError
from grader.common.options import Options
from grader.results import sources, version
from labs.course.lab import Lab


@dataclass(frozen=True)
class KitWatch:
    # The path, file_state() and hash of each file that grading reads.
    files: tuple[tuple[str, tuple[int, ...], str], ...] = ()

    @classmethod
    def start(cls, lab: Lab, options: Options) -> KitWatch:
        built = (path for _, path in version.built_files(lab, options))
        paths = (*built, *sources.of_support(lab.id), lab.path)
        return cls(
            tuple((str(p), version.file_state(p), version.file_hash(p)) for p in paths)
        )

    def check(self) -> None:
        """Raises StoreError if a file's contents have changed since start()."""
        for name, state, content in self.files:
            try:
                if version.file_state(name) == state:
                    continue
                if version.file_hash(Path(name)) == content:
                    continue
            except OSError:
                pass
            raise StoreError(
                f"the kit changed during grading ({name}), so grading has stopped. "
                "Stored grades are intact; run the same command again"
            )
