"""Runs the builds of one submission, and confirms that their errors are real."""

import time
from dataclasses import replace
from pathlib import Path
from uuid import uuid4

from grader.results.statuses import BuildStatus, Fault
from grader.run import machine_faults
from grader.run.build import TOO_SLOW, Built
from grader.run.host_tests import Bench, InfraError
from grader.run.selection import Selection

OUT = Path("host")


class Builder:
    """All builds share a folder, so unchanged files are compiled only once. Methods
    raise InfraError if the machine fails or is too slow. The slot must be idle."""

    def __init__(self, bench: Bench) -> None:
        self.bench, self.job, self.slot = bench, bench.job, bench.slot
        # A low --total-s limits the tests, but must not keep code from building.
        self.left_s = max(self.job.total_s, self.job.lab.limits.total_s)
        self.has_objects = False
        self.last: list[tuple[Selection, Built]] = []  # the host in OUT, if any
        self.failed: list[tuple[Selection, Built]] = []

    def build(self, files: Selection) -> Built:
        """Builds a host in OUT, unless it is already there or is known not to build."""
        for earlier, built in self.last + self.failed:
            if earlier.texts == files.texts:
                return built
        if self.left_s <= 0:
            raise InfraError(TOO_SLOW)
        started = time.monotonic()
        self.bench.known_good.discard(self.slot)
        built = self.link(files)
        if not built.ok and all(built != known for _, known in self.failed):
            self.check_tools()
            if not built.retryable:  # rebuild everything, in case a tool failed briefly
                self.bench.known_good.discard(self.slot)
                self.has_objects = False
                built = self.link(files)
        self.left_s -= time.monotonic() - started
        (self.last if built.ok else self.failed).append((files, built))
        return built

    def link(self, files: Selection) -> Built:
        """Runs one build, without caching the result or retrying a compile error."""
        self.last.clear()
        kit, lab_id = self.job.options.kit, self.job.lab.id
        names, texts = files.build_inputs(self.job.options.reference)
        built = self.job.backend.build(
            self.slot, kit, lab_id, names, texts, OUT, incremental=self.has_objects
        )
        self.has_objects = True
        is_stopped = built.retryable and built.status == BuildStatus.COMPILE_ERROR
        if is_stopped and self.job.options.required_mb:
            if problem := self.bench.diagnose_machine():
                raise InfraError(f"{built.log}\n{problem}", Fault.EXTERNAL)
        if built.status != BuildStatus.INFRA_ERROR:
            return built
        self.check_tools()
        # machine_faults.py states when an external fault counts against the student.
        if built.fault != Fault.EXTERNAL or "build" not in self.bench.earlier_faults:
            raise InfraError(built.log, built.fault)
        if problem := self.bench.diagnose_machine():
            raise InfraError(f"{built.log}\n{problem}", built.fault)
        log = f"{machine_faults.BUILD_AT_FAULT}.\n{built.log}"
        return replace(built, status=BuildStatus.COMPILE_ERROR, log=log, fault=None)

    def take_host(self) -> Path:
        """Moves the host to a new folder, where the next build cannot overwrite it."""
        self.last.clear()
        folder = Path(uuid4().hex)
        self.slot.move_host(OUT, folder)
        return folder

    def check_tools(self) -> None:
        """Call this before testing a host, because a broken tool may report success."""
        if problem := self.bench.known_good.check_build(self.slot):
            raise InfraError(problem, Fault.MACHINE)
