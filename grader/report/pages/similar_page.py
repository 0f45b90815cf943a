"""Writes similar.html, which shows the most similar submissions side by side."""

from __future__ import annotations

import os
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from grader.common.text import format_names, one_line
from grader.report.pages.templating import render
from grader.results import settings
from grader.results.result import write_shared
from grader.scores.entries import LabResults, Row
from grader.similarity import documents, pairs
from grader.similarity.documents import Document
from grader.similarity.pairs import Pair
from labs.course.lab import Lab

NAME = "similar.html"
CACHE = ".similar.json"
MIN_PAIRS = 10  # shown even if they are not flagged, as a baseline for the others
MAX_LISTINGS = 40  # later pairs are listed without their code
MAX_PASSAGES = 25  # for each pair
MAX_LINES = 60  # for each passage


@dataclass(frozen=True)
class Similar:
    """The outcome of the comparison for one lab."""

    lab: Lab
    link: str  # the page's path, relative to the overview
    to_review: list[Pair]
    warnings: list[str]  # what the comparison omitted


@dataclass(frozen=True)
class Passage:
    place: str
    code: str


def _passage(document: Document, lines: range) -> Passage:
    found = document.lines[lines.start : lines.stop]
    name, first, _ = found[0]
    code = [text[:200].expandtabs(4) for _, _, text in found[:MAX_LINES]]
    if len(found) > MAX_LINES:
        code.append(f"[{len(found) - MAX_LINES} more lines]")
    return Passage(f"{name}, from line {first}", "\n".join(code))


def _passages(pair: Pair) -> list[tuple[Passage, Passage]]:
    """Returns the longest passages that a pair has in common."""
    runs = sorted(pair.runs, key=lambda run: -run.tokens)[:MAX_PASSAGES]
    return [
        (_passage(pair.one, run.lines), _passage(pair.other, run.other_lines))
        for run in runs
    ]


def write(
    lab_results: LabResults, rows: Sequence[Row], index: int, out: Path
) -> list[Similar]:
    """Compares one lab's submissions. `index` is the lab's position in each row's
    entries. Returns one item, or none if no submission has stored files."""
    lab, folder = lab_results.lab, lab_results.folder
    own, missing = documents.of_class(lab, folder, rows, index)
    if not own:
        (folder / NAME).unlink(missing_ok=True)
        return []
    terms = [(folder / term).resolve() for term in settings.load(folder).earlier_terms]
    earlier = [each for term in terms for each in documents.of_earlier_term(lab, term)]
    limited = [documents.within_limit(lab, each) for each in (*own, *earlier)]
    compared = [document for document, _ in limited] + documents.reference(lab)
    ranked, is_complete = pairs.rank(lab, compared, folder / CACHE)
    flagged = [pair for pair in ranked if pair.needs_review]
    shown = ranked[: len(flagged) + MIN_PAIRS]
    warnings = [
        f"The similarity check of {lab.id} skipped {format_names(names)} from "
        f"{one_line(document.name)}, whose code exceeds {documents.MAX_KB} KB."
        for document, names in limited
        if names
    ]
    if not is_complete:
        warnings.append(
            f"The similarity check of {lab.id} reached its limit on the number of "
            "pairs, so there may be more to review. For all of them, run 'export "
            "similarity' and use JPlag, MOSS or Dolos."
        )
    page = render(
        NAME,
        lab=lab,
        submissions=len(own),
        earlier=len(earlier),
        missing=missing,
        review_share=pairs.REVIEW_SHARE,
        warnings=warnings,
        pairs=shown,
        listings=[(pair, _passages(pair)) for pair in shown[:MAX_LISTINGS]],
    )
    write_shared(folder / NAME, page.encode("utf-8"))
    return [Similar(lab, os.path.relpath(folder / NAME, out), flagged, warnings)]
