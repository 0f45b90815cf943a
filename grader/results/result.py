"""The result of one submission: a JSON file from which all reports are generated.

grader/docs/internals.md describes the format.

Result files are replaced atomically. NAME.json holds the current grade. A newer attempt
is written to NAME.next.json, and replaces NAME.json only once it has a grade. An
infrastructure error or a refused submission therefore never overwrites a grade.
"""

import json
import os
import re
import uuid
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import asdict, dataclass, field, replace
from datetime import UTC, datetime
from functools import partial
from hashlib import sha256
from pathlib import Path
from typing import Any, Literal

from grader.common import disk
from grader.common.errors import GraderError, StoreError
from grader.common.students import Receipt, Student
from grader.common.text import cut, storable
from grader.results.provenance import Provenance
from grader.results.report_fields import Field, parse_fields, render
from grader.results.score import (
    Allowance,
    Alternative,
    Deduction,
    Outcome,
    Rerun,
    Scheme,
    breakdown,
)
from grader.results.statuses import BuildStatus, Chosen, Fault, Kind, Status, Verdict
from labs.course.lab import Lab

SCHEMA = 1
HISTORY_MAX = 50
_MAX_STEM = 200  # bytes; leaves room for the suffix of a temporary file
ATTEMPT = ".next.json"
# The remark shown to a student who submitted the unmodified starter.
STARTER = (
    "You submitted the unmodified starter code. If this was a mistake, submit the "
    "file that contains your work."
)
# Matches the kit's report of a rule violation, which starts with "FILE:" or
# "FILE:LINE:". Does not match the context lines that the compiler prints for a warning.
RULE = re.compile(
    r"(?m)^[^\s:][^:\n]*:(?:\d+:)? "
    r"(?!In function |At top level|Assembler messages|Warning: ).+"
)
_OPTIONAL_TEST_KEYS = """harm unimplemented cause rule minor rerun shrinkable violated
    site fields has_run trace""".split()
# The fields of a Result that are known before any test runs.
METADATA_FIELDS = (
    "student",
    "remarks",
    "untouched",
    "folder",
    "receipt",
    "attempts",
    "attempt_log",
    "stored",
    "answers",
    "attachments",
)


@dataclass(frozen=True)
class Measure:
    """A value that a test measured, used to rank students."""

    name: str
    unit: str
    value: float
    best: Literal["least", "most"]

    @property
    def title(self) -> str:
        return f"{self.name} ({self.unit})"


@dataclass
class TestResult:
    name: str
    part: str
    suite: str
    points: float
    max: float
    verdict: Verdict
    kind: Kind = Kind.NONE
    message: str = ""  # plain text, which follows any `fields`
    ms: int = 0
    measures: tuple[Measure, ...] = ()
    fault: Fault | None = None  # set only for an infrastructure error
    harm: str = ""  # the harm that a failure showed, such as "lost write"
    unimplemented: bool = False  # whether the test reached a function that is a stub
    cause: str = ""  # see score.Outcome
    rule: str = ""
    minor: bool = False
    rerun: Rerun | None = None
    shrinkable: bool = False  # whether the report shows a case that could be shrunk
    violated: str = ""  # the broken rule, which may not be the test's own
    site: str = ""  # the source line of an error, such as "take at coordinator.c:737"
    fields: tuple[Field, ...] = ()  # the judge's failure report
    has_run: bool = False  # whether the report shows a cluster run, which can be drawn
    trace: str = ""  # the compressed trace of that run, if kept; see traces.py

    __test__ = False

    @property
    def passed(self) -> bool:
        return self.verdict == Verdict.PASSED

    @property
    def text(self) -> str:
        """The failure report and the message, as they appear in a terminal."""
        return render(self.fields, self.message)


@dataclass
class Build:
    status: BuildStatus
    log: str = ""
    ms: int = 0
    fault: Fault | None = None  # set only for an infrastructure error

    @property
    def rule(self) -> str:
        """The first rule violation in the log of a refused build. Compiler warnings are
        skipped; they can be recognized by their column number."""
        found = RULE.search(self.log)
        return found[0] if found else self.log.partition("\n")[0]


