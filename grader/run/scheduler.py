"""Grades a folder of submissions with a pool of worker threads.

Each worker owns a sandbox slot and runs one pytest session per submission. If a test
hangs or is slow, the submission is parked: it moves to a second queue, which is served
once the first queue is empty. A submission with an infrastructure error also moves to
the second queue, for one retry. Grading stops if known-good files fail in two
consecutive jobs.

All state is kept in the stored results, so grading can be killed at any time and
resumed later.
"""

import os
import threading
import time
from collections import deque
from contextlib import closing
from dataclasses import dataclass, replace
from pathlib import Path

from grader.common import disk
from grader.common.errors import GraderError, StoreError
from grader.common.options import Options
from grader.common.paths import judge_path
from grader.common.students import Source
from grader.common.submission import Submission
from grader.common.text import counted, one_line
from grader.common.toolchain import require_recent_compiler
from grader.common.working_folder import WorkingFolder
from grader.run import reference_files, written_work
from grader.run.fork_server import ForkServer
from grader.run.job import ADVICE_SHARE, Job
from grader.run.kit_watch import KitWatch
from grader.run.plan import Plan
from grader.run.progress import Tally, format_score, remark
from grader.run.sharding import StudentLocks
from grader.intake import repositories
from grader.intake.read_submission import read_submission
from grader.results import attempt_log, attempts, file_store, input_paths
from grader.results import result as results
from grader.results import seeds, unfinished, version
from grader.results.folders import out_folder, work_folder
from grader.results.reader import load_lazily, with_tests
from grader.results.result import STARTER, Result
from grader.results.score import Breakdown, Scheme, breakdown
from grader.results.statuses import Chosen, Fault, Status
from grader.sandbox.slot import Level, SlotConfig
from labs.course.lab import SUITES, Lab
from labs.course.syllabus import describe_selection

INFRA_TRIES = 2
# pytest's exit codes for success, failed tests, an interrupt and an empty selection.
NORMAL_PYTEST_EXITS = (0, 1, 2, 5)


@dataclass
class Task:
    source: Source
    tries: int = 0
    parked: bool = False
    again: bool = False
    spent_s: float = 0.0


def report_progress(text: str) -> None:
    print(text, flush=True)


