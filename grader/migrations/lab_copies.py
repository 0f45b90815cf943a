"""Completes an instructor's copy of a lab.toml, which may be from any release."""

from __future__ import annotations

from dataclasses import replace

from grader.migrations import editions
from labs.course.errors import UserError
from labs.course.lab import ROOT, Lab
from labs.course.lab_loader import load_lab


def completed(lab: Lab) -> Lab:
    """Adapts an instructor's copy of a lab.toml. The reference solution supplies the
    files that an earlier edition lacked. Outside the kit, parts cannot be selected, so
    the optional parts are removed and the reference supplies their files too."""
    path = ROOT / "labs" / lab.slug / "lab.toml"
    kit = load_lab(path) if path != lab.path and path.is_file() else lab
    # Without this file, the judge would drop all messages and fail correct work.
    messages = path.with_name("messages.h")
    if messages.is_file() and not lab.path.with_name(messages.name).is_file():
        raise UserError(f"{lab.path} needs its lab's messages; copy {messages} there")
    given = []
    if editions.new_files(kit) - set(lab.sources):
        given += [name for name in kit.sources if name not in lab.sources]
    optional = [part for part in lab.parts if part.optional]
    if optional and not (lab.root / "solution").is_dir():
        given += [name for part in optional for name in part.added_files]
        parts = {part.id: part for part in lab.parts if not part.optional}
        lab = lab.with_tests(test for test in lab.tests if test.part in parts)
        lab = replace(lab, parts=tuple(parts.values())).with_divided_points()
    # Before edition 7, parts did not list their files. The kit's lists apply unless the
    # instructor has moved tests between parts.
    files = {part.id: part.files for part in kit.parts}
    if any(kit.by_name.get(test.name, test).part != test.part for test in lab.tests):
        files = {}
    return replace(
        lab,
        parts=tuple(
            replace(p, files=p.files or files.get(p.id, ())) for p in lab.parts
        ),
        files=tuple(name for name in lab.files if name not in given),
        needs=(*lab.needs, *given),
        given=(*lab.given, *given),
    )
