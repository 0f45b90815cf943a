"""A class's secret seeds, and the seeds that are derived from them.

The secrets are stored in the lab's results folder when it is first graded, so that an
update of the kit changes nobody's random inputs. Their initial values are
deterministic, so that concurrent shards and clones of a course agree on them.
"""

import hashlib
import json
from dataclasses import asdict, dataclass
from functools import cache
from itertools import chain
from pathlib import Path

from grader.common.errors import GraderError, StoreError
from grader.common.students import Student
from grader.results import course_secret, version
from grader.results.reader import results_in
from grader.results.result import Result, read_json, write_shared
from grader.results.statuses import Status
from labs.course.course_file import Course
from labs.course.lab import Lab

NAME = ".seeds.json"


@dataclass(frozen=True)
class Seeds:
    grading: str  # each submission's seed is derived from this one
    race_key: str  # keeps the race unpredictable even if --seed is easy to guess

    def race(self, result: Result) -> str:
        """Returns the seed for races and sales days, which the whole class shares. It
        must not appear in any output, because it predicts every fault."""
        return _seed_of(f"race {self.race_key} {grading_seed_of(result)}")

    def json(self) -> bytes:
        return (json.dumps(asdict(self)) + "\n").encode()


def _seed_of(text: str) -> str:
    digest = hashlib.sha256(text.encode()).digest()
    return f"0x{int.from_bytes(digest[:8], 'big'):016x}"


def normalize(text: str) -> str:
    try:
        value = int(text, 0)
        if not 0 <= value < 1 << 64:
            raise ValueError
    except ValueError:
        raise GraderError(
            f"--seed={text}: the seed must be an unsigned 64-bit integer, such as 0x1f"
        ) from None
    return f"0x{value:016x}"


# ---- The seeds of a result ----


@cache  # called several times per result when reports are generated
def submission_seed(grading: str, submission: str) -> str:
    """Returns the seed for one submission's random inputs. The seed depends on the
    submitted files, so hard-coding answers from a report changes the inputs."""
    return _seed_of(f"{grading} {submission}") if submission else grading


@cache
def implied_seed(lab_id: str, lab_version: str) -> str:
    """Returns the grading seed for a legacy result that has no recorded one."""
    return _seed_of(f"{lab_id} {lab_version}")


def explicit_seed(result: Result) -> str | None:
    """Returns the value of --seed, or None if the result has a derived seed."""
    grading = result.grading_seed or implied_seed(result.lab, result.lab_version)
    # The first release used the grading seed itself for every submission.
    derived = submission_seed(grading, result.submission), grading
    return None if result.seed in derived else result.seed


def grading_seed_of(result: Result) -> str:
    """Returns the seed shared by all submissions in the run that produced `result`.
    This is either the grading seed or the value of --seed."""
    recorded = explicit_seed(result) or result.grading_seed
    return recorded or implied_seed(result.lab, result.lab_version)


def is_same_choice(old: Result, new: Result) -> bool:
    """Returns whether two results have the same --seed, or the same class secret as far
    as `old` has recorded it."""
    same_secret = old.grading_seed in ("", new.grading_seed)
    return same_secret and explicit_seed(old) == explicit_seed(new)


def blank_result(
    lab: Lab,
    student: Student,
    submission: str,
    lab_version: str,
    seeds: Seeds,
    explicit: str | None = None,
) -> Result:
    """Returns a new result without verdicts. `submission` is the hash of the submitted
    files, and `explicit` is the value of --seed."""
    return Result(
        lab=lab.id,
        student=student,
        submission=submission,
        grader=version.grader_version(),
        lab_version=lab_version,
        seed=explicit or submission_seed(seeds.grading, submission),
        grading_seed="" if explicit else seeds.grading,
        max=lab.points,
    )


# ---- The seeds of a class ----


def load(out: Path) -> Seeds | None:
    try:
        table = read_json(out / NAME)
        return None if table is None else Seeds(**table)
    except StoreError:  # only the owner can read the file, so it may well be intact
        raise
    except (GraderError, TypeError):
        raise GraderError(
            f"{out / NAME} is damaged; restore it from a copy of the folder, or delete "
            "it and regrade the class"
        ) from None


def save(out: Path, seeds: Seeds) -> None:
    write_shared(out / NAME, seeds.json(), course_secret.MODE)


def of_kit(lab: Lab, judges: Path) -> Seeds:
    """Returns the initial seeds outside a course. They depend on the hidden judge,
    which students do not have."""
    key = version.judges_hash(lab, judges)
    return Seeds(_seed_of(f"grading {key}"), key)


def of_secret(folder: Path, lab_id: str) -> Seeds | None:
    """Derives a lab's seeds from the course's secret, if `folder` has one."""
    key = course_secret.derive(folder, f"seeds {lab_id}")
    return Seeds(_seed_of(f"grading {key}"), key) if key else None


def _initial(course: Course, lab: Lab, out: Path, judges: Path) -> Seeds:
    if course.is_implicit:
        return of_kit(lab, judges)
    home = course.results(lab.id)
    if out.resolve() != home.resolve():
        return of_class(course, lab, home, judges)
    return of_secret(home.parent, lab.id) or of_kit(lab, judges)


def of_class(course: Course, lab: Lab, out: Path, judges: Path) -> Seeds:
    """Returns the seeds for the results folder `out`. Stores nothing."""
    # Look for a grade first, because a concurrent shard stores the seeds before it
    # stores any grade.
    grades = (each for each in results_in(out) if each.status == Status.GRADED)
    first = next(grades, None)
    if stored := load(out):
        return stored
    initial = _initial(course, lab, out, judges)
    if first is None:
        return initial
    derived = (r for r in chain([first], grades) if explicit_seed(r) is None)
    used = next(map(grading_seed_of, derived), None)
    if used == initial.grading:
        return initial
    # An earlier release graded this class, and used the judges' hash as the race key.
    return Seeds(used or initial.grading, version.judges_hash(lab, judges))
