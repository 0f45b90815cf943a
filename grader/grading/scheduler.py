"""Grades a folder of submissions with a pool of worker threads.

Each worker owns a sandbox slot and runs one pytest session per submission. If a test
hangs or is slow, the submission is parked: it moves to a second queue, which is served
once the first queue is empty. A submission with an infrastructure error also moves to
the second queue, for one retry.

All state is kept in the stored results, so grading can be killed at any time and
resumed later.
"""

from __future__ import annotations

import os
import sys
import threading
import time
from collections import deque
from contextlib import closing
from dataclasses import dataclass, replace
from pathlib import Path

from grader.common.errors import GraderError, StoreError
from grader.common.options import Options
from grader.common.paths import judge_path
from grader.common.students import Source
from grader.common.submission import Submission
from grader.common.text import counted, one_line
from grader.grading import reference_files
from grader.grading.backend import Backend
from grader.grading.fork_server import ForkServer
from grader.grading.job import Job
from grader.grading.progress import Tally, remark, verdict_of
from grader.grading.sharding import Turns
from grader.intake import migrate_names
from grader.intake.read_submission import read_submission
from grader.results import result as results
from grader.results import version
from grader.results.folders import out_folder, work_folder
from grader.results.reader import results_in
from grader.results.result import STARTER, Result
from grader.results.statuses import Status
from grader.sandbox.slot import Level, Shelter
from labs.course.lab import SUITES, Lab
from labs.course.syllabus import of_course

INFRA_TRIES = 2
# pytest's exit codes for success, failed tests, an interrupt and an empty selection.
NORMAL_PYTEST_EXITS = (0, 1, 2, 5)


@dataclass(frozen=True)
class Plan:
    """The parameters of one grading run."""

    lab: Lab
    submissions: Path
    out: Path
    options: Options = Options()
    jobs: int = 1
    # Store no result for a submission that contains none of the lab's files.
    only_handed_in: bool = False
    shared: bool = False  # other machines also write to `out`
    pytest_args: tuple[str, ...] = ()
    backend: Backend = Backend()


@dataclass
class Task:
    source: Source
    tries: int = 0
    parked: bool = False
    again: bool = False
    spent_s: float = 0.0


def say(text: str) -> None:
    print(text, flush=True)


