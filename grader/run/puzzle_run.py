"""Grades the answer to a puzzle, by replaying it on the kit's own copy of the store.

As in other tests, the nodes run in the sandbox and the simulator under the supervisor.
"""

from pathlib import Path

from grader.common import toolchain
from grader.run.job import Job
from grader.run.judge_process import TestOutcome, judge_memory_mb
from grader.results.statuses import BuildStatus, Kind, Verdict
from grader.sandbox.command_prefix import host_limits
from grader.sandbox.slot import Slot
from labs.course import puzzles
from labs.framework.puzzles import answer
from labs.framework.step.simulator import SimulatorFailure

# The referee's limits decide the verdict. This timeout only protects the machine.
WALL_MS = 300_000
_OUT = Path("puzzle")


def _launcher(job: Job, slot: Slot, private: Path) -> list[str]:
    heap_mb = job.lab.limits.heap_mb
    renamed = {"--host": f"--host={job.lab.id}", "--wrap": "--host-wrap"}
    flags = [flag.split("=", 1) for flag in slot.host_flags(_OUT, host_limits(heap_mb))]
    return [
        str(job.options.confine),
        "--supervise",
        f"--memory-mb={judge_memory_mb(heap_mb)}",
        f"--wall-ms={WALL_MS}",
        f"--env=PATH={toolchain.search_path()}",
        f"--env=TMPDIR={private}",
        "--",
        str(job.options.judges / "dynamo-cluster"),
        *(f"{renamed.get(name, name)}={value}" for name, value in flags),
    ]


def outcome(job: Job, slot: Slot, private: Path, name: str) -> TestOutcome:
    """Grades the puzzle `name`. `slot` must be idle, and `private` must be a folder
    that the sandbox cannot read."""
    puzzle = puzzles.load(puzzles.paths(job.lab)[name])
    text = job.submission.puzzles.get(puzzle.answer_name)
    if text is None:
        message = f"No answer was submitted. To write one, run: make step PUZZLE={name}"
        return TestOutcome(Verdict.FAILED, Kind.EXPECTATION, message)
    try:
        store = job.options.judges / puzzles.store_object(name)
        files = {store.name: store.read_bytes()}
        built = job.backend.build(slot, job.options.kit, "none", [*files], files, _OUT)
        if built.status != BuildStatus.OK:
            return TestOutcome.infra_error(f"Cannot link {store.name}: {built.log}")
        verdict = answer.check(puzzle, text, _launcher(job, slot, private))
    except (OSError, SimulatorFailure) as error:
        return TestOutcome.infra_error(str(error))
    if verdict.solved:
        return TestOutcome(Verdict.PASSED)
    return TestOutcome(Verdict.FAILED, Kind.EXPECTATION, verdict.reason)
