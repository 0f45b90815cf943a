"""Expands the directives and conditions in a handout's Markdown.

A directive is an HTML comment that is replaced by text generated from another source:

    <!-- contract: ring.h#Placement -->  a sentence with a link to a header or a section
    <!-- quote: env.h env_send -->       contracts from a header; see quotes.py
    <!-- write: ring.h ring_join -->     the same, for functions that students write
    <!-- fold: hash.h md5 env.h env_get -->
                                         a collapsed quote from one or more headers,
                                         for declarations that students only look up
    <!-- check: Ring.* Table.* -->       a command; the tests that belong to this step
    <!-- check: A -->                    the same for the last step of part A
    <!-- rule: a node never ... -->      nothing; a checked rule that the step teaches
    <!-- next: do the exercise -->       nothing; `Next:` suggests this section, with
                                         these words, once the step before it passes
    <!-- side-trip -->                   nothing; self-learners may skip this section
    <!-- points -->                      the table of parts and points
    <!-- points: A -->                   the points for part A, as a whole number
    <!-- worth: A -->                    the same for a heading, as in "(20 points)"
    <!-- source: lecture -->             a sentence that names a part's source
    <!-- paper -->                       a link to the Dynamo paper
    <!-- tests: A -->                    the list of part A's public tests
    <!-- hours: A -->                    the estimated hours for part A
    <!-- hours -->                       the same for the lab, without side trips
    <!-- lines: A -->                    the size of part A in the reference solution
    <!-- reference-size -->              a sentence with the size of the whole solution
    <!-- failure-example -->             the contents of examples/LAB-failure.txt
    <!-- failure-example: lab2 -->       the same for another lab
    <!-- story-example: lab2 -->         only the story from that file
    <!-- allowed-functions -->           a link to the list of allowed library functions
    <!-- index -->                       a link to the header reference
    <!-- files -->                       a paragraph on what to submit or compare
    <!-- needs -->                       a paragraph on the files from earlier labs
    <!-- lab -->                         the lab's ID
    <!-- name -->                        the lab's number and title
    <!-- own-files -->                   the names of the files to submit
    <!-- commands -->                    the lab's make targets
    <!-- first-part -->                  the name of the course's first part
    <!-- first-test -->                  the name of the first public test
    <!-- first-pass -->                  the judge's output when that test passes
    <!-- first-file -->                  the first file to submit, without the .c
    <!-- whose: hedge.c -->              "your" or "the provided"
    <!-- cost-target: 1 -->              the shop's first cost target, in self-study
    <!-- folded-questions -->            the written questions that contain hints for it

A course may use only some parts of a lab, or its core track (see
labs/course/syllabus.py). The section of an omitted part is found by its anchor and
removed, except for passages between the lines <!-- idea --> and <!-- end-idea -->. Any
other text that depends on the course needs a condition:

    <!-- if: D -->...<!-- end -->
    <!-- if: core and not E -->...<!-- else -->...<!-- end -->

Conditions can be nested. They combine the following names with `not`, `and` and `or`,
in decreasing order of precedence:

    A, B, ...      the course includes this part
    core, full     the course is on this track
    provided       the student's files contain provided code, either on the core track
                   or because they are shared with a part that the course omits
    lab1, ...      the package is for this lab
    nodes          the lab runs on simulated clusters
    written        the lab has written questions
    shop           students write the shop
    self           the text is for a self-study folder
    common         the text is the guide that all labs share, outside any package

The guide (guide.md), a package's README (student-README.md), its other Markdown files
and its figure page are processed in the same way. SVG images may contain conditions. A
handout links to a section of the guide as [the guide](guide.html#reading-a-failure).
"""

import re
import subprocess
import sys
from collections.abc import Callable, Iterable, Sequence
from dataclasses import replace
from functools import cache
from pathlib import Path
from string import ascii_uppercase

from handouts.tools import (
    checkpoints,
    headers,
    omitted_parts,
    quotes,
    reading,
    side_trips,
    steps,
    tour,
)
from handouts.tools.errors import HandoutError
from labs.course import puzzles, questions, short_path
from labs.course.lab import Lab
from labs.course.lab_loader import load_lab
from labs.course.starter import effort, has_provided_code, to_write

