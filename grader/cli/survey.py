"""Infers which lab and track a submission was written for.

Students control this evidence, so it is used only for decisions about a whole download.
"""

from collections.abc import Sequence, Set
from contextlib import suppress
from functools import cache

from grader.common.students import Source
from grader.intake import submission_contents
from grader.intake.folder_reader import LoadedFile, Refusal
from grader.intake.read_submission import uploads_of
from grader.intake.select_files import Choice, choose
from grader.intake.source_text import quoted_strings
from grader.intake.split_files import parent_file, reference_helpers
from grader.sandbox.slot import SlotConfig
from labs.course import questions
from labs.course.lab import Lab
from labs.course.merged_source import whole
from labs.course.starter import provided_files, starter_of

MIN_LENGTH = 20  # shorter lines could match by coincidence
MIN_LINES = 5  # fewer lines do not distinguish two starters
KEPT = 0.75  # students keep at least this share of the lines that they were given
WRITTEN = 0.4  # and their own code matches at most this share of the reference's lines


def _lines(text: str) -> frozenset[str]:
    lines = ("".join(line.split()) for line in text.splitlines())
    return frozenset(line for line in lines if len(line) >= MIN_LENGTH)


@cache
def _starter_lines(lab: Lab, name: str) -> frozenset[str]:
    return _lines(starter_of(lab, name))


@cache
def _reference_lines(lab: Lab, name: str) -> frozenset[str]:
    return _lines(whole(name, lab.root))


def _has(own: frozenset[str], lines: frozenset[str]) -> bool:
    return len(own & lines) >= max(MIN_LINES, KEPT * len(lines))


def _lacks(own: frozenset[str], lines: frozenset[str]) -> bool:
    return len(lines) >= MIN_LINES and len(own & lines) <= WRITTEN * len(lines)


def _headers(lab: Lab, name: str) -> set[str]:
    return {each for each in provided_files(lab) if parent_file(each, [name])}


def _builds_on(lab: Lab, other: Lab, name: str, text: bytes, split: Set[str]) -> bool:
    """Returns whether a file uses code or a header that `lab` provides but `other` does
    not. `split` has the names of the student's own helper files."""
    own = _lines(text.decode(errors="replace"))
    ours, theirs = (_starter_lines(each, name) for each in (lab, other))
    # Copies of the reference, with or without its split files, suit every track.
    rest = _reference_lines(lab, name) - ours - theirs
    if _has(own, ours - theirs) and _lacks(own, rest):
        return True
    needed = quoted_strings(text) & (_headers(lab, name) - _headers(other, name))
    return bool(needed - split) and not reference_helpers({name: text})


def _does_without(lab: Lab, other: Lab, name: str, text: bytes) -> bool:
    """Returns whether a file resembles the starter of `other`, and lacks the code or
    the header that only `lab` provides."""
    own, reference = _lines(text.decode(errors="replace")), _reference_lines(lab, name)
    ours, theirs = (_starter_lines(each, name) for each in (lab, other))
    if _has(own, theirs) and _lacks(own, (reference & ours) - theirs):
        return True
    return (
        bool(_headers(lab, name) - _headers(other, name))
        and quoted_strings(text).isdisjoint(_headers(lab, name))
        and len(own & theirs) >= max(1, len(own & ours))
        and not _has(own, reference)
    )


class Contents:
    """The source files and the written work of one submission."""

    def __init__(self, source: Source, lab: Lab, slot_config: SlotConfig) -> None:
        """`lab` provides the size limits. Grading reports an unreadable submission."""
        self.source = source
        self.uploads: list[list[LoadedFile]] = []
        self._choices: dict[Lab, Choice] = {}
        with suppress(Refusal, OSError):
            for refs in uploads_of(source, lab) if source.problem is None else ():
                self.uploads.append(
                    submission_contents.read_all(refs, lab, slot_config)
                )

    def choice(self, lab: Lab) -> Choice:
        if lab not in self._choices:
            self._choices[lab] = Choice()
            for files in self.uploads:
                with suppress(Refusal):
                    self._choices[lab].add(choose(files, lab))
        return self._choices[lab]

    def texts(self, lab: Lab) -> dict[str, bytes]:
        files = self.choice(lab).files.items()
        return {name: each.text for name, each in files if isinstance(each.text, bytes)}

    def has_work_for(self, lab: Lab) -> bool:
        return not all(each.is_starter for each in self.choice(lab).files.values())

    def answered_labs(self) -> set[str]:
        """Returns the IDs of the labs that the written answers are for."""
        texts = (
            each.data.decode(errors="replace")
            for files in self.uploads
            for each in files
            if isinstance(each.data, bytes) and each.name.lower().endswith(".md")
        )
        filled = (text for text in texts if not questions.is_blank(text))
        titles = (questions.FILE_TITLE.match(text.lstrip("\ufeff")) for text in filled)
        return {title[1].casefold() for title in titles if title}

    def lab(self, labs: Sequence[Lab]) -> Lab | None:
        """Returns the last of the labs that the student has worked on. Students often
        include their files from earlier labs, and the starters of later ones."""
        present = [lab for lab in labs if self.choice(lab).files]
        worked_on = list(filter(self.has_work_for, present)) or present
        return worked_on[-1] if worked_on else None

    def evidence_for(self, other: Lab, lab: Lab) -> int:
        """Compares two selections of one lab. Returns a positive number if the files
        come from a package of `other`, which is larger for a better match."""
        texts = self.texts(lab)
        names, split = texts.keys() & set(other.files), self.choice(lab).split.keys()
        ours = texts.keys() & set(lab.files)  # `other` may lack some of these
        if any(_builds_on(lab, other, name, texts[name], split) for name in ours):
            return 0  # other files may differ, because provided code is optional
        evidence = int(set(other.files) == texts.keys() != set(lab.files))
        for name in names:
            has_more = _builds_on(other, lab, name, texts[name], split)
            if has_more or _does_without(lab, other, name, texts[name]):
                own = _lines(texts[name].decode(errors="replace"))
                theirs = _starter_lines(other, name)
                evidence += max(1, len(own & theirs) - len(theirs - own))
        return evidence
