"""Downloads the submissions that differ from the stored results."""

import time
import zipfile
from dataclasses import dataclass, replace
from pathlib import Path

from grader.common.students import Receipt, Source, Student, Upload, person
from grader.intake.downloads import TEXT_ONLY
from grader.platforms.moodle.download import NAME
from grader.platforms.moodle.ledger import Ledger
from grader.platforms.moodle.progress import digest
from grader.platforms.moodle.sync.assignment import Member, Work
from grader.platforms.moodle.sync.site import SiteError
from grader.platforms.moodle.sync.snapshot import Snapshot, with_progress
from grader.results import attempt_log, attempts
from grader.results.reader import load_lazily, results_in
from grader.results.result import next_path
from labs.course.lab import Lab


@dataclass
class Submitted:
    author: Student  # a student or a team
    work: Work
    members: list[Member]

    def fingerprint(self, out: Path) -> str:
        """Returns a hash of the submission and the latest stored attempt, or "" if that
        attempt has not been graded."""
        path = out / "results" / f"{self.author.file}.json"
        result = load_lazily(next_path(path)) or load_lazily(path)
        if result is None or not result.complete:
            return ""
        return digest((self.author, self.work, attempts.seen(result)[-1]))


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
    return replace(student, file=student.canvas)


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
    graded = snapshot.ledger.graded
    return [s for file, s in found.items() if s.fingerprint(out) != graded.get(file)]


def discard_previewed(ledger: Ledger, out: Path) -> None:
    """Deletes the results that came only from an assignment that was never started,
    because its address was probably a mistake."""
    for result in () if ledger.is_started else list(results_in(out)):
        log, path = (
            attempt_log.of(result),
            out / "results" / f"{result.student.file}.json",
        )
        is_previewed = all(e.since >= ledger.created and not e.by_hand for e in log)
        if is_previewed and result.student.file in ledger.graded:
            next_path(path).unlink(missing_ok=True)
            path.unlink()


def _source(each: Submitted, snapshot: Snapshot, lab: Lab, path: Path) -> Source:
    """Adds a submission's files to the zip file at `path`."""
    files, folder = each.work.files, each.author.file
    saved = snapshot.local(each.work.modified).replace(tzinfo=None).isoformat()
    receipt = Receipt(NAME, text_only=not files, file_time=saved, zipped=True)
    source = Source(each.author, path, receipt=receipt)
    if not files:
        return replace(source, problem=TEXT_ONLY)
    if sum(file.size for file in files) > 1024 * lab.limits.archive_kb:
        problem = "The files are too large. Submit only the archive from make handin."
        return replace(source, problem=problem)
    site = snapshot.assignment.site
    contents = [site.download(file.url, file.size) for file in files]
    with zipfile.ZipFile(path, "a") as archive:
        for file, data in zip(files, contents):
            archive.writestr(folder + file.path, data)
    return replace(source, uploads=(Upload(folder, path, folder, is_folder=True),))


def download(
    submitted: list[Submitted], snapshot: Snapshot, lab: Lab, path: Path
) -> list[Source]:
    """Writes the submissions to a zip file, and omits those that fail to download."""
    # Times have a resolution of one second, so a second upload within the current
    # second could go unnoticed.
    if any(each.work.modified >= snapshot.time for each in submitted):
        time.sleep(1)
    sources = []
    for each in with_progress(submitted, "Downloading submission"):
        try:
            sources.append(_source(each, snapshot, lab, path))
        except SiteError as error:
            for member in each.members:
                snapshot.fail(member, error)
    return sources