DIRECTIVE = re.compile(r"<!--\s*([a-z][a-z-]*)(?::\s*(.*?))?\s*-->", re.DOTALL)
# Matches a template's first line, which sends visitors to the finished page.
POINTER = re.compile(r"\A\ufeff?> .*\]\(read/\w+\.md\).*\n+")
PAPER = "https://www.allthingsdistributed.com/files/amazon-dynamo-sosp2007.pdf"


def text_of(lab: Lab) -> Path:
    """Returns the path of the handout's Markdown source."""
    return lab.root / lab.handout


def guide_of(lab: Lab) -> Path:
    return text_of(lab).with_name("guide.md")


# ---- Directives ----


def contract(lab: Lab, argument: str) -> str:
    name, _, title = argument.partition("#")
    header = headers.find(lab.root).get(name)
    if header is None:
        raise HandoutError(f"there is no header labs/include/dynamo/{name}")
    anchor = headers.anchor_of(title)
    if lab.track == "core" and anchor in reading.FULL_TRACK_ONLY:
        return ""
    if title:
        return f"Read [“{title}” in `{name}`](../{header.path}#{anchor})."
    return f"Read [`{name}`](../{header.path})."


def points(lab: Lab, part: str) -> str:
    if part:
        return str(lab.whole_points.get(part, 0))
    unit, counts = "points", lab.whole_points
    if lab.self_study:
        unit, counts = "tests", {p.id: len(lab.of(part=p.id)) for p in lab.parts}
    rows = [f"| part | topic | {unit} |", "|:--|:--|--:|"]
    trips = short_path.side_trips(lab)
    for each in sorted(lab.parts, key=lambda each: each in trips):
        note = " (side trip)" if each in trips else ""
        topic = f"[{each.title}](#{each.anchor}){note}"
        rows.append(f"| {each.name} | {topic} | {counts[each.id]} |")
    rows.append(f"| | total | **{sum(counts.values())}** |")
    if not lab.self_study:
        rows.append(f"\nThis lab is on the [{lab.track} track](guide.html#tracks).")
        rows.append("Both public and [hidden tests](guide.html#hand-in) earn points.")
    return "\n".join(rows)


def worth(lab: Lab, part: str) -> str:
    if lab.self_study:
        return ""
    count = lab.whole_points.get(part)
    if count is None:
        return "(not graded)"
    return "(1 point)" if count == 1 else f"({count} points)"


def source(lab: Lab, name: str) -> str:
    # "lecture" refers to the lecture that the kit is based on. Most students have not
    # attended it, so handouts use a generic label.
    shown = "standard material" if name == "lecture" else name
    return "" if lab.self_study else f"*Source: {shown}.*"


def paper(_: Lab, __: str) -> str:
    return f"[the Dynamo paper]({PAPER})"


def tests(lab: Lab, part: str) -> str:
    return "\n".join(f"- `{test.name}`" for test in lab.of("public", part))


def size(lab: Lab, part: str) -> int:
    lines = effort(lab)
    return lines[part] if part else sum(lines.values())


def for_counting(lab: Lab, text: str) -> str:
    """Expands all directives except `hours`, which depends on the word count."""
    text = DIRECTIVE.sub(lambda each: "" if each[1] == "hours" else each[0], text)
    return replace_directives(lab, text_of(lab), text)


@cache  # every part's hours depend on it
def reading_of(lab: Lab) -> reading.Reading:
    """Returns the lab's required reading, which excludes the optional sections."""
    text = for_counting(lab, side_trips.path_of(source_of(lab)))
    if trips := {part.id for part in short_path.side_trips(lab)}:
        needed = (name for name in lab.files if to_write(lab, name).keys() - trips)
        lab = replace(lab, files=tuple(needed))
    return reading.of_lab(lab, text)


def work_of(lab: Lab, part: str) -> tuple[int, int]:
    """Returns the number of lines to write and words to read for a part, or for all
    required parts if `part` is empty. A part's word count is estimated from its lines
    of code."""
    required = size(lab, "") - sum(size(lab, p.id) for p in short_path.side_trips(lab))
    lines = size(lab, part) if part else required
    return lines, reading_of(lab).total * lines // (required or 1)


def hours_of(lab: Lab, part: str) -> str:
    return reading.hours(*work_of(lab, part))


def lines_of(lab: Lab, part: str) -> str:
    return str(round(size(lab, part), -1))


