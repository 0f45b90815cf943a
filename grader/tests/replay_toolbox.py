"""The real sandbox for archives, and a builder that remembers, for whole classes.

A class of forty holds eight different works. Each of them is built and judged once,
by the real tools; this module and replay_judge.py repeat what became of it, for every
submission with the same text, whatever its form.
"""

import json
from pathlib import Path
from typing import Mapping, Sequence

from grader.grading.build import Built
from grader.sandbox.slot import Level, detect
from grader.tests import fake_toolbox
from grader.tests.replay_judge import key_of

__all__ = ["Built", "Level", "Slot", "build", "detect", "is_busy", "trouble"]


is_busy, trouble = fake_toolbox.is_busy, fake_toolbox.trouble


class Slot(fake_toolbox.Slot):
    """No host runs in it."""


def build(
    slot: Slot,
    kit: Path,
    lab: str,
    names: Sequence[str],
    files: Mapping[str, bytes],
    out: Path,
    *_: object,
) -> Built:
    known = json.loads((kit.parent / "replay.json").read_text("utf-8"))
    (slot.folder / "host").write_bytes(files[names[0]])
    return Built(**known[key_of(files[names[0]])]["build"])
