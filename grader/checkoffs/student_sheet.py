"""Draws the sheet of one student, from that student's code if possible."""

from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from grader.checkoffs.removal import find_question
from grader.checkoffs.workbench import Workbench
from grader.common.errors import GraderError
from grader.common.students import Source
from grader.common.text import one_line
from grader.intake.read_submission import read_submission
from grader.results.result import Result
from grader.results.statuses import BuildStatus, Status
from grader.run import reference_files
from grader.scores.entries import Row
from labs.framework.checkoff_questions.questions import PER_SHEET, draw, flawed_run
from labs.framework.checkoff_questions.runner import Runner
from labs.framework.checkoff_questions.sheet import CodeQuestion, Sheet

NOTICE = (
    "This sheet is based on the reference solution, because {reason}. Predict what a "
    "correct solution does. You may read the headers, but not run anything."
)
DOES_NOT_BUILD = "the submission does not build"


@dataclass(frozen=True)
class Drawn:
    sheet: Sheet
    remark: str  # for the progress output
    error: str = ""  # why the grader could not use a submission that it had graded


def draw_sheet(
    bench: Workbench, out: Path, row: Row, seed: int, reference_flags: Sequence[str]
) -> Drawn:
    """Returns a student's sheet. `out` is the lab's results folder."""
    result = row.entries[0].with_tests().result
    lab, name = bench.lab, one_line(row.name)
    reference = bench.runner("reference", reference_flags)
    run = flawed_run(lab, seed)

    def sheet(own: Runner | None, code: CodeQuestion | None, notice: str) -> Sheet:
        count = PER_SHEET - bool(code) - bool(run)
        questions = draw(lab, seed, own, reference, count)
        return Sheet(lab.label, name, seed, questions, code, notice, run=run)

    def from_reference(reason: str, error: str = "") -> Drawn:
        drawn = sheet(None, None, NOTICE.format(reason=reason))
        return Drawn(drawn, f"based on the reference, because {reason}", error)

    if result is None:
        return from_reference("there is no submission")
    if reason := _why_unusable(result):
        return from_reference(reason)
    try:
        if not _build(bench, out, result):
            return from_reference(DOES_NOT_BUILD)
        code = find_question(bench, result, seed)
        own = sheet(bench.runner("own", bench.flags), code, "")
    except Exception as error:  # one submission must not cost the class its sheets
        detail = str(error) if isinstance(error, GraderError) else repr(error)
        return from_reference("the submission could not be run", detail)
    return Drawn(own, _remark(own))


def _why_unusable(result: Result) -> str:
    if result.status == Status.REFUSED:
        return "the submission was refused"
    if not result.stored:
        return "the submitted files were not stored"
    if result.untouched:
        return "the submission is the unmodified starter"
    failures = BuildStatus.COMPILE_ERROR, BuildStatus.REFUSED
    if result.build and result.build.status in failures:
        return DOES_NOT_BUILD
    return DOES_NOT_BUILD if any(n.whose == "starter" for n in result.needs) else ""


def _build(bench: Workbench, out: Path, result: Result) -> bool:
    """Builds the stored files, including the usable ones from earlier labs."""
    lab = bench.lab
    replaced = reference_files.wanted(lab, ()) | {
        need.file: need.why
        for need in result.needs
        if need.requires_reference and need.file in lab.needs
    }
    source = Source(result.student, out, stored=result.stored)
    submission = read_submission(source, lab, replaced)
    if submission.refusal is not None:
        raise GraderError(f"regrade the submission first: {submission.refusal}")
    return bench.build(submission).ok


def _remark(sheet: Sheet) -> str:
    code, questions = sheet.code, sheet.questions
    notes = [f"{code.file}:{code.line}" if code else "no code question"]
    if differing := sum(bool(question.reference) for question in questions):
        notes.append(f"differs from the reference in {differing} of the scenarios")
    if failed := sum(bool(question.failure) for question in questions):
        notes.append(f"does not complete {failed} of the scenarios")
    return "; ".join(notes)
