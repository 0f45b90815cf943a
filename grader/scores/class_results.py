"""Locates and loads a class's results, roster and decisions. Gradebooks, pages and
exports are generated from the rows that this module returns."""

import shlex
from collections.abc import Sequence
from dataclasses import replace
from functools import cached_property
from pathlib import Path

from grader import migrations
from grader.common.errors import GraderError
from grader.common.paths import COMMAND, enclosing_course
from grader.common.text import format_names
from grader.decisions import adjustments as adjustments_file
from grader.decisions import confirmations, waivers
from grader.results import settings
from grader.results.reader import results_in
from grader.results.result import Result
from grader.results.score import Scheme
from grader.results.settings import StoredOptions
from grader.results.statuses import Status
from grader.rosters import stored_roster, teams
from grader.rosters.directory import Directory
from grader.rosters.roster import Formats
from grader.scores import delivery_log, lateness
from grader.scores.entries import Entry, LabResults, Pair, Row
from grader.scores.row_builder import build_rows
from labs.course.course_file import Course
from labs.course.lab import ROOT, Lab


class CourseResults(tuple[LabResults, ...]):
    """The results of several labs. Caches the matching of students across the labs."""

    @cached_property
    def everybody(self) -> list[Row]:
        return build_rows(self)


def label(labs: Sequence[Lab]) -> str:
    return " and ".join(lab.label for lab in labs)


def folder(course: Course, labs: Sequence[Lab], out: str | None) -> Path:
    """Returns the output folder for the pages and the gradebook of these labs."""
    if out:
        return Path(out)
    grades = course.folder / "grades"
    return grades / labs[0].id if len(labs) == 1 else grades


def flags(course: Course, labs: Sequence[Lab], out_dir: Path) -> list[str]:
    """Returns the command-line options that select these labs and their results."""
    args = []
    for lab in labs:
        builtin = lab.home.is_relative_to(ROOT / "labs")
        args += ["--lab", lab.id if builtin else str(lab.origin or lab.path)]
    if not course.is_implicit and enclosing_course(Path()) != course.folder:
        args += ["--course", str(course.folder)]
    default = out_dir.resolve() == folder(course, labs, None).resolve()
    return args if default else [*args, "--out", str(out_dir)]


def command(course: Course, lab: Lab, out: Path, name: str, *options: str) -> str:
    """Returns the command line that runs a command on one lab's results."""
    return shlex.join([*COMMAND, name, *flags(course, [lab], out), *options])


def test_command(course: Course, lab: Lab, out: Path, student: str) -> str:
    """Returns the command line that reruns a student's stored files."""
    return shlex.join([*COMMAND, "test", student, *flags(course, [lab], out)])


def regrade_command(course: Course, lab: Lab, out: Path, *options: str) -> str:
    """Returns the command line that regrades a lab. It includes --update rules if this
    kit does not support the class's rules."""
    rules = () if lab.has_current_rules else ("--update", "rules")
    return command(course, lab, out, "regrade", *options, *rules)


def results_folder(labs: Sequence[Lab], lab: Lab, out_dir: Path) -> Path:
    """Returns the folder that holds the results for `lab`, which is one of `labs`."""
    return out_dir if len(labs) == 1 else out_dir / lab.id


def locate(lab: Lab, folder: Path) -> Path:
    """Returns a lab's results folder, given that folder itself, the results folder of
    several labs, or a course folder."""
    inside = (folder / "grades" / lab.id, folder / lab.id)
    return next((path for path in inside if path.is_dir()), folder)


def with_results(labs: Sequence[Lab], folder: Path) -> dict[Lab, Path]:
    """Returns the results folder of each lab that has results under `folder`."""
    located = {lab: locate(lab, folder) for lab in labs}
    return {
        lab: path
        for lab, path in located.items()
        if any(result.lab == lab.id for result in results_in(path))
    }


def graded_labs(
    labs: Sequence[Lab], out_dir: Path, named: bool
) -> list[tuple[Lab, Path]]:
    """Returns each lab with its results folder. If `named` is false (the user did not
    specify the labs), omits labs without results, unless no lab has any."""
    folders = [(lab, results_folder(labs, lab, out_dir)) for lab in labs]
    existing = [
        (lab, path) for lab, path in folders if named or (path / "results").is_dir()
    ]
    if not existing and (out_dir / "results").is_dir():
        raise GraderError(
            f"{out_dir} contains the results of a single lab; specify the lab with "
            "--lab"
        )
    return existing or folders