class Grading:
    def __init__(self, plan: Plan, level: Level) -> None:
        self.plan, self.level, self.lab = plan, level, plan.lab
        self.options = plan.options
        # A course folder must not contain paths, because it is shared and moved.
        self.folder = str(plan.submissions.resolve()) if plan.course.is_implicit else ""
        self.version = version.lab_version(plan.lab, plan.options)
        self.provenance = version.provenance(plan.lab, plan.options)
        self.kit_watch = KitWatch.start(plan.lab, plan.options)
        self.seeds = seeds.of_class(
            plan.course, self.lab, plan.out, self.options.judges
        )
        seeds.save(plan.out, self.seeds)
        self.reference = reference_files.wanted(plan.lab, plan.options.with_reference)
        self.lock = threading.Lock()
        self.queue: deque[Task] = deque()
        self.deferred: deque[Task] = deque()
        self.tally = Tally()
        self.settled: list[Source] = []  # the submissions that need no further run
        self.total = self.width = 0
        self.error: GraderError | None = None
        self.machine_faults = 0  # the number of consecutive jobs that reported one
        self.stopping = False
        self.servers: list[ForkServer] = []  # one per slot
        self.work = Path()
        self.locks = StudentLocks(plan.out, plan.shared)

    # ---- Queue ----

    def run(self, sources: list[Source]) -> Tally:
        self.queue.extend(Task(s, again=self.options.again) for s in sources)
        self.total = len(sources)
        self.width = max(len(one_line(s.student.name, 40)) for s in sources)
        slots = range(max(1, min(self.plan.jobs, self.total)))
        self.servers = [ForkServer() for _ in slots]
        with work_folder() as self.work, self.locks:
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
        if self.error is not None:
            raise self.error
        return self.tally

    def _next(self) -> Task | None:
        with self.lock:
            if self.stopping:
                return None
            for queue in (self.queue, self.deferred):
                if queue:
                    return queue.popleft()
            return None

    def _worker(self, slot: int) -> None:
        with closing(self.servers[slot]):
            while (task := self._next()) is not None:
                self._grade_or_abort(task, slot)

    def _grade_or_abort(self, task: Task, slot: int) -> None:
        try:
            with self.locks.lock(task.source.student.file):
                self._grade(task, slot)
        except GraderError as error:
            self._abort(error)
        except OSError as error:
            message = disk.explain(error, [self.plan.out])
            self._abort(GraderError(message or f"grading cannot continue: {error}"))
        except Exception as error:  # a grader bug must not look like a completed run
            self._abort(GraderError(f"grading cannot continue: {error!r}"))

    def _abort(self, error: GraderError) -> None:
        with self.lock:
            self.error = self.error or error
        self._stop()

    def _stop(self) -> None:
        with self.lock:
            self.stopping = True
        for server in self.servers:
            server.stop()

    # ---- Grading one submission ----

    def _grade(self, task: Task, slot: int) -> None:
        started = time.monotonic()
        student = task.source.student
        path = self.plan.out / "results" / f"{student.file}.json"
        # A newer attempt without a grade is stored separately, and comes first.
        known = list(filter(None, map(load_lazily, (results.next_path(path), path))))
        disk.require_work_space()
        try:
            slot_config = SlotConfig(self.options.confine, self.level, slot, self.work)
            reference = {**self.plan.exceptions.get(student.file, {}), **self.reference}
            submission = read_submission(task.source, self.lab, reference, slot_config)
        except OSError as error:
            if error.errno in disk.FULL:
                raise
            disk.require_work_space()
            fresh = self._blank(task, known)
            attempt = results.attempt(path, fresh, task.again)
            attempt.result.status = Status.INFRA_ERROR
            attempt.result.note = f"cannot read the submission: {error.strerror}"
            attempt.save()
            self._finished(task, attempt.result, started)
            return
        disk.require_work_space()  # otherwise, files may be missing from an archive
        if self._has_changed(task, submission):
            self._skip(task, self.tally.changed, "the files have changed; not regraded")
            return
        if submission.absent and self.plan.skip_absent:
            self._skip(task, self.tally.absent, "no files for this lab")
            return
        fresh = self._blank(task, known, submission)
        if task.source.by_hand and known and submission.refusal is not None:
            self.settled.append(task.source)
            raise GraderError(
                f"{self.plan.submissions} was refused, so nothing has changed for "
                f"{one_line(student.name)}: {one_line(submission.refusal, 600)}"
            )
        if not self._log_attempt(task.source, fresh, known, submission):
            note = " The attempt that you chose still counts."
            self._finished(task, with_tests(known[-1]), started, True, note)
            return
        if not task.source.by_hand and self._is_superseded(fresh, known):
            self.tally.superseded.append(student.name)
            if fresh.receipt.platform and not attempts.order(fresh.receipt):
                # The student may instead have deleted the newest file.
                latest = with_tests(known[0])
                latest.receipt = replace(latest.receipt, is_older_in_download=True)
                results.Attempt(path, latest, keeps_grade=len(known) > 1).save()
            note = " A later attempt is already graded; use --again to replace it."
            self._finished(task, with_tests(known[-1]), started, True, note)
            return
        if submission.refusal is not None:
            attempt = results.attempt(path, fresh, task.again)
            attempt.result.settle(self.lab)
            attempt.result.status = Status.REFUSED
            attempt.result.note = submission.refusal
            attempt.save()
            note = " The earlier grade is kept." if attempt.keeps_grade else ""
            self._finished(task, attempt.result, started, note=note)
            return
        stored = self._grade_to_keep(submission, path)
        if stored is None and not task.again:
            stored = results.graded(path, self._as_graded_before(fresh, path))
            if stored is not None:
                newer = results.with_metadata(stored, fresh)
                if newer != stored:
                    results.Attempt(path, newer, False).save()
                marker = unfinished.report_marker(self.plan.out, student.file)
                stored = None if newer.key == fresh.key and marker.exists() else newer
        if stored is not None:
            self._finished(task, stored, started, skipped=True)
        else:
            parked = self._run(task, slot_config, path, submission, fresh)
            self._finish_or_requeue(task, path, fresh, started, parked)

    def _log_attempt(
        self, source: Source, fresh: Result, known: list[Result], submission: Submission
    ) -> bool:
        """Adds the attempt to the log of `fresh`. Returns False instead if the
        instructor has chosen another one."""
        if self.plan.previous:
            return True  # a regrade is not an attempt
        request = Chosen.FOR_CLASS if self.options.again else Chosen.NO
        entry, force = attempt_log.entry_for(fresh, source.by_hand), False
        if source.by_hand or request and self.plan.named:
            horizon = self.plan.contested.get(source.student.file)
            request, force = Chosen.FOR_STUDENT, horizon is not None
            entry = replace(entry, horizon=horizon or 0)
        if attempt_log.is_overruled(entry, known, request):
            return False
        if submission.refusal is not None:
            request = Chosen.NO
        attempt_log.record(fresh, entry, known[0] if known else None, request, force)
        return True

    def _is_superseded(self, fresh: Result, known: list[Result]) -> bool:
        """Returns whether work from a later attempt is stored. That happens when an old
        download is graded after a newer one."""
        is_current = self.options.again or self.plan.previous or self.plan.is_live
        return not is_current and any(
            attempts.is_older(fresh, each)
            and not attempts.is_edited_in_place(fresh, each)
            for each in known
            if each.counts or each.stored or each.answers or each.attachments
        )

    def _has_changed(self, task: Task, submission: Submission) -> bool:
        """Returns whether a regrade had to read the original download and found
        different files in it."""
        previous = self.plan.previous.get(task.source.student.file)
        if previous is None or task.source.stored:
            return False
        # The earlier run may have used a file that is now replaced by the reference.
        with_unused = replace(submission, files=submission.all_files)
        return previous.submission not in (submission.hash, with_unused.hash)

    def _grade_to_keep(self, submission: Submission, path: Path) -> Result | None:
        """Returns the stored grade if the submission is an unmodified starter that
        should not replace that grade. When several labs are graded together, a
        submission for one lab often includes the starter files of another."""
        if not self.plan.skip_absent or not submission.untouched:
            return None
        stored = results.load(path)
        if stored is None or stored.status != Status.GRADED:
            return None
        if stored.untouched and submission.puzzles:
            return None  # puzzles can be solved before any code is written
        # If the stored grade is for this same starter, it needs no protection.
        return stored if stored.submission != submission.hash else None

    def _as_graded_before(self, fresh: Result, path: Path) -> Result:
        """Returns `fresh` with the versions and seed of the stored grade, so that this
        grade is kept if the files are unchanged. New points or options still regrade
        them, unless that would undo a correction."""
        old = load_lazily(path) if self.plan.keeps_grades else None
        if old is None:
            return fresh
        if old.provenance is None:  # earlier releases did not record their options
            is_current = not self.plan.has_new_options
        else:
            is_current = old.provenance.options == self.provenance.options
        is_current &= old.has_points_of(self.lab) and seeds.is_same_choice(old, fresh)
        if not (is_current or old.is_undone_by(self.provenance)):
            return fresh
        return replace(
            fresh, grader=old.grader, lab_version=old.lab_version, seed=old.seed
        )

    def _blank(
        self, task: Task, known: list[Result], submission: Submission | None = None
    ) -> Result:
        fresh = seeds.blank_result(
            self.lab,
            task.source.student,
            submission.hash if submission else "",
            self.version,
            self.seeds,
            self.options.seed,
        )
        fresh.provenance = self.provenance
        if task.source.stored:
            return results.with_metadata(fresh, self.plan.previous[fresh.student.file])
        fresh.folder = self.folder
        latest = known[0] if known else None
        if task.source.by_hand and latest:
            # A correction keeps the time and team of the upload that it replaces.
            feedback = latest.receipt.feedback
            fresh.receipt = replace(
                known[-1].receipt,
                text_only=False,
                commit="",
                feedback=feedback,
                is_older_in_download=False,
            )
        else:
            receipt = repositories.receipt_of(task.source)
            fresh.receipt = attempts.with_location(receipt, self.plan.submissions)
        fresh.attempt_log = latest.attempt_log if latest else []
        fresh.attempts = latest.attempts if latest else []
        if submission is not None:
            fresh.attempts = attempts.extended(latest, attempts.fingerprint(submission))
            fresh.stored = file_store.save(self.plan.out, submission.all_files)
            fresh.untouched = submission.refusal is None and submission.untouched
            fresh.remarks = list(submission.remarks)
            written_work.store(self.plan.out, fresh, submission, known)
            fresh.remarks += [STARTER] if fresh.untouched else []
        return fresh

    def _finish_or_requeue(
        self, task: Task, path: Path, fresh: Result, started: float, parked: bool
    ) -> None:
        attempt = results.attempt(path, fresh)
        task.spent_s += time.monotonic() - started
        task.again = False
        if self.stopping:
            return
        outcome = attempt.result
        self._check_machine(outcome)
        if outcome.complete:
            self._finished(task, outcome, started)
        elif parked:
            task.parked = True
            self._requeue(
                task, "postponed because it is slow; other submissions go first"
            )
        elif outcome.status == Status.INFRA_ERROR and task.tries + 1 < INFRA_TRIES:
            task.tries += 1
            self._requeue(task, "the grader failed; this submission will be retried")
        else:
            self._finished(task, outcome, started)

    def _check_machine(self, outcome: Result) -> None:
        """Raises GraderError after repeated failures of the known-good check."""
        build = outcome.build
        problems = [build.log] if build and build.fault == Fault.MACHINE else []
        problems += [t.message for t in outcome.tests if t.fault == Fault.MACHINE]
        with self.lock:
            self.machine_faults = self.machine_faults + 1 if problems else 0
            if self.machine_faults >= INFRA_TRIES:
                raise GraderError(
                    f"{problems[0]}\nGrading has stopped, and stored grades are kept. "
                    "Fix this machine, and run the same command again."
                )

    def _requeue(self, task: Task, why: str) -> None:
        with self.lock:
            self.deferred.append(task)
            report_progress(
                f"[  ...  ] {one_line(task.source.student.name, 40)}: {why}"
            )

    def _run(
        self,
        task: Task,
        slot_config: SlotConfig,
        path: Path,
        submission: Submission,
        fresh: Result,
    ) -> bool:
        """Runs the tests of a submission. Returns True if it was parked."""
        file, base = task.source.student.file, WorkingFolder.of(self.plan.course)
        log = self.plan.out / "logs" / f"{file}.log"
        test_command = self.plan.test_command(file) if self.plan.test_command else ""
        park_after_s = self.options.park_after or self.lab.limits.park_s
        job = Job(
            self.lab,
            submission,
            fresh,
            self.seeds,
            replace(self.options, again=task.again),
            slot_config,
            max(1, self.plan.jobs),
            path,
            None if task.parked else park_after_s,
            self.plan.pytest_args,
            self.plan.backend,
            self.kit_watch,
            str(base.relative(test_command)),
            base.description,
            self.plan.previous[file] if self.plan.is_replay else None,
        )
        # The tests and their reruns each get twice the time limit on a busy machine.
        limit = (4 + ADVICE_SHARE) * job.total_s + 120
        marker = unfinished.report_marker(self.plan.out, file)
        marker.touch()
        job_exit = self.servers[slot_config.slot].run(job, log, limit)
        if job_exit.store_error:
            raise StoreError(job_exit.store_error)
        self.kit_watch.check()  # a change may have crashed the job
        # On a full disk, the log or the failure reports may be incomplete.
        disk.require_work_space()
        if disk.is_almost_full(log, 1):
            raise StoreError(disk.full(log))
        crashed = job_exit.status not in NORMAL_PYTEST_EXITS
        if not self.stopping:
            marker.unlink(missing_ok=True)
        attempt = results.attempt(path, fresh, again=task.again and crashed)
        outcome = attempt.result
        if self.stopping or job_exit.parked or outcome.status != Status.PENDING:
            return job_exit.parked
        if crashed or not self.plan.pytest_args:
            outcome.status = Status.INFRA_ERROR
            note = f"pytest exited with status {job_exit.status}; see {log}"
            outcome.note = str(base.relative(note))
        elif not outcome.note:
            outcome.note = "the arguments after -- selected only some of the tests"
        attempt.save()
        return False

    # ---- Progress output ----

    def _skip(self, task: Task, names: list[str], why: str) -> None:
        """Reports a submission that gets no result, and adds its name to `names`."""
        with self.lock:
            self.tally.done += 1
            self.settled.append(task.source)
            names.append(task.source.student.name)
            report_progress(self._line(task.source.student.name, "-", why))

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
        started: float,
        skipped: bool = False,
        note: str = "",
    ) -> None:
        seconds = task.spent_s or time.monotonic() - started
        with self.lock:
            tally = self.tally
            tally.done += 1
            tally.results[outcome.student.file] = outcome
            if outcome.complete:
                self.settled.append(task.source)
            if skipped:
                tally.skipped += 1
            else:
                tally.seconds.append(seconds)
            score = None
            if outcome.counts:
                score = tally.scores[outcome.student.file] = self._score(outcome)
            took = "stored" if skipped else f"{seconds:5.1f} s"
            rest = took + remark(outcome, score) + note
            report_progress(self._line(outcome.student.name, format_score(score), rest))

    def _score(self, grade: Result) -> Breakdown:
        if self.plan.score is not None:
            return self.plan.score(grade)
        return breakdown(grade.outcomes, Scheme(self.lab))


