"""Lists the statements that a student wrote, excluding the provided code."""

from collections.abc import Mapping
from functools import cache

from grader.intake.split_files import parent_file
from labs.course.lab import Lab
from labs.course.merged_source import whole
from labs.course.starter import provided_files, starter_of
from labs.framework.checkoff_questions.ranking import Candidate, Provided, rank
from labs.framework.checkoff_questions.statements import functions


def lab_file(lab: Lab, name: str) -> str | None:
    """Returns `name` if it is one of the lab's files, or the file it was split from."""
    return name if name in lab.files else parent_file(name, lab.files)


def ranked(lab: Lab, files: Mapping[str, bytes], seed: int) -> list[Candidate]:
    """Returns the candidates in the student's files for this lab, shuffled."""
    found = []
    for name, source in sorted(files.items()):
        parent = lab_file(lab, name)
        if parent is None or not name.endswith(".c") or name in provided_files(lab):
            continue
        found.append((name, source, _provided(lab, parent)))
    return rank(found, seed)


@cache
def _provided(lab: Lab, name: str) -> Provided:
    starter, solved = starter_of(lab, name), whole(name, lab.root)
    # Students may copy provided functions into their own files.
    files = provided_files(lab).items()
    starter += "".join(data.decode() for n, data in files if parent_file(n, [name]))
    bodies = {function.name: function.body for function in functions(solved.encode())}
    given = functions(starter.encode())
    return Provided(
        frozenset(each.tokens for function in given for each in function.statements),
        frozenset(each.name for each in given if bodies.get(each.name) == each.body),
    )