def read_lab(
    course: Course, lab: Lab, out: Path, formats: Formats, zero_refused: bool = False
) -> LabResults:
    pairs = migrations.open_results(lab, out)
    if zero_refused or (settings.load(out).options or StoredOptions()).zero_refused:
        pairs = [(_zero(result), newer) for result, newer in pairs]
    return with_decisions(course, lab, out, formats, pairs)


def read_leniently(
    course: Course, lab: Lab, out: Path, formats: Formats
) -> CourseResults:
    """Reads one lab, and skips the decisions about students who are not known yet."""
    found = read_lab(course, lab, out, formats)
    typed = replace(found.adjustments, skip_unknown=True)
    return CourseResults([replace(found, adjustments=typed)])


def with_decisions(
    course: Course, lab: Lab, out: Path, formats: Formats, pairs: list[Pair]
) -> LabResults:
    """Combines results with the roster and the decisions that are stored in `out`.
    A course's other results folders, such as one for a final ranking, fall back on the
    roster, the adjustments and the waivers of the course."""
    roster = stored_roster.load(lab, out, formats)
    typed = adjustments_file.load(course, out)
    home, waived = course.results(lab.id), settings.load(out).waivers
    if not course.is_implicit and out.resolve() != home.resolve():
        waived = settings.load(home).waivers | waived
        roster = roster or stored_roster.load(lab, home, formats)
        inherited = adjustments_file.load(course, home)
        typed = replace(
            typed,
            students=inherited.students | typed.students,
            sources=inherited.sources | typed.sources,
            skip_unknown=bool(inherited.students),
        )
    is_synced = course.lab_with_results(out) in course.assignments
    return LabResults(
        lab,
        pairs,
        roster and teams.applied(roster, (result for result, _ in pairs)),
        typed,
        waivers.updated(lab, waived, {}),
        out,
        course,
        confirmed=confirmations.load(out),
        times=lateness.load(out) if is_synced else None,
        held_by_sync=held_by_sync(out) if is_synced else frozenset(),
    )


def held_by_sync(out: Path) -> frozenset[str]:
    """Returns the user IDs of the students whose full report sync is holding."""
    records = delivery_log.load(out, lambda each: dict(each("student")))
    return frozenset(user for user in records if records[user].get("is_report_held"))


def _zero(result: Result) -> Result:
    return replace(result, zero=True) if result.status == Status.REFUSED else result


def everybody(course_results: Sequence[LabResults]) -> list[Row]:
    """Returns a row for each student who has submitted or is on a roster, by name."""
    if isinstance(course_results, CourseResults):
        return course_results.everybody
    return build_rows(course_results)


def rows(course_results: Sequence[LabResults]) -> list[Row]:
    """Returns the rows of the students who have a result or an adjustment."""
    return [row for row in everybody(course_results) if row.has_page]


def code_scores(students: Sequence[Row], index: int) -> list[float]:
    """Returns one lab's scores as in the gradebook, one per student, without marks."""
    scores = (row.entries[index].final_code_score for row in students)
    return [score for score in scores if score is not None]


def named(among: Sequence[Row], names: Sequence[str]) -> list[Row]:
    """Returns the rows of the students whom the instructor named in an option."""
    if not names:
        return []
    directory = Directory(
        [[row.student, *(result.student for result in row.results)] for row in among]
    )
    # The members of a group share a result, so prefer a student's own identifiers.
    personal = Directory([[row.student] for row in among])
    chosen: set[int] = set()
    for name in names:
        found = personal.find(name) or directory.find(name)
        if not found:
            raise GraderError(
                f"there is no student {name!r}; {directory.suggestion(name)}"
            )
        if len(found) > 1:
            raise GraderError(
                f"{name!r} matches {format_names(among[i].name for i in found)}; use a "
                "login, ID or email address"
            )
        chosen.update(found)
    return [among[index] for index in sorted(chosen)]


def row(lab: Lab, result: Result) -> Row:
    """Builds a row from a single result."""
    return Row(result.student, (Entry(Scheme(lab), result),))
