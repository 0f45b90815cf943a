"""Graded tests as pytest items.

    /usr/bin/python3 -m pytest -p grader.pytest_plugin labs/lab1-ring/lab.toml \
        --submission=DIR [-k EXPRESSION] [-m hidden] [-x] [-n 2] [--junitxml=FILE]

Collecting a lab.toml gives an item "build" and one item a graded test, named as in
lab.toml and marked public or hidden and part_A, part_B, ... With --result=FILE the
verdicts are stored as they come (see result.py), and a later run of the same grading
takes over what is stored. With xdist each worker builds for itself, in a sandbox
slot of its own, and the controller alone writes the result.
"""

from __future__ import annotations

import signal
import tempfile
import time
from dataclasses import asdict
from pathlib import Path
from typing import Any, Generator, Iterator
from weakref import WeakKeyDictionary

import pytest

from grader.common import options
from grader.common.errors import GraderError, StoreError
from grader.common.students import Source, person
from grader.common.text import one_line, visible
from grader.grading.job import EXIT_STORE, Job, unpacked
from grader.grading.judge_process import Verdict
from grader.grading.reference_files import wanted
from grader.grading.submission_run import Bench, Parked
from grader.intake.archives import archive_stem
from grader.intake.read_submission import take
from grader.results import result as results
from grader.results import version
from grader.results.result import Attempt, Build, Measure, Need, Result, TestResult
from grader.sandbox.slot import Level, Shelter
from labs.course.lab import Lab, Test, load_lab

PARKED = "parked"
STORE_S = 0.1  # seconds of judging that may be lost with the process
JOB: WeakKeyDictionary[pytest.Config, Job] = WeakKeyDictionary()
BENCH: WeakKeyDictionary[pytest.Config, LabBench] = WeakKeyDictionary()


def pytest_addoption(parser: pytest.Parser) -> None:
    group = parser.getgroup("graded labs")
    add = group.addoption
    add(
        "--submission",
        metavar="PATH",
        help="the submission to grade: a folder, .zip or .tar.gz",
    )
    add("--student", metavar="NAME", help="whose it is (default: the name of PATH)")
    add(
        "--result",
        type=Path,
        metavar="FILE",
        help="store the canonical result here, and go on with what is stored there "
        "(default: nothing is stored)",
    )
    options.declare(add)
    add("--sandbox-reason", metavar="TEXT", help="do not try --sandbox out; say why")
    add("--slot", type=int, default=0, help="the number of the sandbox slot (0)")
    add("--slots", type=int, default=1, help="how many slots are used at once (1)")
    add("--work", type=Path, help="where to build (default: a temporary folder)")
    add("--lab-version", metavar="HASH", help="do not hash the kit and judges again")


def pytest_configure(config: pytest.Config) -> None:
    for line in (
        "public: shown to students",
        "hidden: for instructors only",
        "graded(part, points): a graded test",
    ):
        config.addinivalue_line("markers", line)
    if not hasattr(config, "workerinput"):
        # A grading stops its processes by SIGTERM.
        signal.signal(signal.SIGTERM, signal.default_int_handler)


def pytest_sessionstart(session: pytest.Session) -> None:
    """Set the bench up: before collecting, which xdist's controller does not do."""
    config = session.config
    worker = getattr(config, "workerinput", None)
    try:
        if worker is not None:
            if "job" in worker:
                number = int(worker["workerid"].lstrip("gw") or 0)
                JOB[config] = unpacked(worker["job"]).of_worker(number)
        elif config not in JOB and config.getoption("--submission"):
            lab = _named_lab(config)
            if lab is None:
                return  # reported when the file is collected
            JOB[config] = _asked(config, lab)
        if config in JOB:
            bench = LabBench(JOB[config], session, worker is not None)
            BENCH[config] = bench
            if worker is None:
                config.pluginmanager.register(Recorder(bench, session))
    except GraderError as error:
        raise pytest.UsageError(str(error)) from None


@pytest.hookimpl(optionalhook=True)
def pytest_configure_node(node: Any) -> None:
    """xdist's workers get the job from their controller."""
    job = JOB.get(node.config)
    if job is not None:
        node.workerinput["job"] = job.packed()


def _named_lab(config: pytest.Config) -> Lab | None:
    paths = {
        Path(config.invocation_params.dir, argument.split("::")[0]).resolve()
        for argument in config.args
    }
    found = [path for path in paths if path.name == "lab.toml"]
    return load_lab(found[0]) if len(found) == 1 else None


