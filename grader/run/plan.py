"""Describes one grading run of one lab."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from pathlib import Path

from grader.common.options import Options
from grader.common.paths import IMPLICIT_COURSE
from grader.results import input_paths
from grader.results.result import Result
from grader.results.score import Breakdown
from grader.run.backend import Backend
from labs.course.course_file import Course
from labs.course.lab import ROOT, Lab


@dataclass(frozen=True)
class Plan:
    """The parameters of one grading run."""

    lab: Lab
    submissions: Path
    out: Path
    options: Options = Options()
    course: Course = IMPLICIT_COURSE
    jobs: int = 1
    # Store no result for a submission that contains none of the lab's files.
    skip_absent: bool = False
    shared: bool = False  # other machines also write to `out`
    pytest_args: tuple[str, ...] = ()
    backend: Backend = Backend()
    # For a regrade, the result that each submission must match, by student file name.
    previous: Mapping[str, Result] = field(default_factory=dict)
    named: bool = False  # the instructor selected the students with --only
    # Do not regrade unchanged files just because another kit graded them.
    keeps_grades: bool = False
    is_live: bool = False  # the submissions are current, whatever their timestamps say
    has_new_options: bool = False  # the command line sets an option that affects grades
    inputs: tuple[Path, ...] = ()  # the download's files and the roster
    # Returns the command that reruns a student's stored files, given the file name.
    test_command: Callable[[str], str] | None = None
    is_replay: bool = False  # the test command is rerunning the results in `previous`
    is_packaged: bool = False  # the lab comes from an autograder's package
    # Maps result names to LogEntry.horizon, for results that may compete with another
    # attempt by the same student.
    contested: Mapping[str, float] = field(default_factory=dict)
    # Additional reference files for individual results; see migrate_options.py.
    exceptions: Mapping[str, Mapping[str, str]] = field(default_factory=dict)
    # Scores a grade with the instructor's decisions, for the progress lines.
    score: Callable[[Result], Breakdown] | None = None

    def secrets(self) -> list[Path]:
        """Returns the files and folders that student code must not read."""
        lab, options = self.lab, self.options
        kit = ROOT, lab.home, lab.path, options.judges, options.reference
        course = [] if self.course.is_implicit else [self.course.folder]
        inputs = self.submissions, *self.inputs, *input_paths.load(self.out)
        return [*kit, self.out, *course, *inputs]
