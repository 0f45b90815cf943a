"""Recognizes and reads a submission that was started from an earlier package.

Since the second edition, starters have the comment "Package edition N", except in
packages built for a course folder. Students can edit that comment, so it affects
individual scores only with --earlier-packages=yes.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from contextlib import suppress
from dataclasses import replace
from functools import cache, partial

from grader.common.submission import Submission
from grader.intake import read_submission as intake
from grader.intake.folder_reader import LoadedFile, Refusal
from grader.intake.select_files import Candidate, Choice, candidate
from grader.intake.source_text import quoted_strings
from grader.intake.split_files import parent_file
from grader.intake.submission_contents import select_from_uploads
from grader.migrations import old_starters
from grader.migrations.editions import NEW_FILES_EDITION, latest_like, new_files
from grader.sandbox.slot import SlotConfig
from labs.course.history import FIRST
from labs.course.lab import EDITION, ROOT, Lab
from labs.course.lab_loader import history_files

_EDITION = re.compile(rb"Package\s+edition\s+(\d{1,3})")


def _older_files(choice: Choice, lab: Lab) -> Iterator[Candidate]:
    """Yields the files of the lab's older parts, and the files split from them."""
    older = [name for name in lab.files if name not in lab.added_files]
    yield from (choice.files[name] for name in older if name in choice.files)
    for name, loaded in choice.split.items():
        if parent_file(name, older) is not None:
            yield candidate(lab, name, loaded)


def edition_in(text: bytes) -> int:
    """Returns the edition that a file was written for. A file without an edition
    comment counts as current if it is a copy of one of the kit's own files, or includes
    a provided header."""
    if found := _EDITION.search(text):
        return int(found[1])
    if text in _kit_texts() or _provided_headers() & quoted_strings(text):
        return EDITION
    return FIRST


def _is_recent(lab: Lab) -> bool:
    """Returns whether a lab is too new to have packages from an earlier edition. This
    is the case if it declares programs, which earlier editions did not support, and has
    no history files, which the kit's own labs have."""
    return bool(lab.programs) and not history_files(lab.home)


def _assumed_edition(text: bytes, lab: Lab) -> int:
    """Like edition_in(), but a course knows which edition it handed out."""
    is_known = (lab.in_course and not lab.earlier_packages) or _is_recent(lab)
    return lab.edition if is_known else edition_in(text)


def has_inline_provided_code(text: bytes, lab: Lab) -> bool:
    """Returns whether a file is based on a starter that held the provided code."""
    return _assumed_edition(text, lab) <= old_starters.LAST_EDITION


def is_same_on_both_tracks(name: str, text: bytes, lab: Lab) -> bool:
    """Returns whether a file is based on an older starter, in which students on both
    tracks implemented the same functions. The core track now provides some of them."""
    was_replaced = bool(old_starters.third_core_starter(name))
    # A class that moves to a later edition may keep these files, and a course's
    # packages have no edition comment by which to recognize them.
    return was_replaced and (lab.in_course or edition_in(text) == 3)


@cache
def _provided_headers() -> frozenset[str]:
    return frozenset(path.name for path in ROOT.glob("solution/provided/*.h"))


@cache
def _kit_texts() -> frozenset[bytes]:
    paths = [*ROOT.glob("solution/**/*.c"), *ROOT.glob("starter/**/*.c")]
    return frozenset(path.read_bytes() for path in paths)


def _number(file: Candidate) -> int:
    return edition_in(file.text) if isinstance(file.text, bytes) else FIRST


def _has_comment(file: Candidate) -> bool:
    return isinstance(file.text, bytes) and _EDITION.search(file.text) is not None


def edition_of(choice: Choice, lab: Lab) -> int | None:
    """Returns the edition whose points fit the files, or None if there are no files."""
    files = list(_older_files(choice, lab))
    if files and _is_recent(lab):
        return lab.edition
    new = new_files(lab)
    # Updating a folder adds the starters of new files, so only work in them counts.
    submitted = [choice.files.get(name) or choice.needs.get(name) for name in new]
    if work := [file for file in submitted if file and not file.is_starter]:
        work += [file for file in files if not file.is_starter]
        stated = max(map(_number, filter(_has_comment, work)), default=EDITION)
        return latest_like(lab, max(stated, NEW_FILES_EDITION))
    numbers = [_number(file) for file in files]
    if new and not any(map(_has_comment, files)):  # copies of an older reference
        numbers = [min(number, NEW_FILES_EDITION - 1) for number in numbers]
    return latest_like(lab, max(numbers)) if numbers else None


def _is_surely_current(choice: Choice, lab: Lab) -> bool:
    """Returns whether a file that the student has edited has the edition comment. An
    unmodified starter may come from a new package that lies next to the work."""
    files = _older_files(choice, lab)
    return any(_number(file) > FIRST and not file.is_starter for file in files)


def _select(
    uploads: intake.Uploads, lab: Lab, slot_config: SlotConfig | None
) -> tuple[Choice, list[list[LoadedFile]], bool]:
    """Like select_from_uploads(), but --earlier-packages can make the files of added
    parts optional. The last value says whether they are."""
    select = partial(select_from_uploads, uploads)
    if not lab.earlier_packages or not lab.added_files:
        choice, answers = select(lab, slot_config)
        if lab.earlier_packages is None or set(lab.files) <= set(choice.files):
            return choice, answers, False
        return (*select(lab.for_earlier_package(), slot_config), True)
    with suppress(Refusal):  # it is raised again below if it matters
        choice, answers = select(lab, slot_config)
        if _is_surely_current(choice, lab):
            return choice, answers, False
    with suppress(Refusal):
        choice, answers = select(lab.for_earlier_package(), slot_config)
        if edition_of(choice, lab) == FIRST:
            return choice, answers, True
    return (*select(lab, slot_config), False)


def _read_uploads(
    uploads: intake.Uploads,
    lab: Lab,
    reference: Mapping[str, str],
    slot_config: SlotConfig | None,
) -> Submission:
    choice, found, optional = _select(uploads, lab, slot_config)
    required = lab.for_earlier_package() if optional else lab
    submission = intake.assemble(uploads, choice, found, required, reference)
    has_added_work = not submission.earlier.keys().isdisjoint(lab.added_files)
    return replace(
        submission,
        untouched=submission.untouched and not has_added_work,
        edition=edition_of(choice, lab) or 0,
        added_files_optional=optional,
    )


# Like intake.read_submission(), but handles submissions from any edition.
read_submission = partial(intake.read_submission, read=_read_uploads)
