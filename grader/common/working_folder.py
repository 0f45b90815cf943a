"""The folder from which staff run the commands shown on a page or in a log. Paths are
relative to this folder, so that they still work after it is moved or cloned."""

from __future__ import annotations

import re
import shlex
from dataclasses import dataclass
from pathlib import Path

from grader.common.paths import COMMAND, INSTALLED, INSTALLED_COMMAND
from grader.common.text import Advice
from labs.course.course_file import Course
from labs.course.lab import ROOT


@dataclass(frozen=True)
class WorkingFolder:
    path: Path
    description: str
    is_kit: bool = False  # if true, commands start with make or python3 -m grader

    @classmethod
    def of(cls, course: Course) -> WorkingFolder:
        """Returns the working folder for a course. Commands for a course folder always
        use dynamo-labs, because python3 -m grader runs in the kit and would need the
        path of the course."""
        if course.is_implicit and not INSTALLED:
            return cls(ROOT, f"the kit's folder '{ROOT.name}'", is_kit=True)
        if course.is_implicit:
            return cls(course.folder, f"the folder '{course.folder.name}'")
        return cls(course.folder, "the course folder")  # a clone may have another name

    def relative(self, text: str) -> Advice:
        """Rewrites the paths and commands in a message to be relative to the folder."""
        commands = text.commands if isinstance(text, Advice) else ()
        return Advice(self._rewritten(text), list(map(self._rewritten, commands)))

    def _rewritten(self, text: str) -> str:
        course = re.escape(f" --course {shlex.quote(str(self.path))}")
        folder = re.escape(str(self.path))
        text = re.sub(rf"{course}(?!\.?[\w/-])|(?<![\w./-]){folder}/", "", text)
        if self.is_kit:
            return text
        return text.replace(" ".join(COMMAND), INSTALLED_COMMAND)