def reference_size(lab: Lab, _: str) -> str:
    if not (lab.root / "solution").exists():
        return ""
    lines = f"about {lines_of(lab, '')} lines of C, excluding blank lines and comments"
    if lab.track == "core":
        return f"In the reference solution, the parts that you will write take {lines}."
    return f"The reference solution has {lines}."


def failure_example(lab: Lab, of: str) -> str:
    path = text_of(lab).parent / "examples" / f"{of or lab.id}-failure.txt"
    if not path.exists():
        print(f"handouts: warning: {path} does not exist", file=sys.stderr)
        return ""
    example = path.read_text(encoding="utf-8")
    # Use a long fence, because the example may contain backticks.
    return f"``````text\n{example.strip()}\n``````"


def story_example(lab: Lab, of: str) -> str:
    """Returns only the story of the example report, which is a heading above
    numbered steps. The other fields refer to a test that other labs do not ship."""
    pattern = r"(?m)^( +)\S.*\n(?= +\d+\. )(?:\1 .*\n)+"
    story = re.search(pattern, failure_example(lab, of))
    return f"``````text\n{story[0]}``````" if story else ""


def allowed_functions(_: Lab, __: str) -> str:
    return "The guide [lists the functions](guide.html#allowed)."


def index(_: Lab, __: str) -> str:
    return "The [header reference](reference/index.html) lists all functions."


def listed(names: Iterable[str]) -> str:
    """Formats names as "`a.c`, `b.c` and `c.c`"."""
    quoted = [f"`{name}`" for name in names]
    return " and ".join(filter(None, [", ".join(quoted[:-1]), quoted[-1]]))


def files(lab: Lab, _: str) -> str:
    if lab.self_study and lab.id not in tour.SECTIONS:  # an instructor's own lab
        return (
            "Once your tests pass, [compare your work](guide.html#compare) with the "
            "reference solution in `labs/solution/`."
        )
    if lab.self_study:
        return (
            "Once your tests pass, [compare your work](guide.html#compare) with the "
            "reference solution in `labs/solution/`, and with the "
            f"[model answers]({lab.id}-answers.html). The "
            f"[tour of the store]({tour.link(lab.id)}) shows where this lab fits in."
        )
    text = (
        f"Run `make handin LAB={lab.id}`, and submit the archive that it writes. It "
        f"contains {listed(lab.files)}"
    )
    if earlier_files(lab):
        text += ", along with any of your files from earlier labs that this lab uses"
    if questions.assigned(lab):
        text += (
            ". It also has your answers to the [written questions](guide.html#written) "
            f"in `answers.md`, or in `answers-{lab.id}.md` if your folder has that file"
        )
    return f"{text}."


def earlier_files(lab: Lab) -> list[str]:
    return [name for name in lab.needs if name not in lab.given]


def needs(lab: Lab, _: str) -> str:
    paragraphs = []
    if earlier := earlier_files(lab):
        one = len(earlier) == 1
        paragraphs.append(
            f"This lab also uses {listed(earlier)} from "
            f"{'an earlier lab' if one else 'earlier labs'}. "
            "The tests use your own version of a file if it is in `starter/` and you "
            "have worked on it. Otherwise they use the reference solution's."
        )
    optional = (part for part in load_lab(lab.path).parts if part.optional)
    unused = {name for part in optional for name in part.files}
    if given := [name for name in lab.given if name not in unused]:
        text = f"This course provides {listed(given)}."
        if not lab.self_study:
            text += " Do not copy your own versions into `starter/`."
        paragraphs.append(text)
    return "\n\n".join(paragraphs)


def lab_id(lab: Lab, _: str) -> str:
    return lab.id


def lab_name(lab: Lab, _: str) -> str:
    return f"lab {lab.id.removeprefix('lab')}, {lab.title[:1].lower()}{lab.title[1:]}"


def own_files(lab: Lab, _: str) -> str:
    return listed(lab.files)


def first_part(lab: Lab, _: str) -> str:
    return lab.parts[0].name


def first_test(lab: Lab, _: str) -> str:
    return lab.of("public")[0].name


def first_pass(lab: Lab, _: str) -> str:
    test = lab.of("public")[0]
    return f"ok    {lab.part_name(test.part)}  {test.name}"


def first_file(lab: Lab, _: str) -> str:
    return lab.files[0].removesuffix(".c")


