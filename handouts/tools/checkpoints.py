"""Derives each step's checkpoint: the code of a student who has read up to that step.

solution/checkpoints/README.md describes the edits that this module applies.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from itertools import groupby
from pathlib import Path
from typing import Any

from handouts.tools import c_source, steps
from handouts.tools.errors import HandoutError
from handouts.tools.steps import Step
from labs.course import starter
from labs.course.c_comments import BLOCK_COMMENT
from labs.course.lab import Lab
from labs.course.mutant_edits import apply_edit
from labs.course.short_path import side_trips
from labs.course.toml_reader import read_toml

FOLDER = "solution/checkpoints"
PACKAGED = "handouts/checkpoints"  # the whole files, in a self-study folder
ANY_COMMENT = "/*...*/"  # in the `find` and `through` strings of an edit
FOLD = """
<details><summary>Still stuck? Show this step's code</summary>

This step adds or changes the following definitions in `{file}`.{removed}
They rely on the code that the earlier steps show.

```c
{code}```

If they do not fit your code, take the whole file as it stands after this step:

```sh
cp --backup=numbered {path} starter/
```

The command resets all your work in `{file}`, including any later steps{side_trips}. It
saves your version as `starter/{file}.~1~`, or under the next number if that backup
exists. Git ignores these backups, so commit first if you want your version in the
history. If you have split the file, move the other pieces out of `starter/`.

</details>

"""


@dataclass(frozen=True)
class Checkpoint:
    step: Step
    file: str  # the main file of the step's part
    before: str
    after: str


def _edit_code(origin: str, edit: Mapping[str, Any], text: str) -> str:
    """Applies an edit. Comments are masked while it is matched, so that no edit can
    depend on their wording."""
    comments: list[str] = BLOCK_COMMENT.findall(text)
    masked = BLOCK_COMMENT.sub(ANY_COMMENT, text)
    marked = apply_edit(origin, {**edit, "replace": "\0"}, masked, "the checkpoint")
    before, after = marked.split("\0")
    first_after = len(comments) - after.count(ANY_COMMENT)
    kept = iter(comments[: before.count(ANY_COMMENT)] + comments[first_after:])
    restored = BLOCK_COMMENT.sub(lambda _: next(kept), marked)
    return restored.replace("\0", str(edit.get("replace", "")))


def _undo(
    text: str, stubs: str, table: Mapping[str, Any], written: list[str], origin: str
) -> str:
    """Applies one table of edits, and restores the stubs of the `written` functions."""
    given = {block.name: block for block in c_source.split(stubs)}
    for name in sorted(set(table.get("stubs", [])) - given.keys()):
        raise HandoutError(f"{origin}: the starter does not define {name}")
    restored = {*written, *table.get("stubs", [])} & given.keys()
    blocks = [given[b.name] if b.name in restored else b for b in c_source.split(text)]
    text = c_source.join(c_source.without_unused(blocks, set(given)))
    for number, edit in enumerate(table.get("edit", []), 1):
        text = _edit_code(f"{origin}, edit {number}", edit, text)
        text = c_source.join(c_source.without_unused(c_source.split(text), set(given)))
    return text


def _edits_of(lab: Lab, file: str) -> tuple[Path, dict[str, Any]]:
    path = lab.root / FOLDER / f"{file}.toml"
    return path, read_toml(path) if path.exists() else {}


def _of_part(lab: Lab, of_part: Sequence[Step]) -> list[Checkpoint]:
    part = of_part[0].part.id
    file = max(lab.files, key=lambda f: len(starter.to_write(lab, f).get(part, "")))
    path, tables = _edits_of(lab, file)
    stubs = starter.starter_of(lab, file)
    finished = tables.get("finished", {})
    if "source" in finished:
        text = (lab.root / finished["source"]).read_text("utf-8")
    else:
        text = starter.partly_solved(lab, file, {part})
    texts = [_undo(text, stubs, finished, [], f"{path}: [finished]")]
    for step in reversed(of_part[1:]):
        table, origin = tables.get(step.anchor, {}), f"{path}: [{step.anchor}]"
        texts.append(_undo(texts[-1], stubs, table, steps.functions(lab, step), origin))
    texts = [stubs, *reversed(texts)]
    return [
        Checkpoint(step, file, before, after)
        for step, before, after in zip(of_part, texts, texts[1:])
    ]


def of_steps(lab: Lab, found: Sequence[Step]) -> list[Checkpoint]:
    """Returns one checkpoint for each step of a self-study lab."""
    parts = groupby(found, lambda step: step.part)
    return [each for _, group in parts for each in _of_part(lab, list(group))]


def added_code(checkpoint: Checkpoint) -> str:
    """Returns the includes and the definitions that a step adds or changes."""
    old_lines = checkpoint.before.splitlines()
    includes = "".join(
        f"{line}\n"
        for line in checkpoint.after.splitlines()
        if line.startswith("#include") and line not in old_lines
    )
    old = {"", *(block.code for block in c_source.split(checkpoint.before))}
    changed = [
        block
        for block in c_source.split(checkpoint.after)
        if block.code not in old and not block.code.startswith("#include")
    ]
    return f"{includes}\n{c_source.join(changed)}".lstrip()


def packaged_path(lab: Lab, checkpoint: Checkpoint) -> str:
    return f"{PACKAGED}/{lab.id}-{checkpoint.step.anchor}/{checkpoint.file}"


def whole_files(lab: Lab, found: Sequence[Step]) -> dict[str, bytes]:
    """Returns each step's file, by its path in a self-study folder."""
    return {
        packaged_path(lab, each): each.after.encode() for each in of_steps(lab, found)
    }


def _side_trips_in(lab: Lab, file: str) -> str:
    """Returns a phrase that lists the file's side trips, or "" if it has none."""
    removed = _edits_of(lab, file)[1].get("finished", {}).get("side_trips", [])
    own = starter.to_write(lab, file)
    trips = [part for part in side_trips(lab) if part.id in own or part.name in removed]
    titles = " and ".join(f"“{part.title}”" for part in trips)
    return f" and the side trip{'s' * (len(trips) > 1)} {titles}" if trips else ""


def _fold(lab: Lab, checkpoint: Checkpoint) -> str:
    kept = {block.name for block in c_source.split(checkpoint.after)}
    old = (block.name for block in c_source.split(checkpoint.before))
    removed = " and ".join(f"`{name}`" for name in old if name not in kept)
    return FOLD.format(
        file=checkpoint.file,
        removed=f" It removes {removed}." if removed else "",
        code=added_code(checkpoint),
        path=packaged_path(lab, checkpoint),
        side_trips=_side_trips_in(lab, checkpoint.file),
    )


def with_folds(lab: Lab, markdown: str) -> str:
    """Inserts each step's code before its check. This reveals the solution."""
    for each in of_steps(lab, steps.find(lab, markdown)):
        text, check = each.step.text, "<!-- check:"
        markdown = markdown.replace(
            text, text.replace(check, _fold(lab, each) + check, 1)
        )
    return markdown