def check_tools(lab: Lab, options: Options) -> None:
    for suite in SUITES:
        judge = judge_path(options.judges, lab, suite)
        if lab.of(suite) and not os.access(judge, os.X_OK):
            raise GraderError(
                f"the judge {judge} is missing; build it with 'make judges'"
            )
    if not options.kit.is_dir():
        raise GraderError(f"there is no kit at {options.kit}; build it with 'make kit'")
    reference_files.check(lab, options.reference)
    require_recent_compiler()


def grade(plan: Plan, sources: list[Source]) -> Tally:
    """Grades all submissions that do not have a current grade. Raises GraderError if
    grading cannot continue."""
    options = plan.options
    check_tools(plan.lab, options)
    with out_folder(plan.out, plan.shared):
        level = plan.backend.detect_sandbox(options.confine, options.sandbox)
        grading = Grading(plan, level)
        report_progress(
            f"{plan.lab.label}{describe_selection(plan.lab, plan.is_packaged)}: "
            f"{counted(len(sources), 'submission')}, "
            f"sandbox {level.name}"
            + (f" ({one_line(level.reason)})" if level.reason else "")
            + (f", seed {options.seed}" if options.seed else "")
        )
        if level.warning:
            report_progress(f"Warning: {level.warning}")
        if plan.inputs and level.name == "reduced" and not level.hides_files:
            input_paths.add(plan.out, plan.inputs)
        try:
            with plan.backend.hide(level, plan.secrets()):
                return grading.run(sources)
        finally:
            if not plan.previous:
                unfinished.remove(plan.out, grading.settled, plan.submissions)
