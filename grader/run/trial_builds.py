"""Finds the files of a class that do not build, without grading or storing anything.

Each submission is read and built as in grading, in the same sandbox.
"""

from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from dataclasses import dataclass, field
from queue import SimpleQueue

from grader.common.errors import GraderError
from grader.common.students import Source
from grader.common.submission import Submission
from grader.common.text import counted, one_line
from grader.intake.read_submission import read_submission
from grader.results import seeds
from grader.results.folders import work_folder
from grader.results.statuses import Fault
from grader.run import reference_files
from grader.run.fallbacks import Gradings
from grader.run.host_tests import INFRA_ERRORS, InfraError
from grader.run.job import Job
from grader.run.plan import Plan
from grader.run.scheduler import check_tools, report_progress
from grader.run.submission_run import SubmissionRun
from grader.sandbox.slot import SlotConfig


@dataclass(frozen=True)
class Trial:
    """The outcome of building one submission."""

    submission: str = ""  # its hash
    # The build log of each file that does not build, by file name.
    logs: Mapping[str, str] = field(default_factory=dict)
    refusal: str = ""  # why the submission was refused before any build
    error: str = ""  # why the outcome is unknown

    @property
    def summary(self) -> str:
        if self.error or self.refusal:
            return "not built"
        return f"does not build: {', '.join(self.logs)}" if self.logs else "builds"


def _failed_files(gradings: Gradings) -> dict[str, str]:
    """Returns the log of each file that grading would reject or replace."""
    if gradings.build(gradings.submitted).ok:
        return {}
    files = gradings.first()
    if not (built := gradings.build(files)).ok:
        return dict.fromkeys(sorted(files.own), built.log)
    starters = [need for need in files.needs if need.whose == "starter"]
    all_files = gradings.with_earlier or files
    earlier = [need for need in all_files.needs if need.whose == "reference"]
    return {need.file: need.log for need in starters + earlier if need.log}


class _Trials:
    def __init__(self, plan: Plan, slots: Sequence[SlotConfig]) -> None:
        self.plan = plan
        self.seeds = seeds.of_kit(plan.lab, plan.options.judges)
        self.reference = reference_files.wanted(plan.lab, plan.options.with_reference)
        self.logs: dict[str, dict[str, str]] = {}  # by the hash of the submission
        self.slots: SimpleQueue[SlotConfig] = SimpleQueue()
        for slot in slots:
            self.slots.put(slot)

    def run(self, source: Source) -> Trial:
        exceptions = self.plan.exceptions.get(source.student.file, {})
        reference, slot = {**exceptions, **self.reference}, self.slots.get()
        try:
            submission = read_submission(source, self.plan.lab, reference, slot)
            if submission.refusal is not None:
                return Trial(submission.hash, refusal=submission.refusal)
            if submission.hash not in self.logs:
                self.logs[submission.hash] = self._build(source, submission, slot)
            return Trial(submission.hash, self.logs[submission.hash])
        except INFRA_ERRORS as error:
            if isinstance(error, InfraError) and error.fault == Fault.MACHINE:
                raise GraderError(
                    f"{error}\nNothing was changed. Fix this machine, and run the same "
                    "command again."
                ) from None
            return Trial(error=str(error))
        finally:
            self.slots.put(slot)

    def _build(
        self, source: Source, submission: Submission, slot: SlotConfig
    ) -> dict[str, str]:
        lab, options, backend = self.plan.lab, self.plan.options, self.plan.backend
        blank = seeds.blank_result(lab, source.student, "", "", self.seeds, None)
        job = Job(lab, submission, blank, self.seeds, options, slot, backend=backend)
        with closing(SubmissionRun(job, blank, remaining=list)) as run:
            run.prepare()
            return _failed_files(run.gradings)


def build_all(plan: Plan, sources: Sequence[Source]) -> list[Trial]:
    """Returns a trial for each source. Raises GraderError if the machine is faulty."""
    options, total = plan.options, len(sources)
    check_tools(plan.lab, options)
    level = plan.backend.detect_sandbox(options.confine, options.sandbox)
    report_progress(
        f"{plan.lab.label}: building {counted(total, 'submission')} with the current "
        f"rules, sandbox {level.name}"
    )
    if level.warning:
        report_progress(f"Warning: {level.warning}")
    names = [one_line(source.student.name, 40) for source in sources]
    width, found = max(map(len, names)), []
    with plan.backend.hide(level, plan.secrets()), work_folder() as work:
        slots = [SlotConfig(options.confine, level, n, work) for n in range(plan.jobs)]
        pool = ThreadPoolExecutor(plan.jobs)
        try:
            for name, trial in zip(names, pool.map(_Trials(plan, slots).run, sources)):
                found.append(trial)
                count = f"{len(found):{len(str(total))}}/{total}"
                report_progress(f"[{count}] {name:{width}}  {trial.summary}")
        finally:
            pool.shutdown(cancel_futures=True)
    return found