class Grading:
    def __init__(self, plan: Plan, level: Level) -> None:
        self.plan, self.level, self.lab = plan, level, plan.lab
        self.options = plan.options
        self.folder = str(plan.submissions.resolve())
        self.version = version.lab_version(plan.lab, plan.options)
        self.earlier = version.earlier_seed(results_in(plan.out))
        self.reference = reference_files.wanted(plan.lab, plan.options.with_reference)
        self.lock = threading.Lock()
        self.first: deque[Task] = deque()
        self.later: deque[Task] = deque()
        self.tally = Tally()
        self.total = self.width = 0
        self.trouble: GraderError | None = None
        self.stopping = False
        self.servers: list[ForkServer] = []  # one per slot
        self.work = Path()
        self.turns = Turns(plan.out, plan.shared)

    # ---- Queue ----

    def run(self, sources: list[Source]) -> Tally:
        self.first.extend(Task(s, again=self.options.again) for s in sources)
        self.total = len(sources)
        self.width = max(len(one_line(s.student.name, 40)) for s in sources)
        slots = range(max(1, min(self.plan.jobs, self.total)))
        self.servers = [ForkServer() for _ in slots]
        with work_folder() as self.work, self.turns:
            threads = [
                threading.Thread(target=self._worker, args=(slot,), daemon=True)
                for slot in slots
            ]
            for thread in threads:
                thread.start()
            try:
                for thread in threads:
                    while thread.is_alive():
                        thread.join(0.2)
            except BaseException:
                self._stop()
                for thread in threads:
                    thread.join(20)
                raise
        if self.trouble is not None:
            raise self.trouble
        return self.tally

    def _next(self) -> Task | None:
        with self.lock:
            if self.stopping:
                return None
            for queue in (self.first, self.later):
                if queue:
                    return queue.popleft()
            return None

    def _worker(self, slot: int) -> None:
        with closing(self.servers[slot]):
            while (task := self._next()) is not None:
                self._try(task, slot)

    def _try(self, task: Task, slot: int) -> None:
        try:
            with self.turns.of(task.source.student.file):
                self._grade(task, slot)
        except GraderError as error:
            self._give_up(error)
        except OSError as error:
            self._give_up(GraderError(f"grading cannot go on: {error}"))
        except Exception as error:  # a grader bug must not look like a completed run
            self._give_up(GraderError(f"grading cannot go on: {error!r}"))

    def _give_up(self, error: GraderError) -> None:
        with self.lock:
            self.trouble = self.trouble or error
        self._stop()

    def _stop(self) -> None:
        with self.lock:
            self.stopping = True
        for server in self.servers:
            server.stop()

    # ---- Grading one submission ----

    def _grade(self, task: Task, slot: int) -> None:
        begun = time.monotonic()
        student = task.source.student
        path = self.plan.out / "results" / f"{student.file}.json"
        try:
            shelter = Shelter(self.options.confine, self.level, slot, self.work)
            taken = read_submission(task.source, self.lab, self.reference, shelter)
        except OSError as error:
            fresh = self._blank(task, "")
            attempt = results.attempt(path, fresh, task.again)
            attempt.result.status = Status.INFRA_ERROR
            attempt.result.note = f"cannot read the submission: {error.strerror}"
            attempt.save()
            self._finished(task, attempt.result, begun)
            return
        if taken.absent and self.plan.only_handed_in:
            self._absent(task)
            return
        fresh = self._blank(task, taken.hash, taken)
        if taken.refusal is not None:
            attempt = results.attempt(path, fresh, task.again)
            attempt.result.settle(self.lab)
            attempt.result.status = Status.REFUSED
            attempt.result.note = taken.refusal
            attempt.save()
            self._finished(task, attempt.result, begun, stays=attempt.beside)
            return
        stored = self._kept(taken, path)
        if stored is None and not task.again:
            stored = results.graded(path, fresh)
            if stored is not None:
                newer = results.told(stored, fresh)
                if newer != stored:
                    results.Attempt(path, newer, False).save()
                stored = newer
        if stored is not None:
            self._finished(task, stored, begun, skipped=True)
        else:
            parked = self._run(task, shelter, path, taken, fresh)
            self._after(task, path, fresh, begun, parked)

    def _kept(self, taken: Submission, path: Path) -> Result | None:
        """Returns the stored grade if an unmodified starter should not replace it. When
        several labs are graded together, a submission for one lab often includes the
        starter files of another."""
        if not self.plan.only_handed_in or not taken.untouched:
            return None
        stored = results.load(path)
        if stored is None or stored.status != Status.GRADED:
            return None
        # A grade that was given to the starter is handled like any other grade.
        return stored if stored.submission != taken.hash else None

    def _blank(
        self, task: Task, submission: str, taken: Submission | None = None
    ) -> Result:
        fresh = version.blank(
            self.lab,
            task.source.student,
            submission,
            self.version,
            self.options.seed,
            self.earlier,
        )
        fresh.folder = self.folder
        if taken is not None:
            fresh.untouched = taken.refusal is None and taken.untouched
            fresh.remarks = [*taken.remarks, *([STARTER] if fresh.untouched else [])]
        return fresh

    def _after(
        self, task: Task, path: Path, fresh: Result, begun: float, parked: bool
    ) -> None:
        attempt = results.attempt(path, fresh)
        task.spent_s += time.monotonic() - begun
        task.again = False
        if self.stopping:
            return
        outcome = attempt.result
        if outcome.complete:
            self._finished(task, outcome, begun)
        elif parked:
            task.parked = True
            self._put_off(task, "parked: it is slow, the others go first")
        elif outcome.status == Status.INFRA_ERROR and task.tries + 1 < INFRA_TRIES:
            task.tries += 1
            self._put_off(task, "the grader failed; this submission is tried again")
        else:
            self._finished(task, outcome, begun)

    def _put_off(self, task: Task, why: str) -> None:
        with self.lock:
            self.later.append(task)
            say(f"[  ...  ] {one_line(task.source.student.name, 40)}: {why}")

    def _run(
        self, task: Task, shelter: Shelter, path: Path, taken: Submission, fresh: Result
    ) -> bool:
        """Runs the tests of a submission. Returns True if it was parked."""
        log = self.plan.out / "logs" / f"{task.source.student.file}.log"
        patience = self.options.park_after or self.lab.limits.park_s
        job = Job(
            self.lab,
            taken,
            fresh,
            replace(self.options, again=task.again),
            shelter,
            max(1, self.plan.jobs),
            path,
            None if task.parked else patience,
            self.plan.pytest_args,
            self.plan.backend,
        )
        limit = 2 * (self.options.total_s or self.lab.limits.total_s) + 120
        end = self.servers[shelter.slot].run(job, log, limit)
        if end.store_error:
            raise StoreError(end.store_error)
        crashed = end.status not in NORMAL_PYTEST_EXITS
        attempt = results.attempt(path, fresh, again=task.again and crashed)
        outcome = attempt.result
        if self.stopping or end.parked or outcome.status != Status.PENDING:
            return end.parked
        if crashed or not self.plan.pytest_args:
            outcome.status = Status.INFRA_ERROR
            outcome.note = f"pytest ended with {end.status}; see {log}"
        elif not outcome.note:
            outcome.note = "not all tests were run: the arguments after -- select some"
        attempt.save()
        return False

    # ---- Progress output ----

    def _absent(self, task: Task) -> None:
        with self.lock:
            self.tally.done += 1
            self.tally.absent.append(task.source.student.name)
            say(self._line(task.source.student.name, "-", "nothing of this lab"))

    def _line(self, name: str, verdict: str, rest: str) -> str:
        width = len(str(self.total))
        return (
            f"[{self.tally.done:{width}}/{self.total}] "
            f"{one_line(name, 40):{self.width}} {verdict:>9}  {rest}"
        )

    def _finished(
        self,
        task: Task,
        outcome: Result,
        begun: float,
        skipped: bool = False,
        stays: bool = False,
    ) -> None:
        seconds = task.spent_s or time.monotonic() - begun
        with self.lock:
            tally = self.tally
            tally.done += 1
            tally.results[outcome.student.file] = outcome
            if skipped:
                tally.skipped += 1
            else:
                tally.seconds.append(seconds)
            took = "stored" if skipped else f"{seconds:5.1f} s"
            before = " The earlier grade stays." if stays else ""
            say(
                self._line(
                    outcome.student.name,
                    verdict_of(outcome),
                    took + remark(outcome) + before,
                )
            )