def _asked(config: pytest.Config, lab: Lab) -> Job:
    """The job that pytest's own command line describes."""
    given = config.option
    chosen = options.chosen(vars(given))
    path = Path(given.submission)
    name = archive_stem(path.name) if path.is_file() else None
    student = person(given.student or name or path.name)
    problem = None if path.exists() else f"There is no {path.name}."
    lab_version = given.lab_version or version.lab_version(lab, chosen)
    level = (
        chosen.module("sandbox.slot").detect(chosen.confine, chosen.sandbox)
        if given.sandbox_reason is None
        else Level(chosen.sandbox, given.sandbox_reason)
    )
    shelter = Shelter(chosen.confine, level, given.slot, _work_folder(config))
    try:
        source = Source(student, path, problem=problem)
        submission = take(source, lab, wanted(lab, chosen.with_reference), shelter)
    except OSError as error:
        raise GraderError(f"cannot read {path}: {error.strerror}") from None
    seed = version.normal_seed(chosen.seed) if chosen.seed else None
    fresh = version.blank(lab, student, submission.hash, lab_version, seed)
    return Job(
        lab,
        submission,
        fresh,
        chosen,
        shelter,
        given.slots,
        given.result,
        chosen.park_after,
    )


def _work_folder(config: pytest.Config) -> Path:
    work: Path | None = config.option.work
    if work is not None:
        work.mkdir(parents=True, exist_ok=True)
        return work.resolve()
    temporary = tempfile.TemporaryDirectory(prefix="grade-")
    config.add_cleanup(temporary.cleanup)
    work = Path(temporary.name)
    work.chmod(0o711)  # the sandbox's user must get through
    return work


if int(pytest.__version__.split(".")[0]) >= 7:

    def pytest_collect_file(file_path: Path, parent: pytest.Collector) -> Any:
        if file_path.name != "lab.toml":
            return None
        return LabFile.from_parent(parent, path=file_path)

else:  # as in Ubuntu 22.04

    def pytest_collect_file(  # type: ignore[misc]
        path: Any, parent: pytest.Collector
    ) -> Any:
        if path.basename != "lab.toml":
            return None
        file = LabFile.from_parent(parent, fspath=path)
        file.path = Path(path)
        return file


class LabFile(pytest.File):
    """A lab.toml: the build and the graded tests of one submission."""

    def collect(self) -> Iterator[pytest.Item]:
        bench = self.bench()
        yield BuildItem.from_parent(self, name="build", bench=bench)
        for test in bench.lab.tests:
            yield GradedItem.from_parent(self, name=test.name, bench=bench, test=test)

    def bench(self) -> "LabBench":
        bench = BENCH.get(self.config)
        if bench is None or bench.lab.path.resolve() != self.path.resolve():
            raise self.CollectError(
                "name one lab.toml, and the submission by " "--submission=PATH"
            )
        return bench


class LabBench:
    """The bench of this pytest process, and what is known from earlier runs."""

    def __init__(self, job: Job, session: pytest.Session, one_by_one: bool) -> None:
        self.job, self.lab, self.session = job, job.lab, session
        self.stored: Attempt | None = None
        if job.result is not None:
            self.stored = results.attempt(job.result, job.fresh, job.options.again)
        known = self.stored.result if self.stored else job.fresh
        self.known = {t.name: t for t in known.tests if t.verdict != "infra-error"}
        self.known_needs, self.known_files = known.needs, known.files
        self.known_build = (
            known.build
            if known.build is not None and known.build.status != "infra-error"
            else None
        )
        self.bench = Bench(job, known, self._selected, one_by_one)

    def _selected(self, suite: str) -> list[str]:
        return [
            item.test.name
            for item in self.session.items
            if isinstance(item, GradedItem)
            and item.test.suite == suite
            and item.outcome is None
            and item.test.name not in self.known
        ]


class LabItem(pytest.Item):
    def __init__(self, *, bench: LabBench, **kwargs: Any) -> None:
        super().__init__(**kwargs)
        self.bench = bench
        self.spent_ms = 0
        self.outcome: Verdict | None = None
        self.noted = False

    def find(self) -> Verdict:
        raise NotImplementedError

    def setup(self) -> None:
        begun = time.monotonic()
        try:
            self.outcome = self.find()
        except Parked:
            self.session.shouldstop = PARKED
            pytest.skip("parked: it is slow, the other submissions go first")
        finally:
            self.spent_ms = int((time.monotonic() - begun) * 1000)
        if self.outcome.verdict == "infra-error":
            # Before the call it is an error in pytest's words, not a failure.
            pytest.fail(visible(self.outcome.message), pytrace=False)

    def runtest(self) -> None:
        assert self.outcome is not None
        if self.outcome.verdict != "passed":
            pytest.fail(visible(self.outcome.message), pytrace=False)

    def reportinfo(self) -> tuple[Path, None, str]:
        return self.bench.lab.path, None, self.name

    def note(self) -> dict[str, Any]:
        """What the recorder needs, as plain values that xdist can carry."""
        assert self.outcome is not None
        built = self.bench.bench.built or self.bench.known_build
        note = {
            "item": self.name,
            "verdict": self.outcome.verdict,
            "kind": self.outcome.kind,
            "message": self.outcome.message,
            "ms": self.outcome.ms,
            "spent_ms": self.spent_ms,
            "measures": [asdict(each) for each in self.outcome.measures],
        }
        if built is not None:
            needs = self.bench.bench.needs or self.bench.known_needs
            note.update(build=built.status, build_log=built.log, build_ms=built.ms)
            note.update(needs=[asdict(need) for need in needs])
            note.update(files=self.bench.bench.files or self.bench.known_files)
        return note


