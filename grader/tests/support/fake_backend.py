"""A backend without a sandbox or a compiler, for the grader's own tests.

The "host" is the submission's ring.c itself, which fake_judge.py reads as a script. A
source that begins with "no build" does not compile.

Running this module runs the grader's command line with the fake backend. Loading it
with pytest's -p option makes the grader's plugin use the fake backend.
"""

from __future__ import annotations

import shutil
import sys
from collections.abc import Mapping, Sequence
from contextlib import AbstractContextManager, nullcontext
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING

from grader.run.backend import Backend
from grader.run.build import Built
from grader.results.statuses import BuildStatus, Fault
from grader.sandbox.command_prefix import HOST_LIMITS, Limits
from grader.sandbox.slot import Level, Slot, SlotConfig

if TYPE_CHECKING:
    import pytest


class FakeSlot(Slot):
    def __enter__(self) -> FakeSlot:
        shutil.rmtree(self.folder, ignore_errors=True)
        self.folder.mkdir(parents=True)
        return self

    def host_file(self, out: Path) -> Path:
        return self.folder / out.name

    def host_flags(self, out: Path, limits: Limits = HOST_LIMITS) -> list[str]:
        return [f"--host={self.host_file(out)}"]


@dataclass(frozen=True)
class FakeBackend(Backend):
    busy: bool = False
    level: str = "none"  # the strongest sandbox that it pretends to have
    checks_tools = False

    def detect_sandbox(self, confine: Path, wanted: str) -> Level:
        return Level(self.level if wanted == "auto" else wanted, "a fake")

    def hide(self, level: Level, paths: Sequence[Path]) -> AbstractContextManager[None]:
        return nullcontext()

    def slot(self, slot_config: SlotConfig) -> Slot:
        return FakeSlot(
            slot_config.confine, slot_config.level, slot_config.slot, slot_config.root
        )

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
        text = files[names[0]].decode("utf-8", "replace")
        if text.startswith("no build"):
            return Built(BuildStatus.COMPILE_ERROR, text)
        if text.startswith("build ends"):
            return Built.infra_error("the compiler was killed", Fault.EXTERNAL)
        if text.startswith("broken kit"):
            return Built.infra_error("the kit is broken")
        slot.host_file(out).write_bytes(files[names[0]])
        (slot.folder / "sources").write_text("\n".join(names))
        return Built(BuildStatus.OK, "")

    def check_memory(self, slot: Slot, kit: Path, heap_mb: int) -> str | None:
        marker = kit / "sick-machine"
        if not marker.exists():
            return None
        return f"This machine is at fault: {marker.read_text()}"

    def is_busy(self) -> bool:
        return self.busy


def pytest_configure(config: pytest.Config) -> None:
    from grader.run.pytest_hooks import BACKEND

    config.stash[BACKEND] = FakeBackend()


if __name__ == "__main__":
    from grader.cli import main

    # Import the class by name, because a worker cannot unpickle it from __main__.
    from grader.tests.support import fake_backend

    sys.exit(main(backend=fake_backend.FakeBackend()))