def whose(lab: Lab, name: str) -> str:
    if name not in lab.sources:
        raise HandoutError(f"{lab.id} has no file {name!r}")
    return "the provided" if name in lab.given else "your"


def cost_target(lab: Lab, number: str) -> str:
    return f"{short_path.cost_targets(lab)[int(number) - 1]} ms"


def folded(title: str, markdown: str) -> str:
    return f"<details><summary>{title}</summary>\n\n{markdown}\n\n</details>"


def folded_questions(lab: Lab, _: str) -> str:
    return "\n\n".join(
        folded(f"Written question {number}, which contains hints", each.text)
        for number, each in enumerate(questions.assigned(lab), 1)
        if questions.is_folded(lab, each)
    )


def commands(lab: Lab, _: str) -> str:
    """Lists the make targets for the lab and its store, with their `make help` text."""
    lists = {
        "labs": True,
        "nodes": lab.has_nodes,
        "hunts": (lab.root / "tests" / lab.slug / "hunts_test.cc").exists(),
        "drawn": lab.has_figures,
    }
    command = ["awk"]
    for name, has in lists.items():
        command += ["-v", f"{name}={lab.id if has else ''}"]
    command += ["-f", "labs/framework/scripts/help.awk"]
    # Sort in reverse so that the targets in tests.mk are listed first.
    command += sorted(map(str, lab.root.glob("labs/framework/make/*.mk")), reverse=True)
    command += map(str, lab.home.glob("*.mk"))
    help_text = subprocess.run(
        command, cwd=lab.root, capture_output=True, text=True, check=True
    ).stdout
    targets = rf"\S+-{lab.id}|cluster|scenario|step|break-nodes|shop"
    targets += "|puzzles" if (lab.home / "puzzles").is_dir() else ""
    unwrapped = re.sub(r"\n {20,}", " ", help_text)
    # Omit each target's list of options.
    rows = re.findall(rf"(?m)^  make ({targets}) +(.*?)(?:: [A-Z]+=.*)?$", unwrapped)
    return "\n".join(f"    make {target:<30} {text}" for target, text in rows)


DIRECTIVES: dict[str, Callable[[Lab, str], str]] = {
    "contract": contract,
    "quote": quotes.quote,
    "write": quotes.write,
    "fold": quotes.fold,
    "check": steps.check,
    "rule": lambda lab, rule: "",
    "next": lambda lab, advice: "",
    "points": points,
    "worth": worth,
    "source": source,
    "paper": paper,
    "tests": tests,
    "hours": hours_of,
    "lines": lines_of,
    "reference-size": reference_size,
    "failure-example": failure_example,
    "story-example": story_example,
    "allowed-functions": allowed_functions,
    "index": index,
    "files": files,
    "needs": needs,
    "lab": lab_id,
    "name": lab_name,
    "own-files": own_files,
    "commands": commands,
    "first-part": first_part,
    "first-test": first_test,
    "first-pass": first_pass,
    "first-file": first_file,
    "whose": whose,
    "cost-target": cost_target,
    "folded-questions": folded_questions,
}


# ---- Conditions ----

# These patterns match only the innermost conditions. A marker on a line of its own is
# removed together with its newline, so markers can be placed between table rows.
BODY = r"((?:(?!<!-- (?:if:|else |end )).)*)"
BLOCK = re.compile(
    rf"^<!-- if: ([\w ]+) -->\n{BODY}(?:^<!-- else -->\n{BODY})?^<!-- end -->\n",
    re.DOTALL | re.M,
)
INLINE = re.compile(
    rf"<!-- if: ([\w ]+) -->{BODY}(?:<!-- else -->{BODY})?<!-- end -->", re.DOTALL
)
CONDITIONAL = re.compile(f"{BLOCK.pattern}|{INLINE.pattern}", re.DOTALL | re.M)
CONDITION_NAME = re.compile(
    r"[A-Z]\w*|lab\d+|puzzle_\w+|core|full|provided|nodes|written|shop|self|common"
)


