"""Assembles a folder of example submissions.

The examples are the reference solution, the starter, and the mutants and attacks in
tests/solutions/.
"""

import shutil
import subprocess
from collections.abc import Sequence
from pathlib import Path

from grader.cli.constants import EXAMPLE_MUTANTS
from grader.common import toolchain
from grader.common.errors import GraderError
from labs.course import questions
from labs.course.attack_source import compose
from labs.course.attacks import Attack, load_attacks
from labs.course.lab import ROOT, Lab, with_split
from labs.course.merged_source import whole
from labs.course.mutant_edits import apply_edit, apply_edits
from labs.course.mutants import Mutant, load_mutants
from labs.course.starter import starter_of
from labs.course.toml_reader import read_toml


def mutated(mutant: Mutant, lab: Lab, root: Path = ROOT) -> dict[str, str]:
    """Returns the reference solution's files with a mutant's edits applied."""
    files = {name: whole(name, root) for name in lab.files}
    return files | apply_edits(mutant.origin, mutant.edits, lab, root)


def assemble(
    labs: Sequence[Lab],
    out: Path,
    mutants: int = EXAMPLE_MUTANTS,
    root: Path = ROOT,
    every_attack: bool = False,
    attacks: int | None = None,
) -> int:
    """Writes example submissions to `out` and returns how many were written.

    `out` must be empty, missing, or the output of an earlier call. The reference and
    the starter contain the files of all labs. Every other submission contains the files
    of one lab and is named after that lab.

    Mutants that appear in a handout are selected first. Unless `every_attack` is set,
    only attacks marked `example` are included. `attacks` is the maximum number of
    attacks per lab.
    """
    _create_empty(out)
    count = 0
    names = [file for lab in labs for file in lab.files]
    for name, source in (("reference", "solution"), ("starter", "starter")):
        if (root / source).is_dir():
            _write(out / name, _files(root / source, names))
            count += 1
    for lab in labs:
        if lab.origin is not None:  # a customized lab has its own starter files
            for file in lab.files:
                (out / "starter" / file).write_text(starter_of(lab, file), "utf-8")
        count += _write_incorrect(lab, out, mutants, root)
        for attack in _attacks(lab, root, every_attack)[:attacks]:
            make_attack(attack, out / f"{lab.id}-hostile-{attack.name}{attack.archive}")
            count += 1
    return count


def assemble_class(lab: Lab, out: Path, with_attack: bool = True) -> None:
    """Writes a few example submissions for lab 1. They are independent solutions rather
    than mutants, so the similarity check does not flag them."""
    _create_empty(out)
    solutions = ROOT / "tests/solutions"
    listing = solutions / "example-class.toml"
    for index, (name, student) in enumerate(read_toml(listing).items()):
        text = (solutions / student["source"]).read_text("utf-8")
        if "find" in student:
            text = apply_edit(f"{listing}: [{name}]", student, text, student["source"])
        _write(out / name, {"ring.c": text} | _answers(lab, index))
    _write(out / "starter", {"ring.c": starter_of(lab, "ring.c")})
    if with_attack:
        attack = _attacks(lab, ROOT, every=False)[0]
        make_attack(attack, out / f"hostile-{attack.name}")


def _create_empty(out: Path) -> None:
    if out.exists() and any(out.iterdir()):
        if not (out / ".examples").is_file():
            raise GraderError(f"{out} is not empty; use another folder")
        shutil.rmtree(out)  # created by an earlier run of this command
    try:
        out.mkdir(parents=True, exist_ok=True)
    except OSError as error:
        raise GraderError(
            f"cannot create {out}: {error.strerror}; use another folder"
        ) from None
    (out / ".examples").write_text(
        "Created by 'python3 -m grader examples'.\n", "ascii"
    )


def _files(folder: Path, names: Sequence[str]) -> dict[str, str]:
    paths = with_split(folder, names)
    return {name: path.read_text("utf-8") for name, path in paths.items()}


def _attacks(lab: Lab, root: Path, every: bool) -> list[Attack]:
    """Returns the lab's attacks, starting with the one marked `example = "first"`."""
    found = [
        attack
        for attack in load_attacks(root)
        if attack.lab in (lab.id, "") and (every or attack.example)
    ]
    return sorted(found, key=lambda attack: attack.example != "first")


def _answers(lab: Lab, index: int) -> dict[str, str]:
    """Returns an answers.md for the first few examples: the model answers, only their
    first sentences, and the blank file."""
    models = [question.model_answer for question in questions.assigned(lab)]
    openings = [model.partition(". ")[0] + "." for model in models]
    examples: list[list[str]] = [models, openings, []]
    if not models or index >= len(examples):
        return {}
    return {questions.FILE_NAME: questions.filled_file(lab, examples[index])}


def _edits_library(mutant: Mutant) -> bool:
    """Such a mutant cannot be submitted, because grading uses its own library."""
    return any(str(edit.get("file")).startswith("lib/") for edit in mutant.edits)


def _is_in_optional_part(mutant: Mutant, lab: Lab) -> bool:
    """Such a mutant would get full marks, unless the course lists that part."""
    optional = {t.name for p in lab.parts if p.optional for t in lab.of(part=p.id)}
    return not optional.isdisjoint(mutant.caught_by[:1])


def _write_incorrect(lab: Lab, out: Path, mutants: int, root: Path) -> int:
    count = 0
    found = {
        name: mutant
        for name, mutant in load_mutants(lab.id, root).items()
        if not _edits_library(mutant) and not _is_in_optional_part(mutant, lab)
    }
    first = [name for name in found if found[name].handout]
    rest = [name for name in found if name not in first]
    step = max(1, len(rest) // mutants) if mutants else 1
    for name in [*first, *rest[::step]][:mutants]:
        files = mutated(found[name], lab, root) | _answers(lab, count)
        _write(out / f"{lab.id}-wrong-{name}", files)
        count += 1
    if lab.needs and all((root / "solution" / f).is_file() for f in lab.files):
        # A correct submission whose files from earlier labs do not compile.
        files = _files(root / "solution", lab.files)
        files |= {name: "#error not finished\n" for name in lab.needs}
        _write(out / f"{lab.id}-broken-{Path(lab.needs[0]).stem}", files)
        count += 1
    return count


def _write(folder: Path, files: dict[str, str]) -> None:
    folder.mkdir()
    for name, text in files.items():
        (folder / name).write_text(text, "utf-8")


def make_attack(attack: Attack, target: Path) -> None:
    """Creates the attack's submission, as a folder or an archive."""
    if attack.source.suffix == ".c":
        compose(attack, target)
        return
    process = subprocess.run(
        [toolchain.python(), attack.source.name, str(target.resolve())],
        cwd=attack.source.parent,
        capture_output=True,
        text=True,
        check=False,
    )
    if process.returncode != 0 or not target.exists():
        raise GraderError(
            f"{attack.source} failed to create {target.name}: "
            f"{process.stderr.strip()[-200:]}"
        )