@dataclass
class Need:
    """Records which version of a file was graded: the student's, the reference version
    or the starter version."""

    file: str
    whose: Literal["own", "reference", "starter"]
    why: str = ""  # why the file was replaced, or advice about the student's file
    log: str = ""  # the log of the failed build
    # True if the student's version was not graded, although it builds and is not known
    # to lower the score.
    usable: bool = False
    # The file that contains the error, if this file was replaced only because it uses a
    # helper from that file.
    cause: str = ""

    @property
    def requires_reference(self) -> bool:
        """Whether check-offs and extracted folders must use the reference version."""
        return self.whose == "reference" and not self.usable


@dataclass(frozen=True)
class LogEntry:
    """One of a student's attempts; see attempt_log.py."""

    fingerprint: str
    submission: str  # a prefix of Result.submission
    source: str  # a description for the instructor
    since: float  # the Unix time at which this attempt last became the current one
    order: float = 0  # see attempts.order()
    file_time: str = ""
    by_hand: bool = False  # passed to `grade` individually, not in a download
    chosen: Chosen = Chosen.NO
    # For a chosen attempt, the highest `order` among all of the student's results,
    # including those stored under other names.
    horizon: float = 0


@dataclass
class Result:
    lab: str
    student: Student
    submission: str
    grader: str
    lab_version: str
    seed: str
    max: float
    # The grading seed from which `seed` was derived. Empty with --seed, and in some
    # results of earlier releases (see seeds.py).
    grading_seed: str = ""
    provenance: Provenance | None = None  # None in results of 2.7.0 and earlier
    level: str = ""
    reason: str = ""
    status: Status = Status.PENDING
    note: str = ""
    build: Build | None = None
    needs: list[Need] = field(default_factory=list)
    # The student's files that were compiled.
    files: list[str] = field(default_factory=list)
    # Notes for the student about how the submitted files were interpreted.
    remarks: list[str] = field(default_factory=list)
    # True for the unmodified starter. The last remark then tells the student about it.
    untouched: bool = False
    folder: str = ""  # the download's path, unless the result is in a course
    receipt: Receipt = Receipt()
    # The fingerprints of the attempts so far, ending with this one (see attempts.py).
    attempts: list[str] = field(default_factory=list)
    attempt_log: list[LogEntry] = field(default_factory=list)
    # The content hash of each submitted file, by name (see file_store.py).
    stored: dict[str, str] = field(default_factory=dict)
    answers: str = ""  # the content hash of answers.md, if there is one
    # The content hash of each other file for the marker, by name.
    attachments: dict[str, str] = field(default_factory=dict)
    tests: list[TestResult] = field(default_factory=list)
    earlier_package: bool = False  # legacy field; see migrations/old_scoring.py
    # The score without the instructor's decisions. settle() updates these three fields.
    score: float = 0
    deduction: Deduction | None = None
    allowance: Allowance | None = None
    # Whether a time limit cut the tests or their reruns short. More time could then
    # raise the score.
    out_of_time: bool = False
    spent_ms: int = 0
    graded_at: str = ""
    history: list[dict[str, Any]] = field(default_factory=list)
    # Set by --zero-refused to score a refused submission as 0. Not stored.
    zero: bool = False
    # Other ways to score this result, which are set when it is opened. Not stored.
    alternatives: Sequence[Alternative] = ()

    @property
    def complete(self) -> bool:
        """Whether grading has finished, with either a grade or a refusal."""
        return self.status in (Status.GRADED, Status.REFUSED)

    @property
    def counts(self) -> bool:
        """Whether this result counts as a grade."""
        return self.status == Status.GRADED or (
            self.status == Status.REFUSED and self.zero
        )

    @property
    def advice(self) -> list[str]:
        """The stored hints about the student's files from earlier labs."""
        return sorted({n.why for n in self.needs if n.whose == "own" and n.why})

    @property
    def outcomes(self) -> Sequence[Outcome]:
        return [
            Outcome(
                t.name,
                t.part,
                t.max,
                t.passed,
                t.harm,
                t.cause,
                t.rule,
                t.minor,
                t.rerun,
            )
            for t in self.tests
        ]

    @property
    def key(self) -> tuple[str, str, str, str, str]:
        """The grading inputs. Results with equal keys are interchangeable."""
        return (self.lab, self.submission, self.grader, self.lab_version, self.seed)

    def has_points_of(self, lab: Lab) -> bool:
        """Returns whether this result has exactly the lab's tests and points."""
        own = {lab.current_name(o.name): round(o.points, 6) for o in self.outcomes}
        return own == {test.name: round(test.points, 6) for test in lab.tests}

    def is_undone_by(self, kit: Provenance | None) -> bool:
        """Returns whether this is a grade with corrections that `kit` lacks."""
        if not (kit and self.provenance and self.counts):
            return False
        earlier = (Provenance.parse(each.get("provenance")) for each in self.history)
        return kit.would_undo(self.provenance, filter(None, earlier))

    def test(self, name: str) -> TestResult | None:
        return next((test for test in self.tests if test.name == name), None)

    def tests_of(self, lab: Lab) -> list[TestResult | None]:
        """Returns one item per test of the lab, in the lab's order. The item is None
        for a test that has not run."""
        by_name = {lab.current_name(test.name): test for test in self.tests}
        return [by_name.get(test.name) for test in lab.tests]

    def add(self, test: TestResult, lab: Lab) -> None:
        order = {t.name: i for i, t in enumerate(lab.tests)}
        kept = [t for t in self.tests if t.name != test.name]
        test.message = cut(storable(test.message))
        test.fields = tuple(f._replace(text=cut(storable(f.text))) for f in test.fields)
        self.tests = sorted([*kept, test], key=lambda t: order.get(t.name, 0))

    def settle(self, lab: Lab, note: str = "") -> None:
        """Updates the score, the status and the timestamp to reflect the verdicts."""
        verdicts = {test.name: test.verdict for test in self.tests}
        unfinished = [
            Outcome(test.name, test.part, test.points, passed=False)
            for test in lab.tests
            if test.name not in verdicts
        ]
        outcomes = [*self.outcomes, *unfinished]
        found = breakdown(outcomes, Scheme(lab))
        self.score = found.tests or 0
        self.deduction, self.allowance = found.deduction, found.allowance
        if Verdict.INFRA_ERROR in verdicts.values() or (
            self.build is not None and self.build.status == BuildStatus.INFRA_ERROR
        ):
            self.status = Status.INFRA_ERROR
            self.note = note or next(
                (t.message for t in self.tests if t.verdict == Verdict.INFRA_ERROR),
                self.build.log if self.build else "",
            )
        elif all(test.name in verdicts for test in lab.tests):
            self.status, self.note = Status.GRADED, ""
        else:
            self.status, self.note = Status.PENDING, note
        self.graded_at = datetime.now(UTC).isoformat(timespec="seconds")

    def summary(self) -> dict[str, Any]:
        deduction = {"deduction": asdict(self.deduction)} if self.deduction else {}
        harms = {test.name: test.harm for test in self.tests if test.harm}
        causes = {test.name: test.cause for test in self.tests if test.cause}
        rules = {test.name: test.rule for test in self.tests if test.rule}
        minor = [test.name for test in self.tests if test.minor]
        reruns = {test.name: asdict(test.rerun) for test in self.tests if test.rerun}
        kit = {"provenance": self.provenance.json()} if self.provenance else {}
        return {
            "submission": self.submission,
            "grader": self.grader,
            "lab_version": self.lab_version,
            "seed": self.seed,
            "graded_at": self.graded_at,
            "score": self.score,
            "max": self.max,
            "tests": {test.name: test.points for test in self.tests},
            **kit,
            **deduction,
            **({"harms": harms} if harms else {}),
            **({"causes": causes} if causes else {}),
            **({"rules": rules} if rules else {}),
            **({"minor": minor} if minor else {}),
            **({"reruns": reruns} if reruns else {}),
        }

    def json(self) -> dict[str, Any]:
        table = asdict(self) | {"student": self.student.json()}
        table["sandbox"] = {"level": table.pop("level"), "reason": table.pop("reason")}
        table.update(schema=SCHEMA, complete=self.complete)
        table["receipt"] = {k: value for k, value in table["receipt"].items() if value}
        for stored, test in zip(table["tests"], self.tests):
            stored["message"] = test.text  # for programs that do not read the fields
        for parent, key in (
            *((table["student"], key) for key in ("canvas", "participant", "group")),
            (table, "receipt"),
            (table, "attempts"),
            (table, "attempt_log"),
            (table, "stored"),
            (table, "answers"),
            (table, "attachments"),
            (table, "files"),
            (table, "remarks"),
            (table, "untouched"),
            (table, "folder"),
            (table, "grading_seed"),
            (table, "provenance"),
            (table, "deduction"),
            (table, "earlier_package"),
            (table, "allowance"),
            (table, "out_of_time"),
            *((need, key) for need in table["needs"] for key in ("usable", "cause")),
            *((t, key) for t in table["tests"] for key in _OPTIONAL_TEST_KEYS),
            *((each, "fault") for each in (table["build"], *table["tests"]) if each),
        ):
            if not parent[key]:
                del parent[key]
        order = (
            "schema",
            "lab",
            "student",
            "status",
            "complete",
            "score",
            "max",
            "note",
            "submission",
            "grader",
            "lab_version",
            "seed",
            "grading_seed",
            "provenance",
            "sandbox",
            "build",
            "needs",
            "files",
            "remarks",
            "untouched",
            "folder",
            "receipt",
            "attempts",
            "attempt_log",
            "stored",
            "answers",
            "attachments",
            "tests",
            "deduction",
            "earlier_package",
            "allowance",
            "out_of_time",
            "spent_ms",
            "graded_at",
            "history",
        )
        return {key: table[key] for key in order if key in table}


