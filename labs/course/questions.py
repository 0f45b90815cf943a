"""The written questions of a lab, and the answers.md in which students answer them.

grader/answers/LAB.md lists the questions in order of preference, and its README.md
describes the format. A package gets the first three that suit its parts. A lab without
that file has no questions.
"""

import re
from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from enum import IntEnum
from functools import cache
from hashlib import sha256
from itertools import zip_longest
from pathlib import Path
from statistics import mean

from labs.course.errors import UserError
from labs.course.lab import Lab, Question
from labs.course.short_path import SPOILERS, side_trips

FILE_NAME = "answers.md"
FOLDER = "grader/answers"
PER_PACKAGE = 3

# ---- Questions ----

SECTION = re.compile(r"^## Written questions$(.*?)(?=^## |\Z)", re.M | re.S)
ENTRY = re.compile(
    r"(?P<title>[^\n]+)\n+"
    r"Parts: (?P<parts>any|[A-Z](?:, [A-Z])*)\n\n+"
    r"(?P<text>.+?)\n\n+"
    r"\*\*Model answer\.\*\*\s+(?P<model>.+?)\n\n+"
    r"\*\*Rubric\.\*\*\n\n+(?P<rubric>- .+)",
    re.S,
)


@cache
def _read(path: Path) -> tuple[Question, ...]:
    try:
        section = SECTION.search(path.read_text("utf-8-sig"))
    except FileNotFoundError:
        return ()
    except (OSError, UnicodeError) as error:
        raise UserError(f"cannot read the questions in {path}: {error}") from None
    found = []
    for entry in section[1].split("\n### ")[1:] if section else ():
        match = ENTRY.fullmatch(re.sub(r"(?m)[ \t]+$", "", entry).strip())
        if not match:
            title = entry.partition("\n")[0]
            raise UserError(
                f"{path}: the question {title!r} needs a 'Parts:' line, its text, "
                f"'**Model answer.**' and '**Rubric.**'; see {FOLDER}/README.md"
            )
        items = re.split(r"(?m)^- ", match["rubric"])[1:]
        found.append(
            Question(
                path.stem,
                match["title"],
                frozenset(match["parts"].split(", ")) - {"any"},
                match["text"],
                match["model"],
                tuple(" ".join(item.split()) for item in items),
            )
        )
    return tuple(found)


def pool(lab: Lab) -> tuple[Question, ...]:
    """Returns all of a lab's written questions, in order of preference."""
    return _read(lab.root / FOLDER / f"{lab.id}.md")


@cache
def of_all_labs(root: Path) -> tuple[Question, ...]:
    paths = sorted((root / FOLDER).glob("*.md"))
    return tuple(q for path in paths if path.stem != "README" for q in _read(path))


def assigned(lab: Lab) -> tuple[Question, ...]:
    """Returns the questions that the package includes for the lab's selected parts.
    Self-study packages omit questions that require a side trip."""
    if lab.questions is not None:
        return lab.questions
    parts = {part.id for part in lab.parts if part not in side_trips(lab)}
    return tuple(q for q in pool(lab) if q.parts <= parts)[:PER_PACKAGE]


def is_folded(lab: Lab, question: Question) -> bool:
    """Returns whether a self-learner sees the question only after expanding it."""
    return lab.self_study and question.title in SPOILERS


# ---- The blank file ----

# labs/framework/scripts/student-files.sh also relies on the format of this line.
TITLE = "# Written answers for {lab} <!-- {checksum} -->"
FILE_TITLE = re.compile(
    r"[\s#*]*written answers for (lab\w+)[\s*]*(?:<!-- ([0-9a-f]{8}) -->\s*)?", re.I
)
INTRODUCTION = """\
Answer each question in a few sentences, in your own words, and submit this file with
your code. Allow about half an hour once your tests pass. Keep the headings, because the
grader uses them to find your answers. Your instructor decides whether the answers count
toward your grade."""
SELF_STUDY_INTRODUCTION = """\
Once your tests pass, answer each question in a few sentences. Then compare your answers
with the model answers in `handouts/{lab}-answers.html`."""
FOLDED = """\
This question gives away hints for the optional targets, so it is folded at the end of
`handouts/{lab}.html#targets`."""
# labs/framework/scripts/blank-answers.awk also relies on these two prompts.
PROMPT = "**Answer:**"
HOURS_PROMPT = "**Hours spent on this lab, including reading (not graded):**"
HOURS_LABEL = re.compile(
    r"[*_]{0,2}"
    + r"\s+".join(map(re.escape, HOURS_PROMPT.strip("*").split()))
    + r"[*_]{0,2}"
)
_NUMBER = r"([0-9]{1,3}(?:[.,][0-9]{1,2})?)"
HOURS_VALUE = re.compile(
    rf"\s*(?:(?:about|around|roughly|~) ?)?{_NUMBER}(?: ?(?:-|\u2013|to) ?{_NUMBER})?"
    r"(?: ?(?:hours?|hrs?|h)\.?)?[ \t]*(?=[\r\n(]|[,;] |\Z)",
    re.I,
)


