"""Tracks whether a lab's grades in Moodle are known to be final.

A worksheet shows whether the grades were imported. It cannot show whether they are for
the students' current files, because an import hides a resubmission, and its times
cannot be compared with those of a download. A lab is therefore confirmed in two steps:

1. `collect` reads a worksheet that has all exported grades.
2. `grade` reads a download that was saved after that worksheet, and it changes nothing.

Any later change of a submission or a grade starts again at step 1.
"""

import time
from collections.abc import Sequence
from dataclasses import asdict, dataclass, field
from hashlib import sha256
from pathlib import Path

from grader.common.students import Source
from grader.common.text import counted
from grader.platforms.moodle import download, file_names
from grader.results import attempts
from grader.scores import delivery_log
from grader.scores.entries import Entries, LabResults


@dataclass
class Download:
    name: str = ""
    saved: float = 0  # the file's modification time
    files: list[str] = field(default_factory=list)  # the names of its results

    def __str__(self) -> str:
        if not self.name:
            return "an earlier download"
        saved = time.strftime("%Y-%m-%d %H:%M", time.localtime(self.saved))
        return f"the download {self.name!r} of {saved}"


@dataclass
class Match:
    """The outcome of step 1."""

    count: int = 0  # the number of matching grades, or 0 if step 1 is not done
    excluded: int = 0  # the number of exported grades that were not compared
    grades: str = ""  # the fingerprint of the lab's submissions and grades
    submissions: str = ""  # the fingerprint of the worksheet's submission columns
    files: list[str] = field(default_factory=list)  # the results that step 2 must see


@dataclass
class Worksheet:
    name: str = ""
    saved: float = 0  # the file's modification time
    # The participant number and the submission time of each row marked "resubmitted".
    resubmissions: list[str] = field(default_factory=list)


@dataclass
class Progress:
    download: Download = field(default_factory=Download)  # the last one graded
    worksheet: Worksheet = field(default_factory=Worksheet)  # the last one collected
    match: Match = field(default_factory=Match)
    is_verified: bool = False  # whether step 2 followed `match`
    # The resubmissions after which a download was graded. Moodle keeps their status
    # until the grade changes.
    settled: list[str] = field(default_factory=list)
    # The modification time of the worksheet that the last import file was based on.
    exported_from: float = 0


def _parse(records: delivery_log.Records) -> Progress:
    table = dict(records("progress"))
    parts = {"download": Download, "worksheet": Worksheet, "match": Match}
    return Progress(**table | {k: parts[k](**table[k]) for k in parts if k in table})


def load(out: Path) -> Progress:
    return delivery_log.load(out, _parse)


def save(out: Path, progress: Progress) -> None:
    delivery_log.save(out, progress=asdict(progress))


def digest(values: object) -> str:
    return sha256(repr(values).encode()).hexdigest()[:12]


def fingerprint(lab_results: LabResults, entries: Entries) -> str:
    """Returns a hash of a lab's submissions and grades."""
    work = [
        (each.student.file, attempts.seen(each)[-1], each.receipt.is_older_in_download)
        for pair in lab_results.pairs
        for each in filter(None, pair)
    ]
    grades = [
        repr((e.key[1], e.score, e.max, e.is_cut_short, e.adjustment))
        for _, e in entries
        if e.result or e.score is not None
    ]
    return digest([sorted(work), sorted(grades)])


def record_download(
    out: Path, path: Path, sources: Sequence[Source], is_chosen: bool
) -> list[str]:
    """Implements Platform.record_download()."""
    files = [s.student.file for s in sources if s.receipt.platform == download.NAME]
    if not files:
        return []
    progress, stat, name = load(out), path.stat(), path.resolve().name
    warnings = file_names.partial_warnings(name)
    # The change time says when the file reached this machine. Moving an old download
    # updates that time too, but not the modification time.
    is_new = not stat.st_mtime <= progress.download.saved <= time.time()
    if is_new and stat.st_ctime >= progress.worksheet.saved and not warnings:
        progress.settled = progress.worksheet.resubmissions
        progress.is_verified = set(progress.match.files) <= set(files)
    if is_new or is_chosen:
        progress.download = Download(name, stat.st_mtime, files)
    save(out, progress)
    return warnings


def is_imported(progress: Progress, lab_results: LabResults, entries: Entries) -> bool:
    """Returns whether a worksheet has shown the lab's current grades (step 1)."""
    match = progress.match
    return bool(match.count) and match.grades == fingerprint(lab_results, entries)


def status(progress: Progress, lab_id: str) -> str:
    """Returns the confirmation or the next step, for a lab that has passed step 1."""
    if not progress.is_verified:
        return (
            "A worksheet cannot show every resubmission, so download the submissions "
            f"again now, and grade them. If that changes nothing, it confirms {lab_id}."
        )
    match = progress.match
    rest = f", except for {counted(match.excluded, 'student')}" * bool(match.excluded)
    return (
        f"The grades of {lab_id} are confirmed{rest}: the worksheet matched "
        f"{counted(match.count, 'exported grade')}, and {progress.download} then "
        "changed nothing."
    )
