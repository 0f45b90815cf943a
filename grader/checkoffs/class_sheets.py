"""Draws distinct sheets for a class, with one thread and one sandbox slot per job."""

from __future__ import annotations

import os
import shutil
import threading
import time
from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor, as_completed
from dataclasses import dataclass
from pathlib import Path
from queue import SimpleQueue

from grader.checkoffs import folder
from grader.checkoffs.student_sheet import Drawn, draw_sheet
from grader.checkoffs.workbench import Tools, workbench
from grader.common.errors import GraderError
from grader.common.options import Options
from grader.common.submission import Submission
from grader.common.text import counted, format_names, one_line
from grader.grades.class_results import Row
from grader.grading.backend import Backend
from grader.grading.scheduler import check_tools, report_progress
from grader.results.folders import work_folder
from grader.results.statuses import BuildStatus
from grader.sandbox.slot import Level, SlotConfig
from handouts.checkoffs.questions import topics_of
from labs.course.lab import ROOT, Lab
from labs.course.merged_source import whole
from labs.course.syllabus import describe_selection

REDRAWS_MAX = 20


@dataclass(frozen=True)
class Plan:
    lab: Lab
    out: Path  # the lab's results folder
    options: Options
    seed: int
    jobs: int
    backend: Backend


def draw_class(
    plan: Plan, rows: Sequence[Row], existing: Mapping[str, str]
) -> dict[str, Drawn]:
    """Returns a sheet for each row, by student file name and in the order of `rows`.
    `existing` holds the fingerprints of the sheets that the class already has."""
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
    with plan.backend.hide(level, private), work_folder() as work:
        return _Drawing(plan, level, work).distinct(rows, existing)


class _Drawing:
    def __init__(self, plan: Plan, level: Level, work: Path) -> None:
        self.plan = plan
        self.tools = Tools(plan.lab, plan.options, plan.backend, threading.Event())
        self.secret = folder.secret(plan.out)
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
        self, rows: Sequence[Row], existing: Mapping[str, str]
    ) -> dict[str, Drawn]:
        """Draws the sheets, and redraws those that another student already has."""
        files = {row.student.file for row in rows}
        taken = {existing[file] for file in existing.keys() - files}
        accepted: dict[str, Drawn] = {}
        pending = list(rows)
        for redraws in range(REDRAWS_MAX + 1):
            drawn = self._draw_all(pending, redraws)
            # A student keeps an existing sheet if a newcomer draws the same one.
            for file in sorted(
                drawn, key=lambda f: (existing.get(f) != drawn[f].sheet.fingerprint, f)
            ):
                if drawn[file].sheet.fingerprint not in taken:
                    taken.add(drawn[file].sheet.fingerprint)
                    accepted[file] = drawn[file]
            pending = [row for row in pending if row.student.file not in accepted]
            if not pending:
                return {row.student.file: accepted[row.student.file] for row in rows}
            report_progress(f"Redrawing {counted(len(pending), 'duplicate sheet')}.")
        raise GraderError(
            f"cannot find distinct sheets for {format_names(r.name for r in pending)}; "
            "try another --seed"
        )

    def _draw_all(self, rows: Sequence[Row], redraws: int) -> dict[str, Drawn]:
        found: dict[str, Drawn] = {}
        width = max(len(one_line(row.name, 40)) for row in rows)
        with ThreadPoolExecutor(self.plan.jobs) as pool:
            try:
                futures = {pool.submit(self._draw, row, redraws): row for row in rows}
                for done, future in enumerate(as_completed(futures), 1):
                    row, (drawn, seconds) = futures[future], future.result()
                    found[row.student.file] = drawn
                    report_progress(
                        f"[{done:{len(str(len(rows)))}}/{len(rows)}] "
                        f"{one_line(row.name, 40):{width}} {seconds:5.1f} s  "
                        + one_line(drawn.remark)
                    )
            except BaseException:
                self.tools.stopping.set()
                pool.shutdown(cancel_futures=True)
                raise
        return found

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
