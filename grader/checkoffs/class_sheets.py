"""Draws distinct sheets for a class, with one thread and one sandbox slot per job."""

import os
import shutil
import threading
import time
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, replace
from pathlib import Path
from queue import SimpleQueue

from grader.checkoffs import folder
from grader.checkoffs.printouts import section_of
from grader.checkoffs.records import Record, Records, submission_of
from grader.checkoffs.student_sheet import Drawn, draw_sheet
from grader.checkoffs.workbench import Tools, workbench
from grader.common.errors import GraderError
from grader.common.options import Options
from grader.common.paths import enclosing_course
from grader.common.submission import Submission
from grader.common.text import counted, one_line
from grader.results import input_paths
from grader.results.folders import work_folder
from grader.results.seeds import NAME as SEEDS_FILE
from grader.results.statuses import BuildStatus
from grader.rosters.roster import Roster
from grader.run.backend import Backend
from grader.run.scheduler import check_tools, report_progress
from grader.sandbox.slot import Level, SlotConfig
from grader.scores.entries import Row
from labs.course.lab import ROOT, Lab
from labs.course.merged_source import whole
from labs.course.syllabus import describe_selection
from labs.framework.checkoff_questions.page import key_page, sheet_page
from labs.framework.checkoff_questions.questions import topics_of

REDRAWS_MAX = 20


@dataclass(frozen=True)
class Plan:
    lab: Lab
    out: Path  # the lab's results folder
    options: Options
    seed: int
    jobs: int
    backend: Backend
    points: float
    roster: Roster | None


def draw_class(
    plan: Plan, rows: Sequence[Row], records: Records
) -> list[tuple[Record, Drawn]]:
    """Draws a sheet for each row. Each sheet is added to `records` at once, so that an
    interrupted run can resume."""
    lab, options = plan.lab, plan.options
    topics_of(lab)  # reports a lab that has no questions
    check_tools(lab, options)
    if not os.access(options.judges / "dynamo-cluster", os.X_OK):
        raise GraderError(
            f"{options.judges / 'dynamo-cluster'} is missing; build it with "
            f"'make checkoffs LAB={lab.id}'"
        )
    level = plan.backend.detect_sandbox(options.confine, options.sandbox)
    report_progress(
        f"{lab.label}{describe_selection(lab)}: {counted(len(rows), 'sheet')}, "
        f"sandbox {level.name}"
    )
    if level.warning:
        report_progress(f"Warning: {level.warning}")
    private = [ROOT, lab.home, lab.path, options.judges, options.reference, plan.out]
    private += input_paths.load(plan.out)
    private += filter(None, [enclosing_course(plan.out)])
    private += plan.out.parent.glob(folder.SECRET)
    private += (path.parent for path in plan.out.parent.glob(f"*/{SEEDS_FILE}"))
    with plan.backend.hide(level, private), work_folder() as work:
        return _Drawing(plan, level, work).distinct(rows, records)


class _Drawing:
    def __init__(self, plan: Plan, level: Level, work: Path) -> None:
        self.plan = plan
        self.tools = Tools(plan.lab, plan.options, plan.backend, threading.Event())
        self.secret = folder.secret(plan.out, plan.lab.id)
        self.slots: SimpleQueue[SlotConfig] = SimpleQueue()
        for index in range(plan.jobs):
            self.slots.put(SlotConfig(plan.options.confine, level, index, work))
        host = self._build_reference(SlotConfig(plan.options.confine, level, 0, work))
        self.reference_flags = [f"--host={host}"]

    def _build_reference(self, slot_config: SlotConfig) -> Path:
        """Builds the reference solution, and copies its host to a folder that student
        code cannot read. The host is trusted, so it runs without a sandbox."""
        lab = self.plan.lab
        submission = Submission(
            {name: whole(name, lab.root).encode() for name in lab.files},
            reference=dict.fromkeys(lab.needs, ""),
        )
        target = slot_config.root / "reference"
        target.mkdir(mode=0o700)
        with workbench(self.tools, slot_config) as bench:
            built = bench.build(submission)
            if built.status != BuildStatus.OK:
                raise GraderError(
                    f"the reference solution does not build:\n{built.log}"
                )
            return Path(shutil.copy(bench.host_file, target / "host"))

    def distinct(
        self, rows: Sequence[Row], records: Records
    ) -> list[tuple[Record, Drawn]]:
        """Draws the sheets, and redraws those that another student already has. They
        are accepted in a fixed order, so the outcome does not depend on timing."""
        rows = sorted(rows, key=lambda row: row.student.file)
        width = max(len(one_line(row.name, 40)) for row in rows)
        found = []
        with ThreadPoolExecutor(self.plan.jobs) as pool:
            try:
                futures = [pool.submit(self._draw, row, 0) for row in rows]
                for row, future in zip(rows, futures):
                    drawn, seconds = future.result()
                    found.append(self._accept(row, drawn, records))
                    report_progress(
                        f"[{len(found):{len(str(len(rows)))}}/{len(rows)}] "
                        f"{one_line(row.name, 40):{width}} {seconds:5.1f} s  "
                        + one_line(found[-1][1].remark)
                    )
            except BaseException:
                self.tools.stopping.set()
                pool.shutdown(cancel_futures=True)
                raise
        return found

    def _accept(self, row: Row, drawn: Drawn, records: Records) -> tuple[Record, Drawn]:
        file, redraws = row.student.file, 0
        while records.holders.get(drawn.sheet.fingerprint, file) != file:
            redraws += 1
            if redraws > REDRAWS_MAX:
                raise GraderError(
                    f"cannot find a distinct sheet for {one_line(row.name)}; try "
                    "another --seed"
                )
            drawn, _ = self._draw(row, redraws)
        # Record no submission after an error, so that the next run retries.
        submission = submission_of(None if drawn.error else row.entries[0].result)
        sheet = replace(
            drawn.sheet,
            submission=submission,
            login=row.student.login or row.student.email or row.student.id,
            section=section_of(row, self.plan.roster),
            points=self.plan.points,
        )
        record = Record(
            number=len(records.by_student[file]),
            file=file,
            serial=sheet.serial,
            seed=self.plan.seed,
            submission=submission,
            fingerprint=sheet.fingerprint,
            sheet=sheet_page(sheet),
            key=key_page(sheet),
            points=sheet.points,
        )
        return records.add(record), drawn

    def _draw(self, row: Row, redraws: int) -> tuple[Drawn, float]:
        plan, started = self.plan, time.monotonic()
        seed = folder.sheet_seed(
            self.secret, plan.lab.id, row.student.file, plan.seed, redraws
        )
        slot_config = self.slots.get()
        try:
            with workbench(self.tools, slot_config) as bench:
                drawn = draw_sheet(bench, plan.out, row, seed, self.reference_flags)
        finally:
            self.slots.put(slot_config)
        return drawn, time.monotonic() - started