def true_names(lab: Lab) -> set[str]:
    """Returns the condition names that are true for a course."""
    names = {part.id for part in lab.parts} | {lab.track, lab.id}
    names |= {f"puzzle_{name.replace('-', '_')}" for name in puzzles.paths(lab)}
    if lab.has_nodes:
        names.add("nodes")
    if questions.assigned(lab):
        names.add("written")
    if "shop.c" in lab.files:
        names.add("shop")
    if lab.self_study:
        names.add("self")
    if lab.origin is not None and has_provided_code(lab):
        names.add("provided")
    return names


def holds(condition: str, names: set[str]) -> bool:
    def term_holds(term: str) -> bool:
        name = term.removeprefix("not ")
        if not CONDITION_NAME.fullmatch(name):
            raise HandoutError(f"unknown name {name!r} in <!-- if: {condition} -->")
        return (name in names) == (name == term)

    # Use lists rather than generators to avoid short-circuiting, so that a misspelled
    # name is reported for every course.
    return any(
        [
            all([term_holds(term) for term in alternative.split(" and ")])
            for alternative in condition.split(" or ")
        ]
    )


def select(text: str, names: set[str]) -> str:
    """Replaces each conditional with the branch that applies."""

    def branch(match: re.Match[str]) -> str:
        groups = match.groups("")
        condition, then, otherwise = groups[:3] if match[1] else groups[3:]
        return then if holds(condition, names) else otherwise

    replaced = 1
    while replaced:
        text, replaced = CONDITIONAL.subn(branch, text)
    return text


def filter_for_course(lab: Lab, markdown: str) -> str:
    """Evaluates the conditions, and shortens the parts that the course omits."""
    return omitted_parts.shortened(lab, select(markdown, true_names(lab)))


def read(path: Path) -> str:
    try:
        return POINTER.sub("", path.read_text(encoding="utf-8"))
    except OSError as error:
        raise HandoutError(f"cannot read {path}: {error.strerror}") from error


def replace_directives(lab: Lab, path: Path, text: str) -> str:
    def expansion(match: re.Match[str]) -> str:
        handler = DIRECTIVES.get(match.group(1))
        if handler is None:
            raise HandoutError(f"{path.name}: unknown directive {match.group(0)}")
        return handler(lab, match.group(2) or "")

    return DIRECTIVE.sub(expansion, text)


def fill(lab: Lab, path: Path) -> str:
    """Expands the guide or the README for the lab's course."""
    return replace_directives(lab, path, filter_for_course(lab, read(path)))


def fill_file(lab: Lab, path: Path) -> str:
    """Like fill(), but for a file without per-part sections, such as a figure page."""
    return replace_directives(lab, path, select(read(path), true_names(lab)))


def source_of(lab: Lab) -> str:
    """Returns the handout sections that the course uses, with directives unexpanded."""
    return side_trips.moved_to_end(lab, filter_for_course(lab, read(text_of(lab))))


def steps_of(lab: Lab) -> list[steps.Step]:
    return steps.find(lab, source_of(lab)) if lab.handout else []


def stops_of(lab: Lab) -> list[steps.Stop]:
    return steps.find_stops(source_of(lab)) if lab.handout else []


def expand(lab: Lab, show_code: bool = True) -> str:
    """Returns the handout's expanded Markdown. A self-study handout includes each
    step's solution code, unless `show_code` is false."""
    text = source_of(lab)
    if show_code and lab.self_study and lab.id in short_path.PATH:
        text = checkpoints.with_folds(lab, text)
    return replace_directives(lab, text_of(lab), steps.numbered(text))


def expand_guide(lab: Lab) -> str:
    """Returns the expanded Markdown of the guide in this lab's package."""
    return fill(lab, guide_of(lab))


def fill_common(labs: Sequence[Lab], path: Path) -> str:
    """Expands a document that several labs share. Its commands use labN as a
    placeholder, and its examples come from the first lab."""
    names = {"common", "nodes", "written", "full", *ascii_uppercase}
    names |= {lab.id for lab in labs}
    if labs[0].self_study:
        names.add("self")
    text = select(read(path), names).replace("<!-- lab -->", "labN")
    return replace_directives(labs[0], path, text)


def expand_common_guide(labs: Sequence[Lab]) -> str:
    """Returns the Markdown of the guide that `labs` share."""
    return fill_common(labs, guide_of(labs[0]))


def readme(lab: Lab) -> str:
    """Returns the README of the lab's package."""
    text = fill(lab, lab.root / "handouts/student-README.md")
    return re.sub(r"\n{3,}", "\n\n", text)
