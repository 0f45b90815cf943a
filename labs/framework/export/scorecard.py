"""Plays the sales day on an export's modules, for its README."""

import json
import os
import subprocess
from dataclasses import dataclass
from pathlib import Path

from labs.framework.export.quorums import Quorums
from labs.framework.export.stores import Choice, Workspace


@dataclass(frozen=True)
class Scorecard:
    section: str  # of the README
    picture: bytes
    quorums: Quorums
    meets_goal: bool


def _play_sales_day(work: Workspace, choice: Choice) -> bool:
    """Runs make shop on exactly the exported modules, ignoring the caller's options."""
    print("Playing the full sales day, for the README's scorecard.", flush=True)
    own = [f"{m}.c" for m in choice.store.modules if m not in choice.problems]
    command = ["make", "-s", "shop", f"SRC={work.source}", f"B={work.build}"]
    command += [f"files_store={' '.join(own)}", "DAY=full", "SEED=1", "STORE=", "REAL="]
    if work.is_repository:
        # A student has only the files required for their track and assigned parts.
        absent = (m for m in work.assigned if not (work.source / f"{m}.c").exists())
        listed = work.source / ".reference-files"
        names = [f"{m}.c" for m in absent]
        names += listed.read_text("utf-8").split() if listed.exists() else []
        command += [f"from_reference={' '.join(names)}"]
    done = subprocess.run(
        command, env=os.environ | {"MAKEFLAGS": ""}, stdout=subprocess.DEVNULL
    )
    return done.returncode == 0


def measure(work: Workspace, choice: Choice) -> Scorecard | None:
    has_shop = Path("labs/lab5-tail/shop.mk").is_file() and work.is_started("shop")
    if not choice.store.serves_shop or not has_shop:
        return None
    if not _play_sales_day(work, choice):
        print("The README has no scorecard, because make shop failed.")
        return None
    summary, picture, data = (
        (work.build / f"shop/scorecard.{end}").read_bytes()
        for end in ("md", "svg", "json")
    )
    card = json.loads(data)
    quorums = Quorums(*(card["settings"][name] for name in "nrw"))
    section = f"## A day of failures\n\n{summary.decode()}\n"
    return Scorecard(section, picture, quorums, card["meets_goal"])
