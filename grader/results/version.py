"""Computes the version hashes and seeds that determine whether a stored grade is still
valid."""

from __future__ import annotations

import hashlib
from dataclasses import replace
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
from labs.course import puzzles
from labs.course.lab import EDITION, ROOT, SUITES, Lab
from labs.course.starter import provided_files
from labs.course.syllabus import lab_toml

# Paths under grader/ whose code cannot change a grade. Everything else is hashed, so a
# new file or folder affects the version unless it is listed here.
_NOT_HASHED = (
    "__init__.py",
    "__main__.py",
    "checkoffs/",
    "cli/",
    "common/options.py",
    "common/paths.py",
    "report/",
    "run/fork_server.py",
    "run/progress.py",
    "run/scheduler.py",
    "run/sharding.py",
    "run/written_work.py",
    "intake/answers_file.py",
    "legacy/class_edition.py",
    "legacy/lab_copies.py",
    "legacy/migrate_points.py",
    "legacy/old_starters.py",
    "packaging/",
    "results/attempts.py",
    "results/folders.py",
    "results/reader.py",
    "results/settings.py",
    "results/shard_log.py",
    "tests/",
)
# Modules of labs/course/ that can change a grade. They define the default limits, and
# the starter and reference files that submissions are compared with.
_HASHED_COURSE_MODULES = (
    "frozen.py",
    "history.py",
    "lab.py",
    "marked.py",
    "merged_source.py",
    "puzzles.py",
    "starter.py",
    "syllabus.py",
)


@cache
def _hash(path: Path, *_: int) -> str:
    """Returns the SHA-256 of a file. The extra arguments are stat fields, which
    invalidate the cache when the file changes."""
    with open(path, "rb") as file:
        return hashlib.sha256(file.read()).hexdigest()


def _hash_files(paths: Iterable[tuple[str, Path]]) -> str:
    digest = hashlib.sha256()
    for name, path in paths:
        try:
            stat = path.stat()
            content = _hash(
                path, stat.st_ino, stat.st_size, stat.st_mtime_ns, stat.st_ctime_ns
            )
        except OSError as error:
            raise GraderError(
                f"cannot read {path} ({error.strerror}); build it with 'make kit "
                "judges reference'"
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
    """Returns the release number plus a hash of the code that can change a grade."""
    course = [f"labs/course/{name}" for name in _HASHED_COURSE_MODULES]
    scripts = ("replaced-files.sh", "student-files.sh")
    course += [f"labs/framework/scripts/{name}" for name in scripts]
    course += [f"labs/framework/puzzles/{name}.py" for name in ("answer", "referee")]
    files = grading_code(ROOT / "grader") + [(name, ROOT / name) for name in course]
    code = _hash_files(files)
    return f"{__version__}+{code[:12]}"


def lab_version(lab: Lab, options: Options) -> str:
    """Returns a hash of all the lab's files and programs that can change a grade."""
    kit = options.kit
    if not kit.is_dir():
        raise GraderError(f"there is no kit at {kit}; build it with 'make kit'")
    files = [
        (suite, judge_path(options.judges, lab, suite))
        for suite in SUITES
        if lab.of(suite)
    ]
    files += [
        (f"reference/{name}", reference_object(options.reference, name))
        for name in lab.for_earlier_package().needs
    ]
    files += [
        (f"kit/{path.relative_to(kit)}", path)
        for path in sorted(kit.rglob("*"))
        if path.is_file()
    ]
    if tools := puzzles.grading_tools(lab):
        files += [(name, options.judges / name) for name in tools]
        files += puzzles.paths(lab).items()
    text = lab_toml(replace(lab, edition=EDITION))  # the number affects no verdict
    text += ascii(provided_files(lab))
    return hashlib.sha256((text + _hash_files(files)).encode()).hexdigest()


# In a Gradescope package, this file holds the value of --seed that was given when the
# package was built.
GIVEN_SEED = ROOT / "grader/run-seed"


def default_seed(lab: Lab | str, version: str) -> str:
    """Returns the default grading seed, from which each submission's seed is derived.
    Students cannot predict it."""
    return _default_seed(lab if isinstance(lab, str) else lab.id, version, GIVEN_SEED)


@cache  # called once per result, and a class can have thousands
def _default_seed(lab_id: str, version: str, seed_file: Path) -> str:
    if seed_file.is_file():
        return normalize_seed(seed_file.read_text("ascii").strip())
    return _seed_of(f"{lab_id} {version}")


@cache  # called several times per result when reports are generated
def submission_seed(grading: str, submission: str) -> str:
    """Returns the seed for one submission's random inputs. The seed depends on the
    submitted files, so hard-coding answers from a report changes the inputs."""
    return _seed_of(f"{grading} {submission}") if submission else grading


def grading_seed_of(result: Result) -> str:
    """Returns the seed shared by all submissions in the run that produced `result`.
    This is either the grading seed or the value of --seed."""
    default = result.grading_seed or default_seed(result.lab, result.lab_version)
    return (
        default
        if result.seed == submission_seed(default, result.submission)
        else result.seed
    )


def earlier_seed(results: Iterable[Result]) -> str | None:
    """Returns the grading seed that was previously used for this class, if any. Reusing
    it keeps the random inputs stable when tests or points change, so that no student
    loses points because of different inputs."""
    for result in results:
        default = default_seed(result.lab, result.lab_version)
        if result.status == Status.GRADED and explicit_seed(result) in (None, default):
            return grading_seed_of(result)
    return None


def explicit_seed(result: Result) -> str | None:
    """Returns the value of --seed, or None if the result has a derived seed."""
    return result.seed if result.seed == grading_seed_of(result) else None


def _seed_of(text: str) -> str:
    digest = hashlib.sha256(text.encode()).digest()
    return f"0x{int.from_bytes(digest[:8], 'big'):016x}"


@cache
def race_seed(judges: Path, lab: Lab, seed: str) -> str:
    """Returns the seed for races. It is derived from the grading seed and is therefore
    the same for all submissions.

    The race seed never appears in any output, because it would allow students to
    predict each node's behaviour. Students cannot compute the seed either, since it
    depends on the hidden judge. They can still learn about a race by taking part in it,
    but a different grading seed produces a different race.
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
    """Returns a new result without verdicts.

    `submission` is the hash of the submitted files. `seed`, if given, is used
    unchanged. `earlier` is the result of earlier_seed() for the class.
    """
    default = default_seed(lab, version)
    inherited = earlier if earlier and earlier != default and seed is None else ""
    return Result(
        lab=lab.id,
        student=student,
        submission=submission,
        grader=grader_version(),
        lab_version=version,
        seed=seed or submission_seed(inherited or default, submission),
        grading_seed=inherited,
        max=lab.points,
    )


def normalize_seed(text: str) -> str:
    try:
        value = int(text, 0)
        if not 0 <= value < 1 << 64:
            raise ValueError
    except ValueError:
        raise GraderError(
            f"--seed={text}: the seed must be an unsigned 64-bit integer, such as "
            "0x1f"
        ) from None
    return f"0x{value:016x}"
