"""Implements `make effort`: prints how much students write and read."""

import argparse
import sys
import tempfile
from pathlib import Path

from handouts import build
from handouts.tools import checkpoints, directives, reading, steps
from labs.course import starter, syllabus
from labs.course.errors import UserError
from labs.course.lab import Lab
from labs.course.lab_loader import all_labs, lab_of


def lines_of(labs: list[Lab]) -> int:
    return sum(sum(starter.effort(lab).values()) for lab in labs)


def hours_of(labs: list[Lab]) -> str:
    words = sum(directives.reading_of(lab).total for lab in labs)
    return reading.hours(lines_of(labs), words)


def writing_table(labs: list[Lab]) -> str:
    rows = []
    for lab in labs:
        lines = starter.effort(lab)
        rows.append((lab.label, lines_of([lab]), hours_of([lab])))
        for part in lab.parts:
            hours = directives.hours_of(lab, part.id)
            rows.append((f"  {part.id}  {part.title}", lines[part.id], hours))
    rows.append(("All", lines_of(labs), hours_of(labs)))
    width = max(len(row[0]) for row in rows)
    return "\n".join(f"{name:{width}}  {n:5} lines, {time}" for name, n, time in rows)


def pdf_pages(lab: Lab) -> int:
    from weasyprint import HTML  # only --pages needs this package

    with tempfile.TemporaryDirectory() as folder:
        page = build.to_html(directives.expand(lab), Path(folder, "page.html"), lab)
        return len(HTML(string=build.for_print(page)).render().pages)


def reading_table(labs: list[Lab], with_pages: bool) -> str:
    """Formats a table of word counts. If several labs require the same header section,
    it is counted only for the first of them."""
    guide = directives.expand_common_guide(labs)
    texts = {lab.id: directives.reading_of(lab) for lab in labs}
    texts["guide"] = reading.Reading(
        reading.words_in_markdown(guide), reading.required_sections(labs[0], guide), 0
    )
    rows = {}
    seen: set[tuple[str, str]] = set()
    for name, text in texts.items():
        new = sum(words for key, words in text.sections.items() if key not in seen)
        seen.update(text.sections)
        counts = [text.handout, new, text.starters]
        rows[name] = [*counts, sum(counts)]
    rows["Total"] = [sum(column) for column in zip(*rows.values())]
    titles = ["handout", "headers", "starters", "total"]
    if with_pages:
        titles.append("PDF pages")
        for lab in labs:
            rows[lab.id].append(pdf_pages(lab))
    lines = ["Words to read" + "".join(f"{title:>11}" for title in titles)]
    for name, counts in rows.items():
        lines.append(f"{name:13}" + "".join(f"{count:11,}" for count in counts))
    return "\n".join(lines)


def step_sizes(lab: Lab) -> list[tuple[steps.Step, int, int]]:
    """Returns (step, number of words to read, number of lines to write) tuples."""
    sizes = []
    found = checkpoints.of_steps(lab, directives.steps_of(lab))
    finished = {each.file: starter.code_lines(each.after) for each in found}
    for each in found:
        words = reading.words_in_markdown(directives.for_counting(lab, each.step.text))
        # Lines that a later step removes again are not counted.
        kept = starter.code_lines(each.after) & finished[each.file]
        lines = sum((kept - starter.code_lines(each.before)).values())
        sizes.append((each.step, words, lines))
    return sizes


def words_before_cluster(lab: Lab) -> int:
    text = directives.expand(lab).partition("$ make cluster")[0]
    return reading.of_lab(lab, text).total


def path_table(labs: list[Lab]) -> str:
    """Formats a table with the size of each required step in the self-study course."""
    rows = []
    for lab in labs:
        sizes = step_sizes(lab)
        lines, words = directives.work_of(lab, "")
        rows.append((lab.label, words, lines))
        for number, (step, step_words, step_lines) in enumerate(sizes, 1):
            rows.append((f"{number:4}  {step.title}", step_words, step_lines))
            words, lines = words - step_words, lines - step_lines
        rows.append(("      outside the steps", words, lines))
    lines, words = map(sum, zip(*(directives.work_of(lab, "") for lab in labs)))
    rows.append((f"The path, {reading.hours(lines, words)}", words, lines))
    table = [f"{'The path of make start':48}{'words':>8}{'lines':>8}"]
    table += [f"{name:48}{words:8,}{lines:8,}" for name, words, lines in rows]
    first = words_before_cluster(labs[0])
    table.append(f"{'Before the first make cluster':48}{first:8,}")
    return "\n".join(table)


def main(arguments: list[str]) -> int:
    parser = argparse.ArgumentParser(prog="python3 -m handouts.effort")
    parser.add_argument("--lab", help="comma-separated lab IDs (default: all)")
    parser.add_argument("--track", help="core or full (default: full)")
    parser.add_argument("--parts", help="comma-separated parts, by name or letter")
    parser.add_argument("--pages", action="store_true", help="count the PDFs' pages")
    given = parser.parse_args(arguments)
    try:
        whole = map(lab_of, given.lab.split(",")) if given.lab else all_labs()
        labs = [
            syllabus.chosen(lab, syllabus.parse(given.track, given.parts, lab))
            for lab in whole
        ]
        print(writing_table(labs), end="\n\n", flush=True)
        print(reading_table(labs, given.pages))
        if not (given.lab or given.parts):
            print(f"\n{path_table(build.self_study_labs())}")
    except UserError as error:
        print(f"effort: {error}.", file=sys.stderr)
        return 1
    if not given.pages:
        print("\nThe hours include reading. PAGES=1 also counts the pages of the PDFs.")
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
