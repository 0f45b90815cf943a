"""The folder in which the reader of an instructor's page runs its commands. Paths are
relative to this folder, so that they still work after it has been moved or cloned."""

from __future__ import annotations

import re
import shlex
from dataclasses import dataclass
from pathlib import Path

from grader.common.paths import INSTALLED
from grader.common.text import Advice
from labs.course.course_file import Course
from labs.course.lab import ROOT


@dataclass(frozen=True)
class WorkingFolder:
    path: Path
    description: str

    @classmethod
    def of(cls, course: Course) -> WorkingFolder:
        path = course.folder if INSTALLED else ROOT  # python3 -m grader runs in the kit
        kind = "kit's " if not INSTALLED else "" if course.is_implicit else "course "
        return cls(path, f"the {kind}folder '{path.name}'")

    def relative(self, text: str) -> Advice:
        """Rewrites the paths and commands in a message to be relative to the folder."""
        course = re.escape(f" --course {shlex.quote(str(self.path))}")
        folder = re.escape(str(self.path))
        pattern = re.compile(rf"{course}(?!\.?[\w/-])|(?<![\w./-]){folder}/")
        commands = text.commands if isinstance(text, Advice) else ()
        return Advice(pattern.sub("", text), [pattern.sub("", c) for c in commands])
