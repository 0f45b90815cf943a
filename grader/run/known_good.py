"""Checks the build tools and the sandbox with files that are known to work.

A broken tool can look like a compile error, a rule violation or a crash. Each build of
a submission is therefore followed by a build of known-good files, with the same script,
flags and sandbox, and a judge then starts the resulting host. That host is started
again whenever the student's host dies in a test. If any of this fails, there is no
grade.

The files are the reference objects of the lab, and two small sources that depend on
every tool. The reference sources are not used, because an autograder lacks them and a
build log could reveal them.
"""

from pathlib import Path

from grader.common import toolchain
from grader.common.errors import GraderError
from grader.common.paths import reference_object
from grader.results.report_fields import render
from grader.results.statuses import BuildStatus, Kind, Verdict
from grader.run.build import STANDARD_HEADERS
from grader.run.job import Job
from grader.run.judge_launcher import STANDARD_SEED, JudgeLauncher
from grader.run.judge_process import JudgeDied, JudgeTimeout, TestOutcome
from grader.run.machine_faults import AT_FAULT, BUILD
from grader.sandbox.command_prefix import BUILD_LIMITS, host_limits
from grader.sandbox.slot import Slot

_OUT = Path("known-good")
_MARKER = "linked from the known-good files"
# These sources exercise the build tools. The kit also defines prng_below, so linking
# fails unless objcopy makes this copy local. The getpid() call is accepted only if nm
# finds it in libc. trial_split.c is linked only if readelf and awk detect the
# dependency.
_SOURCES = {
    "trial.c": "".join(f"#include <{header}>\n" for header in STANDARD_HEADERS)
    + "int getpid(void);\nconst char *marker(void);\n"
    + "const char *prng_below(void) { return getpid() ? marker() : NULL; }\n",
    "trial_split.c": f'const char *marker(void) {{ return "{_MARKER}"; }}\n',
}
# After a failed build, these probes identify the broken tool. They never affect grades.
_TOOL_PROBES = """\
cd "$0" || exit 0
probe() { tool=$1; shift; "$@" >log 2>&1 || { echo "$tool"; exit 1; }; }
prints() { text=$1; shift; "$@" >text && grep -q "$text" text; }
writes() { file=$1; shift; "$@" && grep -q original "$file"; }
echo 'int original; int main(void) { return 0; }' >a.c
probe 'the compiler (gcc)' writes a.s gcc -S a.c
probe 'the assembler (as)' writes a.o gcc -c a.s
probe awk prints '^42$' awk 'BEGIN { print 6 * 7 }'
probe readelf prints ' original$' readelf -sW a.o
probe nm prints '^original ' nm -P a.o
rename() { objcopy --redefine-sym=original=changed a.o b.o && nm -P b.o; }
probe objcopy prints '^changed ' rename
probe 'the linker (ld)' writes a.out gcc a.o
"""
_LOST_HOST = (
    Kind.CRASH,
    Kind.EXIT,
    Kind.FORBIDDEN,
    Kind.CHANNEL,
    Kind.SANITIZER,
    Kind.HANG,
)


def lost_its_host(outcome: TestOutcome) -> bool:
    """Returns whether a test failed in a way that a faulty machine could also cause."""
    return outcome.verdict == Verdict.FAILED and outcome.kind in _LOST_HOST


class KnownGood:
    """Builds and starts the known-good host. Each check returns a description of the
    problem, or None. `folder` must be unreadable in the sandbox."""

    def __init__(self, job: Job, folder: Path) -> None:
        self.job, self.folder = job, folder

    def check_build(self, slot: Slot) -> str | None:
        """Builds the host and starts it. The slot must be idle."""
        if not self.job.backend.checks_tools:
            return None
        log = self._build(slot)
        if log is None:
            return self.check_start(slot)
        return f"{AT_FAULT}: {self._culprit(slot)} failed on known-good files:\n{log}"

    def check_start(self, slot: Slot) -> str | None:
        """Runs one case of one test on the host that check_build() built."""
        if log := self._run(slot):
            return (
                f"{AT_FAULT}: a host of known-good files does not run, so the linker "
                f"(ld), a shared library or the sandbox failed:\n{log}"
            )
        return None

    def discard(self, slot: Slot) -> None:
        """Deletes the host, which contains the reference solution. Call this before
        compiling student code, which can read the whole slot in the weaker sandboxes.
        """
        slot.discard(_OUT)

    def _run(self, slot: Slot) -> str | None:
        job, lab = self.job, self.job.lab
        test = next((t for t in lab.tests if not (t.retired or t.puzzle)), None)
        if test is None or not job.backend.checks_tools:
            return None
        flags = slot.host_flags(_OUT, host_limits(lab.limits.heap_mb))
        launcher = JudgeLauncher(job, self.folder, flags, STANDARD_SEED)
        judge = launcher.start(test.suite, [test.name], case=0, shrink=False)
        try:
            outcome = judge.wait(test.name, None, BUILD_LIMITS.wall_s)
        except (JudgeDied, JudgeTimeout) as error:
            return str(error) or "the judge timed out"
        finally:
            judge.stop()
        if lost_its_host(outcome) or outcome.verdict == Verdict.INFRA_ERROR:
            return render(outcome.fields, outcome.message).strip() or outcome.kind
        return None

    def _build(self, slot: Slot) -> str | None:
        job, lab = self.job, self.job.lab
        objects = [reference_object(job.options.reference, n) for n in lab.sources]
        files = {name: text.encode() for name, text in _SOURCES.items()}
        for path in objects:
            if not path.is_file():
                raise GraderError(f"{path} is missing; build it with 'make reference'")
            files[path.name] = path.read_bytes()
        names = ["trial.c", *(path.name for path in objects)]
        built = job.backend.build(slot, job.options.kit, lab.id, names, files, _OUT)
        if built.status != BuildStatus.OK:
            return built.log.removeprefix(f"{BUILD}: ") or "there is no build log"
        if _MARKER.encode() not in slot.host_file(_OUT).read_bytes():
            return "the host lacks the compiled code"
        return None

    def _culprit(self, slot: Slot) -> str:
        """Returns the name of the tool that made the build fail."""
        # objcopy writes this object in the last step before linking.
        reached_linker = slot.host_file(_OUT).with_name("trial_split.o").exists()
        probed = slot.run_build(
            [*toolchain.compiler_launcher(), "/bin/sh", "-c", _TOOL_PROBES, "@out"],
            kit=self.job.options.kit,
            files={},
            out=Path("probes"),
        )
        lines = probed.output.decode("utf-8", "replace").splitlines()
        if probed.returncode == 1 and len(lines) == 1:
            return lines[0]
        return "the linker (ld) or a library" if reached_linker else "a build tool"