class BuildItem(LabItem):
    def find(self) -> Verdict:
        bench = self.bench
        done = bench.known_build
        if done is None or any(t.name not in bench.known for t in bench.lab.tests):
            done = bench.bench.build()
        if done.status == "ok":
            return Verdict("passed", ms=done.ms)
        if done.status == "infra-error":
            return Verdict("infra-error", "infra", done.log)
        return Verdict("failed", "build", done.log or "It does not build.", done.ms)


class GradedItem(LabItem):
    def __init__(self, *, test: Test, **kwargs: Any) -> None:
        super().__init__(**kwargs)
        self.test = test
        self.add_marker(test.suite)
        self.add_marker(pytest.mark.graded(part=test.part, points=test.points))
        self.extra_keyword_matches.add(f"part_{test.part}")

    def reportinfo(self) -> tuple[Path, None, str]:
        """The log names a failed test, and how its student knows it."""
        lab = self.bench.lab
        names = dict.fromkeys((self.name, lab.known_as(self.test)))
        return lab.path, None, ": ".join(names)

    def find(self) -> Verdict:
        known = self.bench.known.get(self.test.name)
        if known is not None:
            return Verdict(
                known.verdict, known.kind, known.message, known.ms, known.measures
            )
        return self.bench.bench.verdict(self.test)


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item: pytest.Item) -> Generator[None, Any, None]:
    outcome = yield
    if isinstance(item, LabItem) and item.outcome is not None and not item.noted:
        item.noted = True
        outcome.get_result().graded = item.note()


def pytest_report_header(config: pytest.Config) -> list[str]:
    submission = config.getoption("--submission")
    return [f"submission: {one_line(str(submission))}"] if submission else []


def pytest_sessionfinish(session: pytest.Session) -> None:
    bench = BENCH.get(session.config)
    if bench is not None:
        bench.bench.close()


class Recorder:
    """Takes the verdicts where all of them arrive, and stores them soon."""

    def __init__(self, bench: LabBench, session: pytest.Session) -> None:
        self.bench, self.session = bench, session
        self.attempt = bench.stored
        self.park = bench.job.patience is not None
        self.saved = 0.0  # when
        if self.attempt is not None:
            level = bench.job.shelter.level
            self.attempt.result.level = level.name
            self.attempt.result.reason = level.reason
            self._save()

    @property
    def result(self) -> Result:
        assert self.attempt is not None
        return self.attempt.result

    def pytest_report_collectionfinish(self) -> str:
        job, level = self.bench.job, self.bench.job.shelter.level
        return (
            f"seed: {job.fresh.seed}  sandbox: {level.name} ({one_line(level.reason)})"
        )

    def pytest_runtest_logreport(self, report: Any) -> None:
        note = getattr(report, "graded", None)
        if note is None:
            return
        if self.attempt is not None:
            self._store(note)
        if self.park and note["kind"] == "hang" and note["spent_ms"] > 0:
            known = self.bench.known.get(note["item"])
            if known is None:
                self.session.shouldstop = PARKED

    def _store(self, note: dict[str, Any]) -> None:
        if "build" in note:
            self.result.build = Build(
                note["build"], note["build_log"], note["build_ms"]
            )
            self.result.needs = [Need(**need) for need in note["needs"]]
            self.result.files = note["files"]
        test = self.bench.lab.by_name.get(note["item"])
        if test is not None and test.name not in self.bench.known:
            points = test.points if note["verdict"] == "passed" else 0
            self.result.add(
                TestResult(
                    test.name,
                    test.part,
                    test.suite,
                    points,
                    test.points,
                    note["verdict"],
                    note["kind"],
                    note["message"],
                    note["ms"],
                    tuple(Measure(**each) for each in note["measures"]),
                ),
                self.bench.lab,
            )
        self.result.spent_ms += note["spent_ms"]
        if time.monotonic() > self.saved + STORE_S:
            self._save()

    def pytest_sessionfinish(self) -> None:
        if self.attempt is not None:
            self._save(PARKED if self.session.shouldstop == PARKED else "")

    def _save(self, note: str = "") -> None:
        assert self.attempt is not None
        self.attempt.result.settle(self.bench.lab, note)
        try:
            self.attempt.save()
        except StoreError as error:
            pytest.exit(str(error), returncode=EXIT_STORE)
        self.saved = time.monotonic()
