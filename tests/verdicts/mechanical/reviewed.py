"""Reads tests/solutions/mechanical/reviewed/LAB.toml, the list of mutants that no test
should catch.

    [[mutant]]
    name      FILE:FUNCTION:KIND:NUMBER
    edit      the affected lines as "before => after", used to detect that the name
              now refers to a different change
    is        "equivalent": the change has no observable effect
              "legal": the contract also allows the changed behavior
    why       the justification

The entries were labelled by a model that had read the contracts.
"""

import tomllib
from dataclasses import dataclass

from tests.verdicts.mechanical.changes import Change
from tests.verdicts.workbench import SOLUTIONS

FOLDER = SOLUTIONS / "mechanical/reviewed"
VERDICTS = ("equivalent", "legal")


@dataclass(frozen=True)
class Reviewed:
    name: str
    edit: str
    verdict: str
    why: str


def edit_of(change: Change, text: str) -> str:
    """Returns the lines that a change affects, formatted as "before => after"."""
    begin = text.rfind("\n", 0, change.start) + 1
    rest = text[change.end :].split("\n", 1)[0]
    before = text[begin : change.end] + rest
    after = text[begin : change.start] + change.replacement + rest
    return " => ".join(" ".join(each.split()) for each in (before, after))


def reviewed(lab_id: str) -> dict[str, Reviewed]:
    """Returns the lab's reviewed mutants, keyed by name."""
    path = FOLDER / f"{lab_id}.toml"
    if not path.exists():
        return {}
    found: dict[str, Reviewed] = {}
    for each in tomllib.loads(path.read_text()).get("mutant", []):
        entry = Reviewed(each["name"], each["edit"], each["is"], each["why"])
        if entry.name in found:
            raise ValueError(f"{path.name} lists {entry.name} twice; delete one.")
        if entry.verdict not in VERDICTS or not entry.why.strip():
            raise ValueError(
                f"{path.name}: {entry.name} needs `is`, which is one of "
                f"{', '.join(VERDICTS)}, and a reason in `why`."
            )
        found[entry.name] = entry
    return found


def stale(
    entries: dict[str, Reviewed], changes: dict[str, Change], texts: dict[str, str]
) -> list[str]:
    """Returns an error message for each entry that no longer matches its change."""
    errors = []
    edits = {name: edit_of(each, texts[each.file]) for name, each in changes.items()}
    for entry in entries.values():
        if edits.get(entry.name) == entry.edit:
            continue
        function = entry.name.rsplit(":", 2)[0] + ":"
        moved = [
            name
            for name, edit in edits.items()
            if edit == entry.edit and name.startswith(function)
        ]
        fix = f"rename it to {' or '.join(moved)}" if moved else "delete it"
        errors.append(f"{entry.name} is no longer `{entry.edit}`; {fix}.")
    return errors
