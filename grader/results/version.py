"""Versions and seeds: what must be equal for two gradings to be the same one."""

from __future__ import annotations

import hashlib
from functools import cache
from pathlib import Path
from typing import Iterable

from grader import __version__
from grader.common.errors import GraderError
from grader.common.options import Options
from grader.common.paths import judge_path, reference_object
from grader.common.students import Student
from grader.results.result import Result
from grader.results.statuses import Status
from labs.course.lab import ROOT, SUITES, Lab

# Paths below grader/ whose code cannot change a grade. Everything else is hashed, so
# a new file or folder counts until it is listed here.
_NOT_HASHED = (
    "__init__.py",
    "__main__.py",
    "cli/",
    "common/options.py",
    "common/paths.py",
    "grades/",
    "grading/fork_server.py",
    "grading/progress.py",
    "grading/scheduler.py",
    "grading/sharding.py",
    "packaging/",
    "results/folders.py",
    "results/reader.py",
    "tests/",
)
# Modules of labs/course/ that can change a grade. They define the default limits, and
# the starter and reference files that submissions are compared with.
_HASHED_COURSE_MODULES = ("lab.py", "merged_source.py", "starter.py", "syllabus.py")


@cache
def _hash(path: Path, *_: int) -> str:
    """The hash of a file in this state. A command asks for it several times."""
    with open(path, "rb") as file:
        return hashlib.sha256(file.read()).hexdigest()


def _hash_files(paths: Iterable[tuple[str, Path]]) -> str:
    digest = hashlib.sha256()
    for name, path in paths:
        try:
            now = path.stat()
            content = _hash(
                path, now.st_ino, now.st_size, now.st_mtime_ns, now.st_ctime_ns
            )
        except OSError as error:
            raise GraderError(
                f"cannot read {path} ({error.strerror}); make it with "
                "'make kit judges reference'"
            ) from None
        digest.update(f"{name}\0{content}\n".encode("utf-8", "surrogateescape"))
    return digest.hexdigest()


def grading_code(folder: Path) -> list[tuple[str, Path]]:
    """Returns the name and path of each source file that can change a grade."""
    return [
        (name, path)
        for path in sorted(folder.rglob("*"))
        if path.suffix in (".py", ".c", ".h", ".txt")
        and not (name := path.relative_to(folder).as_posix()).startswith(_NOT_HASHED)
    ]


@cache
def grader_version() -> str:
    """The version, and a hash over the code that can change a grade."""
    course = [f"labs/course/{name}" for name in _HASHED_COURSE_MODULES]
    files = grading_code(ROOT / "grader") + [(name, ROOT / name) for name in course]
    code = _hash_files(files)
    return f"{__version__}+{code[:12]}"


def lab_version(lab: Lab, options: Options) -> str:
    """A hash over everything of the lab that can change a grade."""
    kit = options.kit
    if not kit.is_dir():
        raise GraderError(f"there is no kit at {kit}; make it with 'make kit'")
    files = [("lab.toml", lab.path)]
    files += [
        (suite, judge_path(options.judges, lab, suite))
        for suite in SUITES
        if lab.of(suite)
    ]
    files += [
        (f"reference/{n}", reference_object(options.reference, n)) for n in lab.needs
    ]
    files += [
        (f"kit/{path.relative_to(kit)}", path)
        for path in sorted(kit.rglob("*"))
        if path.is_file()
    ]
    return _hash_files(files)


# A package for Gradescope holds the number that was given to make it here.
GIVEN_SEED = ROOT / "grader/grading-seed"


def default_seed(lab: Lab | str, version: str) -> str:
    """The seed of a grading, from which the seeds of its submissions are made. Nobody
    can know it before the grading."""
    return _default_seed(lab if isinstance(lab, str) else lab.id, version, GIVEN_SEED)


@cache  # thousands of results ask for it
def _default_seed(lab_id: str, version: str, given: Path) -> str:
    if given.is_file():
        return normal_seed(given.read_text("ascii").strip())
    return _seed_of(f"{lab_id} {version}")


@cache  # several steps of a report ask for it
def submission_seed(grading: str, submission: str) -> str:
    """The seed of one submission's random inputs. It depends on the files: students who
    copy answers from a report into a file get other questions."""
    return _seed_of(f"{grading} {submission}") if submission else grading


def grading_seed_of(result: Result) -> str:
    """What all submissions of a grading have in common: the grading's own seed, or the
    seed that was asked for."""
    own = result.grading_seed or default_seed(result.lab, result.lab_version)
    return (
        own if result.seed == submission_seed(own, result.submission) else result.seed
    )


def earlier_seed(results: Iterable[Result]) -> str | None:
    """The seed of an earlier grading of the class. If tests or points change, students
    keep their random inputs, so that nobody loses a point by other ones."""
    for result in results:
        own = default_seed(result.lab, result.lab_version)
        if result.status == Status.GRADED and chosen_seed(result) in (None, own):
            return grading_seed_of(result)
    return None


def chosen_seed(result: Result) -> str | None:
    """The seed that was asked for; None for a submission's own."""
    return result.seed if result.seed == grading_seed_of(result) else None


def _seed_of(text: str) -> str:
    digest = hashlib.sha256(text.encode()).digest()
    return f"0x{int.from_bytes(digest[:8], 'big'):016x}"


@cache
def race_seed(judges: Path, lab: Lab, seed: str) -> str:
    """The seed of races. All submissions of a grading have the same one, made from the
    grading's `seed` (grading_seed), and no output shows it.

    Whoever knew it could predict what each node does. It depends on the judges, and
    students do not have the hidden one. Students can learn what a race was like by
    running in it; a grading with another seed has another race.
    """
    files = (
        (suite, judge_path(judges, lab, suite)) for suite in SUITES if lab.of(suite)
    )
    return _seed_of(f"race {_hash_files(files)} {seed}")


def blank(
    lab: Lab,
    student: Student,
    submission: str,
    version: str,
    seed: str | None = None,
    earlier: str | None = None,
) -> Result:
    """A result without verdicts. `submission` is the hash of what was taken; `seed` is
    used as it is, where one was asked for. `earlier` is the class's earlier_seed."""
    own = default_seed(lab, version)
    drawn = earlier if earlier and earlier != own and seed is None else ""
    return Result(
        lab=lab.id,
        student=student,
        submission=submission,
        grader=grader_version(),
        lab_version=version,
        seed=seed or submission_seed(drawn or own, submission),
        grading_seed=drawn,
        max=lab.points,
    )


def normal_seed(text: str) -> str:
    try:
        value = int(text, 0)
        if not 0 <= value < 1 << 64:
            raise ValueError
    except ValueError:
        raise GraderError(
            f"--seed={text}: a seed is a number of at most 64 bits, such as 0x1f"
        ) from None
    return f"0x{value:016x}"