def parse_rerun(table: dict[str, Any] | None) -> Rerun | None:
    return replace(Rerun(**table), files=tuple(table["files"])) if table else None


def _parse_test(table: dict[str, Any]) -> TestResult:
    test = TestResult(**table)
    test.verdict, test.kind = Verdict.lenient(test.verdict), Kind.lenient(test.kind)
    test.fault = Fault.lenient(test.fault) if test.fault else None
    test.rerun = parse_rerun(table.get("rerun"))
    test.fields = parse_fields(test.fields)
    test.message = test.message.removeprefix(render(test.fields))
    measures = table.get("measures")
    test.measures = tuple(Measure(**each) for each in measures) if measures else ()
    return test


def _parse_build(table: dict[str, Any]) -> Build:
    build = Build(**table)
    build.status = BuildStatus.lenient(build.status)
    build.fault = Fault.lenient(build.fault) if build.fault else None
    return build


def _parse_allowance(table: dict[str, Any] | None) -> Allowance | None:
    if table is None:
        return None
    return Allowance(tuple(table["parts"]), table["points"], table["reason"])


def _parse_student(table: dict[str, Any]) -> Student:
    for name, value in table.items():
        if not isinstance(value, str):
            raise TypeError(f"the student's {name} is not a string")
    return Student.parse(table)


