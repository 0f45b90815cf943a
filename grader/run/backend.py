"""The operations of grading that depend on the machine."""

from collections.abc import Mapping, Sequence
from contextlib import AbstractContextManager
from pathlib import Path

from grader.run import machine_faults
from grader.run.build import Built, build
from grader.sandbox.private_paths import made_private, require_outside_toolchain
from grader.sandbox.slot import Level, Slot, SlotConfig, detect


class Backend:
    """Provides the sandbox, the compiler and the machine's health checks.

    The grader's own tests substitute a subclass. Instances are pickled as part of a
    Job.
    """

    checks_tools = True  # whether to run the checks of known_good.py

    def detect_sandbox(self, confine: Path, wanted: str) -> Level:
        return detect(confine, wanted)

    def hide(self, level: Level, paths: Sequence[Path]) -> AbstractContextManager[None]:
        """Returns a context in which student code cannot read `paths`, provided that
        the sandbox hides files or runs the code as another user."""
        is_sandboxed = level.name != "none"
        if is_sandboxed:
            require_outside_toolchain(paths)
        return made_private(() if level.hides_files else paths, required=is_sandboxed)

    def slot(self, slot_config: SlotConfig) -> Slot:
        return Slot(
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
        return build(slot, kit, lab_id, names, files, out, incremental=incremental)

    def check_memory(self, slot: Slot, kit: Path, heap_mb: int) -> str | None:
        return machine_faults.check_memory(slot, kit, heap_mb)

    def is_busy(self) -> bool:
        return machine_faults.is_busy()