def blank_file(lab: Lab) -> str:
    """Returns the answers.md that students start from."""
    blocks = [INTRODUCTION, HOURS_PROMPT]
    if lab.self_study:
        blocks = [SELF_STUDY_INTRODUCTION.format(lab=lab.id)]
    for number, question in enumerate(assigned(lab), 1):
        blocks.append(f"## Question {number}: {question.title}")
        text = FOLDED.format(lab=lab.id) if is_folded(lab, question) else question.text
        blocks += [text, f"{PROMPT}\n\n"]
    body = "\n\n".join(blocks)
    return f"{TITLE.format(lab=lab.id, checksum=_checksum(body))}\n\n{body}"


def filled_file(lab: Lab, answers: Sequence[str]) -> str:
    """Returns an answers.md with these answers to the first questions."""
    first, *rest = blank_file(lab).split(PROMPT)
    pairs = zip_longest(answers, rest, fillvalue="")
    return first + "".join(f"{PROMPT}\n{answer}{text}" for answer, text in pairs)


def _split_hours(text: str) -> tuple[float | None, str]:
    """Extracts the hours that the student reported, and returns them with the remaining
    text. A range is converted to its midpoint. If the answer cannot be parsed, it is
    left in the text."""
    label = HOURS_LABEL.search(text)
    if label is None:
        return None, text
    value = HOURS_VALUE.match(text, label.end())
    rest = text[: label.start()] + text[(value or label).end() :]
    if value is None:
        return None, rest
    return mean(float(each.replace(",", ".")) for each in value.groups() if each), rest


def _checksum(body: str) -> str:
    _, body = _split_hours(body)
    return sha256("".join(body.split()).encode(errors="replace")).hexdigest()[:8]


def is_blank(text: str) -> bool:
    """Returns whether `text` is an unmodified answers.md template, ignoring whitespace
    and the reported hours. The check does not need the questions, which are not
    available to autograders."""
    first, *body = _lines(text.lstrip("\ufeff").strip())
    title = FILE_TITLE.fullmatch(first)
    return title is not None and title[2] == _checksum("\n".join(body))


def _lines(text: str) -> list[str]:
    return re.split(r"\r\r\n|\r\n|\r|\n", text.replace("\ufeff", ""))


# ---- A student's file ----


@dataclass(frozen=True)
class Answers:
    """The student's own text in an answers.md, without the text of the blank file."""

    # Omits unanswered questions. May include questions of this lab that belong to
    # another selection of parts.
    by_question: dict[Question, str] = field(default_factory=dict)
    unassigned: str = ""  # all text that belongs to none of this lab's questions
    other_lab: str = ""  # the ID of the lab that the file is for, if it is another lab
    hours: float | None = None  # the time that the student reports for the lab


class Evidence(IntEnum):
    """How a line identifies a question, from most to least reliable."""

    TITLE = 0  # by the question's title, or by the first words of its text
    QUESTION = 1  # "Question 2"
    SHORT = 2  # "Q2" or "Answer 2"
    HEADING = 3  # "## 2" or "**2.**"
    LIST_ITEM = 4  # "2."


@dataclass(frozen=True)
class Marker:
    """A line that may start the section of a question."""

    index: int
    question: Question
    evidence: Evidence
    rest: str  # the remainder of the line, which belongs to the section
    level: int = 0  # the level of a heading that is only a number
    in_code: bool = False