def _parse_receipt(table: dict[str, Any]) -> Receipt:
    receipt = Receipt(**table)
    if not isinstance(receipt.platform, str):
        raise TypeError("the receipt's platform is not a string")
    return replace(receipt, members=tuple(receipt.members))


def _parse_log_entry(table: dict[str, Any]) -> LogEntry:
    entry = LogEntry(**table)
    texts = entry.fingerprint, entry.submission, entry.source, entry.file_time
    numbers = {type(entry.since), type(entry.order), type(entry.horizon)}
    if set(map(type, texts)) != {str} or not numbers <= {int, float}:
        raise TypeError("a value in attempt_log has the wrong type")
    return replace(entry, chosen=Chosen.lenient(entry.chosen))


def parse(table: Any, where: Path, kind: type[Result] | None = None) -> Result:
    try:
        if table["schema"] != SCHEMA:
            raise GraderError(
                f"{where} has schema version {table['schema']!r}, but this grader "
                f"expects {SCHEMA}; grade into another folder"
            )
        deduction = table.get("deduction")
        return (kind or Result)(
            lab=table["lab"],
            submission=table["submission"],
            grader=table["grader"],
            lab_version=table["lab_version"],
            seed=table["seed"],
            max=table["max"],
            score=round(table.get("score") or 0, 6),
            status=Status.lenient(table["status"]),
            note=table["note"],
            spent_ms=table["spent_ms"],
            graded_at=table["graded_at"],
            history=table["history"],
            student=_parse_student(table["student"]),
            level=table["sandbox"].get("level", ""),
            reason=table["sandbox"].get("reason", ""),
            build=_parse_build(table["build"]) if table["build"] else None,
            needs=[Need(**need) for need in table.get("needs", [])],
            files=list(map(str, table.get("files", []))),
            remarks=list(map(str, table.get("remarks", []))),
            untouched=bool(table.get("untouched")),
            folder=str(table.get("folder", "")),
            receipt=_parse_receipt(table.get("receipt", {})),
            attempts=list(map(str, table.get("attempts", []))),
            attempt_log=list(map(_parse_log_entry, table.get("attempt_log", []))),
            stored={name: str(sha) for name, sha in table.get("stored", {}).items()},
            answers=str(table.get("answers", "")),
            attachments={k: str(v) for k, v in table.get("attachments", {}).items()},
            grading_seed=str(table.get("grading_seed", "")),
            provenance=Provenance.parse(table.get("provenance")),
            tests=list(map(_parse_test, table["tests"])),
            deduction=Deduction(**deduction) if deduction else None,
            earlier_package=bool(table.get("earlier_package")),
            allowance=_parse_allowance(table.get("allowance")),
            out_of_time=bool(table.get("out_of_time")),
        )
    except (KeyError, TypeError, AttributeError) as error:
        raise GraderError(
            f"{where} is not a result file ({error!r}); move it away and grade again"
        ) from None


