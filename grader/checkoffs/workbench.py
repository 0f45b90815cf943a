"""Builds and runs a submission and its variants, in the same sandbox and with the same
limits as during grading."""

import shutil
import threading
import time
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from grader.common import toolchain
from grader.common.errors import GraderError
from grader.common.options import Options
from grader.common.paths import judge_path
from grader.common.submission import Submission
from grader.common.text import one_line
from grader.run.backend import Backend
from grader.run.build import Built
from grader.run.fallbacks import repaired
from grader.run.judge_process import Judge, judge_memory_mb
from grader.run.selection import Selection
from grader.results.statuses import BuildStatus
from grader.sandbox.command_prefix import host_limits
from grader.sandbox.slot import Slot, SlotConfig
from labs.framework.checkoff_questions.runner import Runner
from labs.course.lab import Lab

_ORIGINAL, _VARIANT = Path("original"), Path("variant")


@dataclass(frozen=True)
class Tools:
    """The settings that all workbenches of a run share."""

    lab: Lab
    options: Options
    backend: Backend
    stopping: threading.Event  # set when the run is interrupted


class Workbench:
    SHRINK_S = 1  # the time limit for shrinking a failure

    def __init__(self, tools: Tools, slot: Slot, private: Path) -> None:
        self.tools, self.lab, self.options = tools, tools.lab, tools.options
        self.slot = slot
        self.private = private  # a folder that the sandbox cannot read
        self.deadline = time.monotonic() + self.lab.limits.total_s
        # The inputs of the submission's build, and the judge flags for its host.
        self.names: Sequence[str] = ()
        self.files: Mapping[str, bytes] = {}
        self.flags: list[str] = []

    def is_over(self) -> bool:
        """Returns whether the run was interrupted or the submission is out of time."""
        return self.tools.stopping.is_set() or time.monotonic() >= self.deadline

    def build(self, submission: Submission) -> Built:
        """Builds the submission, without substituting starters. Raises GraderError if
        the machine is at fault."""
        attempts = []

        def build_files(files: Selection) -> Built:
            self.names, self.files = files.build_inputs(self.options.reference)
            attempts.append(self._build(self.files, _ORIGINAL))
            return attempts[-1]

        files = repaired(Selection.of(self.lab, submission), build_files)
        self.flags = self._flags(_ORIGINAL)
        is_complete = files and all(need.whose != "starter" for need in files.needs)
        return attempts[-1] if is_complete else attempts[0]

    def build_variant(self, changed: Mapping[str, bytes]) -> list[str] | None:
        """Builds the submission with some files replaced. Returns the judge flags for
        the new host, or None if the files do not build."""
        built = self._build({**self.files, **changed}, _VARIANT)
        return self._flags(_VARIANT) if built.status == BuildStatus.OK else None

    @property
    def host_file(self) -> Path:
        return self.slot.host_file(_ORIGINAL)

    def runner(self, name: str, flags: Sequence[str]) -> Runner:
        """Returns a runner for scenarios, with its own scratch folder."""
        work = self.private / name
        work.mkdir(exist_ok=True)
        memory = f"--memory-mb={judge_memory_mb(self.lab.limits.heap_mb)}"
        prefix = [str(self.options.confine), "--supervise", memory]
        prefix += [
            f"--env=PATH={toolchain.search_path()}",
            f"--env=TMPDIR={work}",
            "--",
        ]
        return Runner(self.lab, self.options.judges, flags, work, prefix)

    def start_judge(
        self, flags: Sequence[str], tests: Sequence[str], seed: str
    ) -> Judge:
        """Starts public tests on the host that `flags` describe."""
        command = [
            str(judge_path(self.options.judges, self.lab, "public")),
            *flags,
            f"--lab={self.lab.path}",
            f"--seed={seed}",
            f"--shrink-s={self.SHRINK_S}",
        ]
        memory_mb = judge_memory_mb(self.lab.limits.heap_mb)
        confine = self.options.confine
        return Judge(
            confine, command, tests, self.private, "public", memory_mb=memory_mb
        )

    def _build(self, files: Mapping[str, bytes], out: Path) -> Built:
        built = self.tools.backend.build(
            self.slot, self.options.kit, self.lab.id, self.names, files, out
        )
        if built.status == BuildStatus.INFRA_ERROR:
            raise GraderError(one_line(built.log, 300))
        return built

    def _flags(self, out: Path) -> list[str]:
        return self.slot.host_flags(out, host_limits(self.lab.limits.heap_mb))


@contextmanager
def workbench(tools: Tools, slot_config: SlotConfig) -> Iterator[Workbench]:
    private = slot_config.root / f"private{slot_config.slot}"
    private.mkdir(mode=0o700)
    try:
        with tools.backend.slot(slot_config) as slot:
            yield Workbench(tools, slot, private)
    finally:
        shutil.rmtree(private, ignore_errors=True)