FIRST_WORDS = 12  # this many words identify a question whose heading was deleted
MIN_QUOTE = 6  # a shorter line could match the question's text by coincidence
LABEL = re.compile(
    r"(?P<markup>[\s>#*_-]*)(?P<word>question|answer|q)?[ \t\xa0#]{0,3}"
    r"(?P<number>[0-9]{1,2})(?!\w)(?P<separator>[\s*_]*[:.)\u2013\u2014-](?![0-9]))?"
    r"[\s*_]*(?P<rest>.*)",
    re.I,
)
ANSWER = re.compile(r"[\s>#*_]*(?:my )?answer[*_]*(?::[*_]*\s*|\s*$)", re.I)
FENCE = re.compile(r" {0,3}(`{3,}|~{3,}(?!~))[^`]*")
RULE = re.compile(r"\s*(?:[-=_*]{3,}\s*)?")  # a blank line, a rule or an underline


def words(text: str) -> str:
    """Reduces text to lowercase words, so that comparisons ignore line breaks, markup
    and punctuation."""
    text = re.sub(r"PART=\w+", "PART", text)  # older packages have letters, not names
    return " ".join(re.findall(r"[^\W_]+", text.casefold()))


def _code_lines(lines: list[str]) -> set[int]:
    """Returns the indexes of the indented lines and of all closed code blocks."""
    found = {i for i, line in enumerate(lines) if line.startswith(("    ", "\t"))}
    start, opening = 0, ""
    for index, line in enumerate(lines):
        fence = FENCE.fullmatch(line)
        if fence and not opening:
            start, opening = index, fence[1]
        elif fence and fence[1].startswith(opening):
            found.update(range(start, index + 1))
            opening = ""
    return found


@dataclass(frozen=True)
class Index:
    """Finds a question by its number in the course, or among all labs by its words."""

    numbers: dict[int, Question]
    titles: dict[str, Question]
    openings: dict[str, Question]


def _index(lab: Lab) -> Index:
    # If two labs use the same title, this lab's question takes precedence.
    known = sorted(of_all_labs(lab.root), key=lambda question: question.lab == lab.id)
    known += assigned(lab)  # the kit may have changed or deleted these
    return Index(
        dict(enumerate(assigned(lab), 1)),
        {words(each.title): each for each in known},
        {_first_words(_given_words(each.text)): each for each in known},
    )


_given_words = cache(words)  # only for the text of blank files


def _first_words(text: str) -> str:
    return " ".join(text.split(" ", FIRST_WORDS)[:FIRST_WORDS])


def _marker(known: Index, line: str, index: int) -> Marker | None:
    label = LABEL.fullmatch(line)
    text = words(line)
    for candidate in (text, words(label["rest"])) if label else (text,):
        question = known.titles.get(candidate)
        # Any other question's title could also be a heading in an answer.
        if question and (label and label["word"] or question in known.numbers.values()):
            return Marker(index, question, Evidence.TITLE, "")
        if question := known.openings.get(_first_words(candidate)):
            rest = label["rest"] if label and candidate != text else line
            return Marker(index, question, Evidence.TITLE, rest)
    if not label:
        return None
    is_heading = "#" in label["markup"] or "**" in label["markup"]
    if not (is_heading or label["separator"] or not label["rest"]):
        return None  # a sentence such as "Question 1 showed that ..."
    word = (label["word"] or "").casefold()
    if word:
        evidence = Evidence.QUESTION if word == "question" else Evidence.SHORT
    elif is_heading:
        evidence = Evidence.HEADING
    elif label["separator"] and not label["markup"]:
        evidence = Evidence.LIST_ITEM
    else:
        return None
    question = known.numbers.get(int(label["number"]))
    level = 0 if word else label["markup"].count("#") or 7
    return Marker(index, question, evidence, label["rest"], level) if question else None


def _candidates(lab: Lab, lines: list[str]) -> list[Marker]:
    known, code = _index(lab), _code_lines(lines)
    found: list[Marker] = []
    for index, line in enumerate(lines):
        marker = _marker(known, line, index)
        # A title can be in a code block because the student did not close the block.
        if marker is None or index in code and marker.evidence != Evidence.TITLE:
            continue
        is_question_text = marker.evidence == Evidence.TITLE and marker.rest
        last = found[-1] if found and is_question_text else None
        if last and last.evidence not in (Evidence.TITLE, Evidence.LIST_ITEM):
            if all(map(RULE.fullmatch, lines[last.index + 1 : index])):
                # The question's text identifies the reworded heading above it.
                found[-1] = replace(marker, index=last.index, rest=last.rest)
                continue
        found.append(replace(marker, in_code=index in code))
    return found