def read_json(path: Path) -> dict[str, Any] | None:
    """Returns the JSON object in a result file, or None if the file does not exist."""
    try:
        data = path.read_bytes()
        table = json.loads(data)
    except FileNotFoundError:
        return None
    except OSError as error:
        raise StoreError(f"cannot read {path}: {error.strerror}") from None
    except (ValueError, RecursionError):
        if re.search(rb"(?m)^<{7} ", data):
            raise GraderError(
                f"{path} has a git conflict, because two people graded at the same "
                "time. Resolve the conflicts with git checkout --theirs, and then "
                "repeat your own grade commands"
            ) from None
        raise GraderError(
            f"{path} is not valid JSON; move it away and grade again"
        ) from None
    if not isinstance(table, dict):
        raise GraderError(f"{path} is not a result file; move it away and grade again")
    return table


def load(path: Path) -> Result | None:
    """Returns the result stored at `path`, or None if the file does not exist."""
    table = read_json(path)
    return None if table is None else parse(table, path)


def write_atomically(
    path: Path,
    data: bytes,
    last: bool = True,
    wait: bool = True,
    shared: bool = False,
    mode: int = 0o666,
) -> None:
    """Atomically replaces the contents of a file.

    Pass last=False if the file will soon be replaced again. The directory is then not
    synced, so a power failure may restore the previous version. With wait=False,
    nothing is synced, so a power failure may leave an empty file. Pass shared=True if
    other threads or machines may write the same file concurrently.
    """
    suffix = uuid.uuid4().hex if shared else "new"
    name = os.fsencode(path.name)
    stem = path.name if len(name) <= _MAX_STEM else sha256(name).hexdigest()
    temporary = path.with_name(f".{stem}.{suffix}")
    try:
        with open(temporary, "wb", opener=partial(os.open, mode=mode)) as file:
            file.write(data)
            file.flush()
            if wait:
                os.fsync(file.fileno())
        os.replace(temporary, path)
        if last and wait:
            folder = os.open(path.parent, os.O_RDONLY | os.O_DIRECTORY)
            try:
                os.fsync(folder)
            finally:
                os.close(folder)
    except OSError as error:
        error.filename, error.filename2 = str(path), None  # not the temporary file
        raise StoreError(
            disk.describe(error, path)
            or f"cannot write {path}: {error.strerror}; the previously stored data is "
            "intact, so fix that problem and run the same command again"
        ) from None
    finally:
        with suppress(OSError):
            temporary.unlink()


