"""Collects the code to compare, and removes the code that the course provides.

Honest students share the starter and the provided code, so neither may count. That code
is located with sim_c too, which recognizes it even after reformatting or renaming.
"""

import re
from collections.abc import Mapping, Sequence
from copy import copy
from dataclasses import dataclass, replace
from functools import cache, cached_property
from pathlib import Path

from grader.common.errors import GraderError
from grader.intake.split_files import parent_file
from grader.platforms import registry
from grader.results import file_store
from grader.results.reader import everything
from grader.results.result import Result
from grader.rosters import stored_roster
from grader.scores import class_results
from grader.scores.entries import Entry, LabResults, Row
from grader.similarity import sim
from grader.similarity.repetition import without_repetition
from labs.course.c_comments import without_comments
from labs.course.lab import ROOT, Lab
from labs.course.lab_loader import load_lab
from labs.course.merged_source import whole
from labs.course.starter import provided_files, starter_of

REFERENCE = "the reference solution"
MAX_KB = 512  # the most code of one submission that is compared


@dataclass(frozen=True, eq=False)
class Document:
    """One submission's files for a lab."""

    name: str
    files: Mapping[str, bytes]
    key: str = ""  # a unique file name; empty if it is not from this class
    team: str = ""  # documents of the same team are not compared

    @property
    def is_reference(self) -> bool:
        return self.name == REFERENCE and not self.key

    @cached_property
    def lines(self) -> list[tuple[str, int, str]]:
        """The file name, line number and text of every line."""
        return [
            (name, number, line.rstrip("\r"))
            for name, data in self.files.items()
            for number, line in enumerate(
                data.decode("utf-8", "replace").split("\n"), 1
            )
        ]

    @cached_property
    def code(self) -> list[str]:
        """The same lines, reduced to the ASCII code that sim_c needs to see."""
        text = b"\n".join(map(without_comments, self.files.values()))
        text = text.replace(b"'", b"")  # sim_c does not know digit separators
        text = re.sub(rb"[^ -~\n]", b" ", re.sub(rb"(\w{40})\w+", rb"\1", text))
        text = re.sub(rb"(?m)^ *# *include.*", b"", text)
        return text.decode("ascii").split("\n")


def _own_files(lab: Lab, out: Path, result: Result) -> dict[str, bytes]:
    """Returns the stored files of a result, except for those of earlier labs."""
    return {
        name: data
        for name, data in file_store.files_of(out, result).items()
        if name in lab.files or parent_file(name, lab.files) is not None
    }


def _counted(entry: Entry) -> Result | None:
    """Returns the result, substituting the on-time upload's files if that upload
    determines the score."""
    result, late = entry.result, entry.lateness
    if result and late and late.timely:
        share, timely_tests, _ = late.credit
        if (timely_tests or 0) > share * (entry.breakdown.tests or 0):
            result = copy(result)
            result.stored, result.submission = (
                late.timely.stored,
                late.timely.submission,
            )
            result.untouched = False
    return result


def of_class(
    lab: Lab, out: Path, rows: Sequence[Row], index: int = 0
) -> tuple[list[Document], list[str]]:
    """Returns one document per distinct submission, and the names of the students whose
    files are not stored. `index` is the lab's position in the rows."""
    owners: dict[tuple[str, str], list[Row]] = {}
    missing = []
    for row in rows:
        entry = row.entries[index]
        result = _counted(entry)
        if result is None or entry.breakdown.tests is None or result.untouched:
            continue
        if file_store.has_files(out, result):
            owners.setdefault((entry.team, result.submission), []).append(row)
        elif result.build is not None:
            missing.append(row.name)
    documents = []
    for (team, _), members in owners.items():
        result = _counted(members[0].entries[index])
        assert result is not None
        name = " + ".join(row.name for row in members)
        files = _own_files(lab, out, result)
        documents.append(Document(name, files, members[0].student.file, team))
    return documents, missing


def within_limit(lab: Lab, document: Document) -> tuple[Document, list[str]]:
    """Returns a document with at most MAX_KB of code, and the names of the files that
    were omitted from it. The lab's own files take precedence, followed by small ones.
    """
    files, size, omitted = document.files, 0, []
    for name in sorted(files, key=lambda n: (n not in lab.files, len(files[n]))):
        size += len(files[name])
        if size > MAX_KB * 1024:
            omitted.append(name)
    kept = {name: data for name, data in files.items() if name not in omitted}
    return replace(document, files=kept), omitted


def of_earlier_term(lab: Lab, folder: Path) -> list[Document]:
    """Returns the documents in an earlier term's course folder or results folder."""
    out = class_results.locate(lab, folder)
    documents: list[Document] = []
    if (out / "results").is_dir():
        # That term's adjustments do not matter here, and may no longer be valid.
        roster = stored_roster.load(lab, out, registry.PLATFORMS)
        stored = LabResults(lab, everything(out), roster)
        documents, _ = of_class(lab, out, class_results.rows([stored]))
    documents = [each for each in documents if each.files]
    if not documents:
        raise GraderError(
            f"{folder} has no stored submissions for {lab.id}; grade that term's "
            f"download with --lab {lab.id} --out FOLDER, and pass that folder"
        )
    return [Document(f"{each.name} ({folder.name})", each.files) for each in documents]


def reference(lab: Lab) -> list[Document]:
    names = [name for name in lab.files if (ROOT / "solution" / name).is_file()]
    return [Document(REFERENCE, {name: whole(name).encode() for name in names})]


def starter(lab: Lab) -> Document:
    """Returns the files that the students were given on this lab's track."""
    files = {}
    for name in lab.files:
        if lab.origin is not None and (lab.root / "solution" / name).is_file():
            files[name] = starter_of(lab, name).encode()
        elif (ROOT / "starter" / name).is_file():
            files[name] = (ROOT / "starter" / name).read_bytes()
    library = {
        path.name: path.read_bytes() for path in ROOT.glob("labs/framework/lib/*.c")
    }
    provided = provided_files(lab) | (library if lab.has_nodes else {})
    return Document("starter", files | dict(sorted(provided.items())))


def own_code(lab: Lab, documents: Sequence[Document]) -> list[list[str]]:
    """Returns each document's code, with the provided lines blanked."""
    given = [starter(lab), *([starter(load_lab(lab.origin))] if lab.origin else [])]
    everything = [*documents, *given]
    sources = [without_repetition("\n".join(each.code)) for each in documents]
    code = [source.split("\n") for source in sources]
    sources += ["\n".join(each.code) for each in given]
    shape = cache(_shape)  # a long line can have many runs
    with sim.texts([source + "\n" for source in sources]) as texts:
        count = len(documents)
        found = texts.between(range(count), range(count, len(everything)))
    for run in found.runs:
        # A run may cover only a part of its first and last lines. Those lines are kept
        # unless the starter has them too.
        theirs = everything[run.other_text].code
        own = code[run.text]
        for end in (0, -1):
            if shape(own[run.lines[end]]) == shape(theirs[run.other_lines[end]]):
                own[run.lines[end]] = ""
        for line in run.lines[1:-1]:
            own[line] = ""
    return code


def _shape(line: str) -> str:
    """Removes whitespace and replaces every identifier with the same placeholder."""
    return "".join(re.sub(r"\w+", "x", line).split())