def _markers(lab: Lab, lines: list[str], use_numbers: bool) -> list[Marker]:
    """Returns the lines that start sections. An answer may contain headings, lists and
    code of its own, so only the most reliable lines for each question count."""
    found = [
        marker
        for marker in _candidates(lab, lines)
        if use_numbers or marker.evidence == Evidence.TITLE
    ]
    numbers = [marker.question for marker in found]
    only_list_items = all(marker.evidence == Evidence.LIST_ITEM for marker in found)
    if not only_list_items or len(set(numbers)) < len(numbers):
        found = [marker for marker in found if marker.evidence != Evidence.LIST_ITEM]

    def rank(marker: Marker) -> tuple[Evidence, bool, int]:
        return marker.evidence, marker.in_code, marker.level

    ranked = sorted(found, key=rank, reverse=True)
    best = {marker.question: rank(marker) for marker in ranked}
    chosen = [marker for marker in found if rank(marker) == best[marker.question]]

    # Some students leave the blank file as it is and add numbered answers at its end.
    labels = [
        marker
        for marker in found
        if marker.evidence in (Evidence.QUESTION, Evidence.SHORT)
        and marker.index > chosen[-1].index
    ]
    numbers = [marker.question for marker in labels]
    if len(set(numbers)) < len(numbers):
        return chosen  # the labels number the parts of several answers
    sections = _sections(lines, [*chosen, *labels])
    answered = {m.question for m, text in sections if text and m not in labels}
    return [*chosen, *(m for m in labels if m.question not in answered)]


def _own_text(lines: list[str], given: str) -> str:
    """Returns a section without the `given` text, which the student may have rewrapped
    or shortened. A line with any changed word is kept."""
    remaining = f" {_given_words(given)} "
    first_line = _given_words(given.partition("\n")[0])
    kept = []
    quoting = False  # whether the last line with any words was part of the given text
    for index, line in enumerate(lines):
        if prompt := ANSWER.match(line):
            kept += [line[prompt.end() :], *lines[index + 1 :]]
            break
        text = words(line)
        position = remaining.find(f" {text} ") if text else -1
        is_distinctive = text == first_line or text.count(" ") + 1 >= MIN_QUOTE
        if position >= 0 and (is_distinctive or quoting and position == 0):
            remaining = remaining[position + len(text) + 1 :]
            quoting = True
        else:
            kept.append(line)
            quoting = quoting and not text
    filled = [index for index, line in enumerate(kept) if not RULE.fullmatch(line)]
    return "\n".join(kept[filled[0] : filled[-1] + 1]).rstrip() if filled else ""


def _sections(lines: list[str], markers: list[Marker]) -> list[tuple[Marker, str]]:
    """Pairs each marker with the student's text up to the next marker."""
    markers = sorted(markers, key=lambda marker: marker.index)
    ends = [*(marker.index for marker in markers[1:]), len(lines)]
    return [
        (m, _own_text([m.rest, *lines[m.index + 1 : end]], m.question.text))
        for m, end in zip(markers, ends)
    ]


def parse_answers(lab: Lab, text: str) -> Answers:
    """Splits a student's answers.md by question. Accepts any text."""
    hours, rest = _split_hours(text)
    lines = _lines(rest)
    titles = [FILE_TITLE.fullmatch(line) for line in lines]
    named = {title[1].casefold() for title in titles if title}
    lines = [line for line, title in zip(lines, titles) if not title]
    other_lab = min(named) if named and lab.id not in named else ""
    if is_blank(text):  # even if its questions have been edited since
        return Answers(other_lab=other_lab, hours=hours)
    markers = _markers(lab, lines, use_numbers=not other_lab)

    start = min((marker.index for marker in markers), default=len(lines))
    unassigned = [_own_text(lines[:start], INTRODUCTION)]
    found: dict[Question, list[str]] = {}
    for marker, answer in _sections(lines, markers):
        question = marker.question
        if answer and question.lab == lab.id:
            found.setdefault(question, []).append(answer)
        elif answer:
            unassigned.append(f"[{question.lab}: {question.title}]\n{answer}")
    return Answers(
        {question: "\n\n".join(answers) for question, answers in found.items()},
        "\n\n".join(filter(None, unassigned)),
        "" if found else other_lab,
        hours,
    )
