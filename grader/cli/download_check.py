"""Detects the lab and track of a download, and stops on a mismatch."""

import argparse
from collections import Counter
from collections.abc import Sequence
from functools import cached_property
from hashlib import sha256
from math import ceil
from pathlib import Path

from grader.cli import arguments, installed
from grader.cli.class_setup import Setup
from grader.cli.survey import Contents
from grader.common.errors import GraderError
from grader.common.students import Source
from grader.results import file_store
from grader.results.reader import grades_in
from grader.sandbox.slot import SlotConfig
from labs.course import course_file
from labs.course.lab import ROOT, Lab
from labs.course.lab_loader import all_labs, lab_of
from labs.course.syllabus import Syllabus, chosen

SAMPLE = 25  # this many submissions represent a download
OVERRIDE = "To grade it anyway, add --force (make: FORCE=1)"


class Download:
    """A download whose submissions are read lazily."""

    def __init__(
        self, sources: Sequence[Source], args: argparse.Namespace, work: Path
    ) -> None:
        self.sources, self.args, self.work = sources, args, work
        self.labs = all_labs()

    @cached_property
    def slot_config(self) -> SlotConfig:
        options = arguments.options(self.args)
        installed.build_sandbox(self.args.course, options)
        level = self.args.backend.detect_sandbox(options.confine, options.sandbox)
        return SlotConfig(options.confine, level, 0, self.work)

    def read(self, source: Source) -> Contents:
        return Contents(source, self.labs[0], self.slot_config)

    @cached_property
    def sample(self) -> list[Contents]:
        return list(map(self.read, self.sources[:: ceil(len(self.sources) / SAMPLE)]))

    def lab(self) -> Lab | None:
        """Returns the lab that most of the recognizable submissions are for."""
        votes = Counter(filter(None, (each.lab(self.labs) for each in self.sample)))
        majority = (lab for lab, n in votes.items() if 2 * n > sum(votes.values()))
        return next(majority, None)

    def check_lab(self, setup: Setup) -> None:
        """Raises GraderError if the download is for another lab. A multi-lab folder is
        accepted for any of its labs, unless it would replace stored grades or appears
        to combine two assignments' downloads."""
        lab, found = setup.lab, self.lab()
        if found is None or found.id == lab.id:
            return
        own = [each for each in self.sample if each.lab(self.labs) == found]
        unsuitable = sum(
            not each.has_work_for(lab) or each.answered_labs() == {found.id}
            for each in own
        )
        is_new = not all(_is_stored(each, setup) for each in own)
        if 2 * unsuitable > len(own) or is_new and grades_in(setup.out / "results"):
            raise GraderError(
                f"this download looks like {found.id}, not {lab.id}, so nothing was "
                f"graded; use --lab {found.id}, or name the download of {lab.id}. "
                + OVERRIDE
            )
        sources = (each.source for each in own)
        if is_new and any(s.receipt.platform and s.uploads[1:] for s in sources):
            raise GraderError(
                f"this download has uploads for both {lab.id} and {found.id}, so "
                "nothing was graded; keep each assignment's download in its own "
                f"folder. {OVERRIDE}"
            )
        print(
            f"Warning: these submissions also have work for {found.id}. Only their "
            f"files for {lab.id} are graded."
        )

    def check_track(self, setup: Setup) -> None:
        """Stops if most submissions come from a package with other provided code."""
        lab = setup.lab
        submitted = [each for each in self.sample if each.texts(lab)]
        new = [each for each in submitted if not _is_stored(each, setup)]
        others = _other_selections(setup) if 2 * len(new) > len(submitted) else {}
        votes: Counter[Syllabus] = Counter()
        for each in new:
            evidence = Counter({s: each.evidence_for(others[s], lab) for s in others})
            votes.update(best for best, amount in evidence.most_common(1) if amount)
        if 2 * sum(votes.values()) <= len(submitted):
            return
        if len(submitted) == 1 and votes[Syllabus()]:  # a student may write everything
            print("Warning: this submission does not use the package's provided code.")
            return
        fix = f"correct {self.args.course.path}"
        if self.args.course.is_implicit:
            fix = "specify --track and --parts"
        raise GraderError(
            f"{lab.id} is set to the {setup.record.syllabus}, but most submissions "
            f"look more like the {votes.most_common(1)[0][0]}, so nothing was graded; "
            f"{fix} to match the package that you handed out. {OVERRIDE}"
        )

    def check(self, setups: Sequence[Setup]) -> None:
        for setup in setups:
            is_in_kit = setup.lab.home.parent == ROOT / "labs"
            if is_in_kit and setup.lab.has_current_rules:
                if len(setups) == 1:
                    self.check_lab(setup)
                self.check_track(setup)


def _is_stored(contents: Contents, setup: Setup) -> bool:
    """Returns whether an earlier run has already accepted these files."""
    hashes = (sha256(text).hexdigest() for text in contents.texts(setup.lab).values())
    return all((setup.out / file_store.FOLDER / each).exists() for each in hashes)


def _other_selections(setup: Setup) -> dict[Syllabus, Lab]:
    """Returns the lab's other versions in the recommended courses."""
    lab = lab_of(setup.lab.id)
    listed = (each.labs.get(lab.id) for each in course_file.recommended().values())
    return {
        each: chosen(lab, each)
        for each in listed
        if each and not setup.record.has_selection(each, lab)
    }
