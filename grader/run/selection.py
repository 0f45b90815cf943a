"""Selects the student's version, the reference version or the starter of each file.

Reference files are precompiled, because a submission could #include their source.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass, replace
from pathlib import Path

from grader.common.paths import reference_object
from grader.common.submission import Submission
from grader.intake.split_files import parent_file
from grader.results.result import Need
from grader.run.build import PROVIDED_FOLDER
from labs.course.lab import Lab, Test
from labs.course.starter import provided_files, starter_of

Files = frozenset[str]  # a set of file names


@dataclass(frozen=True)
class Selection:
    lab: Lab
    texts: Mapping[str, bytes]  # the source files, including split files and starters
    replaced: Mapping[str, Need]

    @classmethod
    def of(cls, lab: Lab, submission: Submission) -> Selection:
        """Selects every file that intake accepted."""
        given = {n: Need(n, "reference", r) for n, r in submission.reference.items()}
        return cls(lab, submission.files | submission.earlier, given)

    @property
    def own(self) -> Files:
        """This lab's files for which the student's version is selected."""
        return Files(self.lab.files).difference(self.replaced)

    @property
    def earlier(self) -> list[str]:
        """The earlier labs' files for which the student's version is selected."""
        return [name for name in self.lab.needs if name not in self.replaced]

    @property
    def compiled(self) -> Files:
        """The files that do not come from the reference solution."""
        return Files(self.lab.sources).intersection(self.texts)

    @property
    def needs(self) -> list[Need]:
        starters = [need for need in self.replaced.values() if need.whose == "starter"]
        return starters + [self.replaced.get(n, Need(n, "own")) for n in self.lab.needs]

    def main_file(self, name: str) -> str:
        """Returns the file that `name` was split from, or else `name` itself."""
        return parent_file(name, self.lab.sources) or name

    def without(self, names: Collection[str]) -> Selection:
        texts = {name: text for name, text in self.texts.items() if name not in names}
        return replace(self, texts=texts)

    def with_reference(
        self,
        names: Iterable[str],
        why: str = "",
        log: str = "",
        usable: bool = False,
        cause: str = "",
    ) -> Selection:
        needs = {
            name: Need(name, "reference", why, log, usable, cause) for name in names
        }
        return replace(self.without(needs), replaced={**self.replaced, **needs})

    def with_starter(self, name: str, why: str, log: str, cause: str = "") -> Selection:
        """Also drops the student's copies of the starter's provided files."""
        provided = [n for n in provided_files(self.lab) if self.main_file(n) == name]
        starter = starter_of(self.lab, name).encode()
        texts = {**self.without(provided).texts, name: starter}
        replaced = {**self.replaced, name: Need(name, "starter", why, log, cause=cause)}
        return replace(self, texts=texts, replaced=replaced)

    def build_inputs(self, reference: Path) -> tuple[list[str], dict[str, bytes]]:
        """Returns the names to build, and the contents of all files."""
        provided = provided_files(self.lab).items()
        files = {f"{PROVIDED_FOLDER}/{name}": text for name, text in provided}
        names = []
        for name in self.lab.sources:
            if name not in self.texts:
                path = reference_object(reference, name)
                name, files[path.name] = path.name, path.read_bytes()
            names.append(name)
        return names, {**self.texts, **files}


def judged_tests(lab: Lab) -> list[Test]:
    """Returns the tests that a judge runs."""
    return [test for test in lab.tests if not (test.puzzle or test.retired)]
