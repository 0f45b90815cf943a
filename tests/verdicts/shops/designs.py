"""Builds the designs in ladder.toml, and plays sales days with them."""

import json
import os
import re
import shutil
import subprocess
import tempfile
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

from labs.course.lab import ROOT, Lab
from labs.course.lab_loader import lab_of, store_of
from labs.course.merged_source import whole
from labs.course.mutant_edits import apply_edits
from labs.course.toml_reader import read_toml
from tests.builds import build_host
from tests.support import write_files

LADDER = ROOT / "tests/solutions/shops/ladder.toml"
TUNABLE = LADDER.with_name("tunable.c")
FOLDER = Path("build/shops")
REFERENCE_PROGRAM = Path("build/hosts/solution/lab5-shop")
LAB = lab_of("lab5")

Scorecard = dict[str, Any]


@dataclass(frozen=True)
class Design:
    name: str
    files: dict[str, str]  # the files that differ from the reference solution
    meets_goal: bool | None = None
    target: int | None = None

    @property
    def slug(self) -> str:
        return re.sub(r"[^a-z0-9]+", "-", self.name.lower()).strip("-")


def _whole_system() -> Lab:
    return replace(LAB, needs=LAB.needs + store_of(LAB).sources)


def _with_settings(source: str, settings: dict[str, int]) -> str:
    lines = "".join(f"    settings->{key} = {n};\n" for key, n in settings.items())
    end = source.index("}\n", source.index("void shop_configure"))
    return source[:end] + lines + source[end:]


def tuned(choices: dict[str, int]) -> Design:
    """Returns tunable.c with these values for its constants and settings."""
    source, settings = TUNABLE.read_text("utf-8"), {}
    for key, value in choices.items():
        source, found = re.subn(
            rf"(?<=uint32_t {key.upper()} = )\d+", str(value), source
        )
        if not found:
            settings[key] = value
    name = " ".join(f"{key}={value}" for key, value in choices.items()) or "tunable"
    return Design(name, {"shop.c": _with_settings(source, settings)})


def ladder() -> list[Design]:
    designs, root = [], read_toml(LADDER)
    for table in root["design"]:
        files = apply_edits(table["name"], table.get("edit", []), _whole_system())
        if table.get("starter"):
            files["shop.c"] = (ROOT / "starter/shop.c").read_text("utf-8")
        if "choices" in table:
            files |= tuned(root["tuned"] | table["choices"]).files
        source = files.get("shop.c") or whole("shop.c")
        files["shop.c"] = _with_settings(source, table.get("settings", {}))
        designs.append(
            Design(table["name"], files, table.get("meets_goal"), table.get("target"))
        )
    return designs


def _run(*command: str | Path) -> None:
    subprocess.run(command, cwd=ROOT, check=True, stdout=subprocess.DEVNULL)


def build(design: Design) -> list[str | Path]:
    """Builds a design, and returns the command that plays a day with it."""
    folder = FOLDER / design.slug
    (ROOT / folder).mkdir(parents=True, exist_ok=True)
    for name, text in design.files.items():
        (ROOT / folder / name).write_text(text, "utf-8")
    inputs = [
        folder / name
        if name in design.files
        else Path("build/reference", name).with_suffix(".o")
        for name in sorted(LAB.sources, key=lambda name: name not in design.files)
    ]
    built = build_host(LAB.id, inputs, folder / "out")
    assert built.returncode == 0, built.stderr
    program = REFERENCE_PROGRAM
    if design.files.keys() - set(LAB.sources):
        program = Path("build/hosts", str(folder).replace("/", "_"), "lab5-shop-own")
        _run("env", "MAKEFLAGS=", "make", "-s", f"SRC={folder}", program)
    return [program, f"--shop={folder}/out/host", f"--lab={LAB.path}"]


def play(command: list[str | Path], seed: int, day: str = "full") -> Scorecard:
    with tempfile.TemporaryDirectory() as out:
        _run(*command, f"--seed={seed}", f"--day={day}", f"--out={out}", "--traces=0")
        scorecard: Scorecard = json.loads(Path(out, "scorecard.json").read_bytes())
    return scorecard


def make_shop(files: dict[str, str], *options: str) -> subprocess.CompletedProcess[str]:
    """Runs make shop in a folder with the reference's lab 5 and these files. All calls
    use the same folder, so that make compiles only the files that differ. Callers must
    therefore be in the xdist group "make-shop"."""
    folder = FOLDER / "own-store"
    shutil.rmtree(ROOT / folder, ignore_errors=True)
    write_files(ROOT / folder, {n: whole(n).encode() for n in LAB.files})
    write_files(ROOT / folder, {n: text.encode() for n, text in files.items()})
    return subprocess.run(
        ["make", "-s", "shop", f"SRC={folder}", *options],
        cwd=ROOT,
        env=os.environ | {"MAKEFLAGS": ""},
        capture_output=True,
        text=True,
    )
