"""Downloads the submissions that differ from the stored results."""

import time
from dataclasses import dataclass, replace
from pathlib import Path

from grader.common.students import Receipt, Source, Student, Upload, person
from grader.intake.downloads import TEXT_ONLY
from grader.platforms.moodle.download import NAME
from grader.platforms.moodle.ledger import Ledger
from grader.platforms.moodle.progress import digest
from grader.platforms.moodle.sync.assignment import DRAFT, Member, Work
from grader.platforms.moodle.sync.site import SiteError
from grader.platforms.moodle.sync.snapshot import Snapshot, with_progress
from grader.results import attempt_log, attempts
from grader.results.reader import load_lazily, results_in
from grader.results.result import Result, next_path, write_atomically
from grader.results.statuses import Status
from grader.scores.lateness import GradedUpload
from labs.course.lab import Lab


@dataclass
class Submitted:
    author: Student  # a student or a team
    work: Work
    members: list[Member]

    def _latest(self, out: Path) -> Result | None:
        """Returns the latest stored attempt, or None if its grading has not
        finished."""
        path = out / "results" / f"{self.author.file}.json"
        result = load_lazily(next_path(path)) or load_lazily(path)
        return result if result and result.complete else None

    def _hash(self, result: Result) -> str:
        return digest((self.author, self.work, attempts.seen(result)[-1]))

    def is_graded(self, ledger: Ledger, out: Path) -> bool:
        result = self._latest(out)
        return bool(
            result and ledger.graded.get(self.author.file) == self._hash(result)
        )

    def record(self, ledger: Ledger, out: Path) -> None:
        """Records that this upload has been graded, and when it was saved."""
        if (result := self._latest(out)) is None:
            return
        ledger.graded[self.author.file] = self._hash(result)
        attempt = attempt_log.current(result)
        if result.status == Status.GRADED and not (attempt.by_hand or attempt.chosen):
            work = attempts.seen(result)[-1], result.submission
            is_draft = self.work.status == DRAFT
            upload = GradedUpload(self.work.modified, *work, is_draft, result.stored)
            uploads = ledger.times.uploads.setdefault(self.author.file, [])
            uploads += [upload] * (upload not in uploads)


def author_of(member: Member, known: Student | None = None) -> Student:
    """Returns the name under which a member's submission is stored. A team has the same
    name as in a download. `known` is the author of the student's stored result."""
    student = member.student
    if member.group == 0:
        return person(student.group)
    if member.group:
        return Student(
            student.group, f"moodle-{member.group}", participant=str(member.group)
        )
    if known:
        return replace(student, file=known.file, participant=known.participant)
    return replace(student, file=student.user)


def changed(
    snapshot: Snapshot, known: dict[int, Student], out: Path
) -> list[Submitted]:
    """Returns the submissions to grade. `known` is keyed by user ID."""
    found: dict[str, Submitted] = {}
    for member in snapshot.members:
        if member.work:
            author = author_of(member, known.get(member.id))
            each = found.setdefault(author.file, Submitted(author, member.work, []))
            each.members.append(member)
    return [each for each in found.values() if not each.is_graded(snapshot.ledger, out)]


def discard_previewed(ledger: Ledger, out: Path) -> None:
    """Deletes the results that came only from an assignment that was never started,
    because its address was probably a mistake."""
    for result in () if ledger.owner else list(results_in(out)):
        log, path = (
            attempt_log.of(result),
            out / "results" / f"{result.student.file}.json",
        )
        is_previewed = all(e.since >= ledger.created and not e.by_hand for e in log)
        if is_previewed and result.student.file in ledger.graded:
            next_path(path).unlink(missing_ok=True)
            path.unlink()


def _source(each: Submitted, snapshot: Snapshot, lab: Lab, folder: Path) -> Source:
    files = each.work.files
    saved = snapshot.local(each.work.modified).replace(tzinfo=None).isoformat()
    receipt = Receipt(NAME, text_only=not files, file_time=saved, zipped=True)
    source = Source(each.author, folder, receipt=receipt)
    if not files:
        return replace(source, problem=TEXT_ONLY)
    if sum(file.size for file in files) > 1024 * lab.limits.archive_kb:
        problem = "The files are too large. Submit only the archive from make handin."
        return replace(source, problem=problem)
    site = snapshot.assignment.site
    uploads = []
    for index, file in enumerate(files):
        path = folder / f"{each.author.file}.{index}"  # the file's name is untrusted
        write_atomically(path, site.download(file.url, file.size), wait=False)
        uploads.append(Upload(file.path[1:], path))
    return replace(source, uploads=tuple(uploads))


def download(
    submitted: list[Submitted], snapshot: Snapshot, lab: Lab, folder: Path
) -> list[Source]:
    """Omits the submissions that fail to download."""
    # Times have a resolution of one second, so a second upload within the current
    # second could go unnoticed.
    if any(each.work.modified >= snapshot.time for each in submitted):
        time.sleep(1)
    sources = []
    for each in with_progress(submitted, "Downloading submission"):
        try:
            sources.append(_source(each, snapshot, lab, folder))
        except SiteError as error:
            for member in each.members:
                snapshot.fail(member, error)
    return sources
