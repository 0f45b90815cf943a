"""Writes similar.html, which shows the most similar submissions side by side."""

import os
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from grader.common.errors import GraderError
from grader.common.text import format_names, one_line
from grader.report.pages.templating import render
from grader.results import settings
from grader.results.result import write_shared
from grader.scores.entries import LabResults, Row
from grader.similarity import documents, groups, pairs
from grader.similarity.documents import Document
from grader.similarity.groups import Group
from grader.similarity.pairs import Pair
from labs.course.lab import Lab

NAME = "similar.html"
CACHE = ".similar.json"
BASELINE_PAIRS = 10  # the number of unflagged pairs that are shown for comparison
MAX_PASSAGES = 25  # for each pair
# If there are many pairs, each gets fewer passages, so that the page stays small.
PAGE_PASSAGES, MIN_PASSAGES = 1000, 4
PASSAGE_LINES = 60  # an average, because a pair's passages share their lines


@dataclass(frozen=True)
class Similar:
    """The outcome of the comparison for one lab."""

    lab: Lab
    link: str  # the page's path, relative to the overview
    to_review: list[Group]  # the page's anchors are group-1, group-2 and so on
    warnings: list[str]  # what the comparison omitted
    unsettled: list[Group]  # the first groups, on which the instructor has not acted


@dataclass(frozen=True)
class Passage:
    place: str
    code: str


def _passage(document: Document, lines: range, max_lines: int) -> Passage:
    found = document.lines[lines.start : lines.stop]
    name, first, _ = found[0]
    code = [text[:200].expandtabs(4) for _, _, text in found[:max_lines]]
    if len(found) > max_lines:
        code.append(f"[{len(found) - max_lines} more lines]")
    return Passage(f"{name}, from line {first}", "\n".join(code))


def _passages(pair: Pair, limit: int) -> list[tuple[Passage, Passage]]:
    """Returns the longest passages that a pair has in common."""
    found, budget = [], limit * PASSAGE_LINES
    for run in sorted(pair.runs, key=lambda run: -run.tokens)[:limit]:
        if budget > 0:
            left = _passage(pair.one, run.lines, budget)
            found.append((left, _passage(pair.other, run.other_lines, budget)))
            budget -= max(len(run.lines), len(run.other_lines))
    return found


def _earlier_terms(lab: Lab, folder: Path) -> tuple[list[Document], list[str]]:
    """Returns their documents, and a warning for each term that cannot be read. Such a
    term must not prevent the other comparisons."""
    found, warnings = [], []
    for term in settings.load(folder).earlier_terms:
        path = (folder / term).resolve()
        try:
            found += documents.of_earlier_term(lab, path)
        except (GraderError, OSError):
            warnings.append(
                f"The similarity check of {lab.id} skipped the earlier term {path}, "
                "which cannot be read. Run 'similar' with --earlier FOLDER or "
                "--no-earlier."
            )
    return found, warnings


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
    earlier, warnings = _earlier_terms(lab, folder)
    limited = [documents.within_limit(lab, each) for each in (*own, *earlier)]
    compared = [document for document, _ in limited] + documents.reference(lab)
    ranked = pairs.rank(lab, compared, folder / CACHE)
    scored = {
        row.student.file for row in rows if row.entries[index].adjustment.is_scored
    }
    flagged = sorted(groups.of(ranked), key=lambda group: group.is_settled(scored))
    baseline = [pair for pair in ranked if not pair.needs_review][:BASELINE_PAIRS]
    listings = len(baseline) + sum(len(group.pairs) for group in flagged)
    limit = min(MAX_PASSAGES, max(MIN_PASSAGES, PAGE_PASSAGES // max(1, listings)))
    warnings += [
        f"The similarity check of {lab.id} skipped {format_names(names)} from "
        f"{one_line(document.name)}, whose code exceeds {documents.MAX_KB} KB."
        for document, names in limited
        if names
    ]
    page = render(
        NAME,
        lab=lab,
        submissions=len(own),
        earlier=len(earlier),
        missing=missing,
        review_share=pairs.REVIEW_SHARE,
        warnings=warnings,
        groups=flagged,
        baseline=baseline,
        passages=lambda pair: _passages(pair, limit),
    )
    write_shared(folder / NAME, page.encode("utf-8"))
    unsettled = [group for group in flagged if not group.is_settled(scored)]
    link = os.path.relpath(folder / NAME, out)
    return [Similar(lab, link, flagged, warnings, unsettled)]