def check_tools(lab: Lab, options: Options) -> None:
    for suite in SUITES:
        judge = judge_path(options.judges, lab, suite)
        if lab.of(suite) and not os.access(judge, os.X_OK):
            raise GraderError(f"there is no judge {judge}; make it with 'make judges'")
    if not options.kit.is_dir():
        raise GraderError(f"there is no kit at {options.kit}; make it with 'make kit'")
    reference_files.check(lab, options.reference)


def grade(plan: Plan, sources: list[Source]) -> Tally:
    """Grades all submissions that do not have a current grade. Raises GraderError if
    grading cannot continue."""
    options = plan.options
    check_tools(plan.lab, options)
    with out_folder(plan.out, plan.shared):
        level = plan.backend.detect_sandbox(options.confine, options.sandbox)
        grading = Grading(plan, level)
        say(
            f"{plan.lab.label}{of_course(plan.lab)}: "
            f"{counted(len(sources), 'submission')}, "
            f"sandbox {level.name}"
            + (f" ({one_line(level.reason)})" if level.reason else "")
            + (f", seed {options.seed}" if options.seed else "")
        )
        if level.warning:
            say(f"Warning: {level.warning}")
        migrate_names.migrate(plan.out, [source.student for source in sources])
        return grading.run(sources)


def default_jobs() -> int:
    return max(1, len(os.sched_getaffinity(0)))


if sys.version_info < (3, 9):
    raise GraderError("the grader needs Python 3.9; start it with /usr/bin/python3")
