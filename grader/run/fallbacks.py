"""Replaces the files that do not build, and chooses the files for each grading."""

from collections.abc import Callable, Sequence
from functools import cached_property

from grader.results.result import Build, Need
from grader.results.statuses import BuildStatus
from grader.run.build import Built
from grader.run.lost_helpers import dependency_of
from grader.run.selection import Selection

DOES_NOT_BUILD = "your version does not build with this lab's files"
BY_DEFAULT = "your version is used only if it raises your score"

# Builds a host. Raises an exception if an infrastructure error occurs.
BuildHost = Callable[[Selection], Built]


def repaired(
    submitted: Selection, build: BuildHost, omitted: Sequence[str] = ()
) -> Selection | None:
    """Replaces faulty files until the rest build. Returns None if they never do."""
    files: Selection | None = _omit(submitted, *omitted)
    while files and not (built := build(files)).ok:
        files = _without_culprit(submitted, files, built)
    return files


def _without_culprit(
    submitted: Selection, files: Selection, built: Built
) -> Selection | None:
    for culprit in built.culprits:
        name = files.main_file(culprit)
        if name in files.replaced:
            if culprit != name and culprit in files.texts:
                return files.without([culprit])  # another file still links this helper
        elif name in files.lab.needs:
            dependency = dependency_of(name, submitted, files, built)
            why, log, cause = dependency or (DOES_NOT_BUILD, built.log, "")
            return files.with_reference([name], why, log, cause=cause)
        elif name in files.own:
            # Never replace the student's last file, since stubs alone earn no points.
            if len(files.own) == 1:
                return None
            if dependency := dependency_of(name, submitted, files, built):
                return files.with_starter(name, *dependency)
            why = "your version does not build"
            if built.status == BuildStatus.REFUSED:
                why = f"your code breaks a rule: {Build(built.status, built.log).rule}"
            return files.with_starter(name, why, built.log)
    return None


class Gradings:
    """The candidate sets of source files for a submission. Each set is built on first
    use, and is None if it does not build."""

    def __init__(self, submitted: Selection, build: BuildHost) -> None:
        self.submitted, self.build = submitted, build

    @cached_property
    def with_earlier(self) -> Selection | None:
        return repaired(self.submitted, self.build)

    @cached_property
    def without_earlier(self) -> Selection | None:
        return repaired(self.submitted, self.build, self.submitted.earlier)

    def first(self) -> Selection:
        """Selects the files to grade first. A student's file from an earlier lab is
        included only if this lab's files do not build without it."""
        files, alone = self.submitted, self.without_earlier
        if not files.earlier or (alone and alone.own == files.own):
            return alone or files
        best = self.with_earlier
        if best is None or (alone and not best.own > alone.own):
            return alone or files
        for name in reversed(best.earlier):  # files use helpers of the labs before them
            if self.build(_omit(best, name)).ok:
                best = _omit(best, name)
        return best

    def as_graded(self, needs: Sequence[Need]) -> Selection:
        """Selects the files that were used for a stored grade, given its `needs`. The
        grade may have come from a second grading."""
        own = {need.file for need in needs if need.whose == "own"}
        omitted = [name for name in self.submitted.earlier if name not in own]
        return repaired(self.submitted, self.build, omitted) or self.first()


def _omit(files: Selection, *names: str) -> Selection:
    return files.with_reference(names, BY_DEFAULT, usable=True)