def write_shared(path: Path, data: bytes, mode: int = 0o666) -> None:
    """Writes a file that several shards may write at once, and creates its folder. Does
    nothing if the file already has these contents."""
    try:
        if path.is_file() and path.read_bytes() == data:
            return
        path.parent.mkdir(parents=True, exist_ok=True)
    except OSError as error:
        raise StoreError(f"cannot write {path}: {error.strerror}") from None
    write_atomically(path, data, shared=True, mode=mode)


# ---- Current grades and newer attempts ----


def next_path(path: Path) -> Path:
    return path.with_suffix(ATTEMPT)


def graded(path: Path, fresh: Result) -> Result | None:
    """Returns the stored grade with the same key as `fresh`, or None if there is no
    such grade or it is being regraded."""
    current = load(path)
    if current is None or not current.counts or current.key != fresh.key:
        return None
    attempt = load(next_path(path))
    if attempt is not None and attempt.submission != fresh.submission:
        # The graded submission is current again, so discard the ungraded attempt.
        next_path(path).unlink(missing_ok=True)
        return current
    return None if attempt is not None and attempt.key == fresh.key else current


@dataclass
class Attempt:
    """A result in progress, and the file in which it is stored."""

    path: Path
    result: Result
    # `path` holds an older grade, which is kept until this attempt has a grade.
    keeps_grade: bool

    def save(self) -> None:
        data = (json.dumps(self.result.json(), indent=1) + "\n").encode("ascii")
        if self.keeps_grade and not self.result.counts:
            write_atomically(next_path(self.path), data, last=False, mode=0o600)
            return
        write_atomically(self.path, data, last=self.result.complete, mode=0o600)
        if self.keeps_grade:
            next_path(self.path).unlink(missing_ok=True)
            self.keeps_grade = False


def with_metadata(result: Result, fresh: Result) -> Result:
    """Returns a copy of `result` with the submission's metadata taken from `fresh`."""
    return replace(result, **{name: getattr(fresh, name) for name in METADATA_FIELDS})


def attempt(path: Path, fresh: Result, again: bool = False) -> Attempt:
    """Resumes the stored attempt with the same key as `fresh`, or starts a new one."""
    current, pending = load(path), load(next_path(path))
    keeps_grade = current is not None and current.counts
    if not again:
        if pending is not None and pending.key == fresh.key:
            return Attempt(path, with_metadata(pending, fresh), keeps_grade)
        if current is not None and current.key == fresh.key:
            return Attempt(path, with_metadata(current, fresh), False)
    history: list[dict[str, Any]] = []
    if current is not None:
        history = current.history + ([current.summary()] if current.counts else [])
    return Attempt(path, replace(fresh, history=history[-HISTORY_MAX:]), keeps_grade)


def keep_refusal(out: Path, refusal: Result) -> None:
    """Restores the refusal of the newest submission after the previous submission has
    been regraded."""
    Attempt(out / "results" / f"{refusal.student.file}.json", refusal, True).save()
