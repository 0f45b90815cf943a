"""A backend that replays recorded builds, for testing whole classes.

A class of forty has only eight distinct solutions. The real tools build and judge each
of them once, and this module and replay_judge.py replay the outcome for every
submission with the same text. Archives are still opened in the real sandbox.
"""

import json
from collections.abc import Mapping, Sequence
from pathlib import Path

from grader.results.statuses import BuildStatus
from grader.run.build import Built
from grader.sandbox.slot import Level, Slot, detect
from grader.tests.support.fake_backend import FakeBackend
from grader.tests.support.replay_judge import key_of


class ReplayBackend(FakeBackend):
    def detect_sandbox(self, confine: Path, wanted: str) -> Level:
        return detect(confine, wanted)

    def build(
        self,
        slot: Slot,
        kit: Path,
        lab_id: str,
        names: Sequence[str],
        files: Mapping[str, bytes],
        out: Path,
        incremental: bool = False,
    ) -> Built:
        source = files[names[0]]
        recorded = json.loads((kit.parent / "replay.json").read_text("utf-8"))
        build = recorded[key_of(source)]["build"]
        slot.host_file(out).write_bytes(source)
        return Built(BuildStatus(build["status"]), build["log"])
