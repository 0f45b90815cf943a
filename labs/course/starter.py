"""Selects the starter and the provided code of a file for a lab's track and parts.

  solution/NAME.c                 what students write on the core track
  solution/provided/NAME_*.[ch]   provided if the starter includes one of these headers
  starter/NAME.c                  the starter, whose first comment names the file's part
  starter/core/NAME.c             the core track's starter, if it differs

In a file with several parts, headings such as /* ---- Part B: ... ---- */ divide the
text into sections. If a course omits some of those parts, students get the core starter
followed by the solution's sections for the omitted parts. In either case, the
parts' names replace their letters.
"""

import re
from collections import Counter
from collections.abc import Collection
from dataclasses import replace
from functools import cache
from pathlib import Path

from labs.course import marked
from labs.course.c_comments import COMMENTS
from labs.course.lab import ROOT, Lab, with_split
from labs.course.lab_loader import find_lab, load_lab, store_of

PROVIDED = "labs/provided"  # the folder of the provided files in a package

_HEADING = re.compile(r"(?m)^(?=/\* ---- Part (\w+)\b)")
_PART = re.compile(r"\b[Pp]art ([A-Z])\b")
_PREAMBLE = ""  # the key of the text before the first heading
_END_OF_TASK = """

/* Your work ends here. The rest of this file implements the parts that your
 * course omits, and you do not need to read it. */

"""


def _sections(path: Path) -> dict[str, str]:
    """Returns a file's text by part, in the order of the file."""
    preamble, *rest = _HEADING.split(path.read_text("utf-8"))
    found = {_PREAMBLE: preamble}
    for part, text in zip(rest[::2], rest[1::2]):
        found[part] = found.get(part, "") + text
    return found


def _omitted(lab: Lab, name: str) -> set[str]:
    """Returns the sections of a file that the course does not assign."""
    assigned = {_PREAMBLE, *(part.id for part in lab.parts)}
    return _sections(lab.root / "starter" / name).keys() - assigned


def _starter_path(lab: Lab, name: str) -> Path:
    core = lab.root / "starter/core" / name
    if core.is_file() and (
        lab.track == "core" or name in lab.files and _omitted(lab, name)
    ):
        return core
    return lab.root / "starter" / name


def _first_part(lab: Lab, name: str) -> str:
    found = _PART.search((lab.root / "starter" / name).read_text("utf-8"))
    return found[1] if found else lab.parts[0].id


@cache
def _part_names(path: Path) -> dict[str, str]:
    return {part.id: part.name for part in load_lab(path).parts if part.name != part.id}


def _with_part_names(lab: Lab, text: str) -> str:
    """Replaces phrases such as "part C" with "the handoff part"."""
    names = _part_names(lab.origin or lab.path)

    def phrase(match: re.Match[str]) -> str:
        article = "The" if match[0].startswith("P") else "the"
        return f"{article} {names[match[1]]} part" if match[1] in names else match[0]

    return _PART.sub(phrase, text)


def starter_of(lab: Lab, name: str) -> str:
    """Returns the starter for one of the lab's files."""
    solution = lab.root / "solution" / name
    if marked.is_marked(solution):
        return marked.starter_of(lab, solution)
    if not (lab.root / "starter").is_dir():  # a copy of lab.toml outside the kit
        return (ROOT / "starter" / name).read_text("utf-8")
    sections = _sections(_starter_path(lab, name))
    omitted = sorted(_omitted(lab, name))
    text = "".join(sections[part] for part in sections if part not in omitted)
    if omitted:
        text = text.rstrip() + _END_OF_TASK
        text += "\n".join(_sections(solution)[part].rstrip() + "\n" for part in omitted)
    return _with_part_names(lab, text)


def partly_solved(lab: Lab, name: str, parts: Collection[str]) -> str:
    """Returns a file as it would be after a core student has solved `parts`."""
    solution = lab.root / "solution" / name
    if to_write(lab, name).keys() <= set(parts):
        return solution.read_text("utf-8")
    rest = tuple(part for part in lab.parts if part.id not in parts)
    core = replace(lab, track="core", parts=rest)
    if marked.is_marked(solution):
        return starter_of(core, name)
    sections = _sections(_starter_path(core, name))
    sections |= {part: _sections(solution)[part] for part in _omitted(core, name)}
    text = "\n".join(section.rstrip() + "\n" for section in sections.values())
    return _with_part_names(lab, text)


def _provided_with(lab: Lab, name: str) -> dict[str, Path]:
    """Returns the files of the solution that a starter builds on, by name."""
    split = with_split(lab.root / "solution", [name])
    del split[name]
    text = _starter_path(lab, name).read_text("utf-8") if split else ""
    return split if any(f'#include "{each}"' in text for each in split) else {}


def stores_of(lab: Lab) -> list[Lab]:
    """Returns the labs whose stores a lab without nodes can run: the one that `store`
    names, and lab 3 (see labs/framework/make/cluster.mk)."""
    if not lab.store:
        return []
    return [store_of(lab), load_lab(find_lab("lab3", lab.root))]


@cache
def provided_files(lab: Lab) -> dict[str, bytes]:
    """Returns the provided files by name, including those that a student's files from
    earlier labs may need."""
    if not (lab.root / "solution").is_dir():  # an autograder has only provided files
        paths = sorted((lab.root / PROVIDED / lab.id).glob("*.[ch]"))
        return {path.name: path.read_bytes() for path in paths}
    store = [name for each in stores_of(lab) for name in each.sources]
    return {
        each: path.read_bytes()
        for name in (*lab.sources, *store)
        if name not in lab.given
        for each, path in _provided_with(lab, name).items()
    }


def has_provided_code(lab: Lab) -> bool:
    """Whether students get code that they would write in the whole lab."""
    return any(
        starter_of(lab, name)
        != _with_part_names(lab, (lab.root / "starter" / name).read_text("utf-8"))
        for name in lab.files
    )


@cache
def to_write(lab: Lab, name: str) -> dict[str, str]:
    """Returns the reference code that students must write in a file, keyed by part."""
    solution = lab.root / "solution"
    if marked.is_marked(solution / name):
        pieces = marked.to_write(lab, solution / name)
    else:
        first, provided = _first_part(lab, name), _provided_with(lab, name)
        pieces = [
            (part or first, text)
            for each, path in with_split(solution, [name]).items()
            if each not in provided
            for part, text in _sections(path).items()
        ]
    texts = {
        part.id: "".join(text for owner, text in pieces if owner == part.id)
        for part in lab.parts
    }
    return {part: text for part, text in texts.items() if code_lines(text)}


def code_lines(text: str) -> Counter[str]:
    """Returns the lines of C code, excluding blank lines, comments and directives."""
    text = COMMENTS.sub(lambda found: found[1] or b"", text.encode()).decode()
    # Students do not have to write the reference's assertions.
    text = re.sub(r"(?m)^ *(#.*|(static_)?assert\([^;]*;)", "", text)
    return Counter(line.rstrip() for line in text.splitlines() if line.strip())


def effort(lab: Lab) -> dict[str, int]:
    """Returns the number of lines that students add to the starters, by part."""
    total = dict.fromkeys((part.id for part in lab.parts), 0)
    for name in lab.files:
        path = _starter_path(lab, name)
        given = (
            {} if marked.is_marked(lab.root / "solution" / name) else _sections(path)
        )
        for part, text in to_write(lab, name).items():
            stubs = given.get(_PREAMBLE, "") + given.get(part, "")
            total[part] += sum((code_lines(text) - code_lines(stubs)).values())
    return total
