"""Creates students' folders without judges or handouts, which take long to build."""

from __future__ import annotations

import platform
import shutil
import subprocess
from dataclasses import replace
from pathlib import Path

from handouts.tests.course_packages import solution, write_unchecked
from handouts.tests.test_class_folder import LABS
from handouts.tools import package
from tests.support import ROOT, make


def bare_folder(home: Path, *labs: str, self_study: bool = False) -> Path:
    home.mkdir()
    reference = ROOT / "build/reference"
    for name in labs:
        lab = replace(LABS[name], self_study=self_study)
        objects: dict[str, bytes] = {}
        if self_study:
            (home / ".self-study").touch()
        else:
            make(ROOT, "kit", *(f"build/reference/{n[:-2]}.o" for n in lab.needs))
            objects |= package.reference_objects(lab, reference)
            objects |= package.borrowed_store(lab, reference, platform.machine())
        archive = write_unchecked(lab, objects, home.parent)
        script = ROOT / "labs/framework/scripts/add-lab.sh"
        subprocess.run(["sh", script, archive], cwd=home, check=True)
    make(home, "help")
    compiled = "build/kit/obj"  # reused to save time
    shutil.copytree(ROOT / compiled, home / compiled, copy_function=shutil.copy)
    return home


def solve(home: Path, *labs: str) -> None:
    for lab in (LABS[name] for name in labs):
        for name in lab.files:
            (home / "starter" / name).write_text(solution(name, lab) + "/* mine */\n")


def append(path: Path, text: str) -> None:
    with path.open("a") as file:
        file.write(text + "\n")
