"""Builds a lab's source files into a host and runs the lab's judges on it.

The tests in tests/verdicts share this module. It writes nothing to the source
directories.
"""

import hashlib
import json
import os
import re
import shutil
import subprocess
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from functools import cache
from pathlib import Path

from labs.course.lab import ROOT, SUITES, Lab
from labs.course.lab_loader import lab_of
from labs.course.merged_source import whole
from labs.course.mutant_edits import compile_library_file
from tests.builds import KIT, build_host, copy_compiled
from tests.run_folder import built_once, file_lock
from tests.support import write_files
from tests.thorough import is_thorough
from tests.verdicts.event_count import count_events

SOLUTIONS = ROOT / "tests" / "solutions"
PROVIDED = ROOT / "solution" / "provided"  # the core track's helpers
JUDGES = ROOT / "build" / "judge"
HOSTS = ROOT / "build" / "hosts" / "solution"  # built by `make ready`
WORK = ROOT / "build" / "mutants"
# The reference solution, with its split files merged to match the students' layout.
REFERENCE = WORK / "solution"
HERE = Path(__file__).resolve().parent
SEED = "0x1"  # fixed so that results are reproducible
# Time limit for shrinking a failure under `make test-more`, in seconds (default: 1).
# Lab 2 gets the same limit as students do, because test_cluster_failures_are_short
# checks the length of its shrunk failures.
SHRINK_S = {"lab2": 20}


def shrink_timeout_s(lab: Lab) -> int:
    return SHRINK_S.get(lab.id, 1) if is_thorough() else 0


@dataclass(frozen=True)
class Result:
    """The result of one graded test, as reported by the judge."""

    test: str
    verdict: str
    kind: str
    message: str
    events: int | None  # length of the failing run, or None if there is no trace
    harm: str = ""  # for example, "lost write"
    cause: str = ""  # the broken rule, if the test passes without monitors
    rule: str = ""  # the broken rule, if it does not
    fields: Sequence[Sequence[str]] = ()  # the name, label and text of each field

    def field(self, name: str) -> str:
        """Returns the text of the report's fields that have this name."""
        return "\n".join(text for each, _, text in self.fields if each == name)


def judge_of(lab: Lab, suite: str) -> Path:
    return JUDGES / f"{lab.id}-{suite}"


def explorer_of(lab: Lab) -> Path:
    """Returns the object file that is linked with student code to build the explorer.

    Not every lab has an explorer.
    """
    return JUDGES / f"{lab.id}-direct.o"


def world_tests(lab: Lab, suite: str, real: bool = False) -> dict[str, str]:
    """Maps the name of each test that runs only on a simulated cluster to its source.

    If `real` is true, tests that run on real processes are included too.
    """
    macros = "WORLD|SCHEDULES|REAL" if real else "WORLD|SCHEDULES"
    found = {}
    pattern = "hidden/*_test.cc" if suite == "hidden" else f"*{suite}_test.cc"
    for path in sorted((ROOT / "tests" / lab.slug).glob(pattern)):
        for test in re.finditer(
            rf"^GRADED_(?:{macros})\(\s*(\w+),\s*(\w+).*?^}}",
            path.read_text("utf-8"),
            re.MULTILINE | re.DOTALL,
        ):
            name = f"{test[1]}.{test[2]}"
            if name in lab.suites:
                found[name] = test[0]
    return found


def require_built(lab: Lab) -> None:
    """Raises an error with build instructions if the kit or a judge is missing."""
    for artifact in (
        KIT / "build-host.sh",
        *(judge_of(lab, suite) for suite in SUITES),
    ):
        if not artifact.exists():
            raise FileNotFoundError(
                f"{artifact.relative_to(ROOT)} is missing; run 'make kit judges' first."
            )


def fingerprint(lab: Lab) -> str:
    """Returns a digest of the kit, the judges, lab.toml and the modules that run them.

    The digest depends on file contents, so rebuilding or moving the tree does not
    change it.
    """
    digest = hashlib.sha256(lab.path.read_bytes())
    for module in (
        "../builds.py",
        "workbench.py",
        "event_count.py",
        "mutants/mutant.py",
    ):
        digest.update((HERE / module).read_bytes())
    parts = sorted(path for path in KIT.rglob("*") if path.is_file())
    parts += [judge_of(lab, suite) for suite in SUITES if judge_of(lab, suite).exists()]
    parts += [explorer_of(lab)] if explorer_of(lab).exists() else []
    for path in parts:
        content = hashlib.sha256(path.read_bytes()).hexdigest()
        digest.update(f"{path.relative_to(ROOT)} {content}\n".encode())
    return digest.hexdigest()


@cache
def reference_text(name: str) -> str:
    return whole(name)


@cache
def reference(name: str) -> Path:
    """Returns the path of a merged reference file, writing it if it is out of date."""
    path, text = REFERENCE / name, reference_text(name)
    if not path.exists() or path.read_text("utf-8") != text:
        path.parent.mkdir(parents=True, exist_ok=True)
        # Write to a temporary file and rename it, because other workers may be reading.
        part = path.with_suffix(f".{os.getpid()}")
        part.write_text(text, "utf-8")
        part.rename(path)
    return path


def sources(lab: Lab, folder: Path) -> list[Path]:
    """Returns a host's source files, taken from `folder` if they exist there and from
    the reference solution otherwise."""
    paths = []
    for name in lab.sources:
        own = folder / name
        paths.append(own if own.exists() else reference(name))
    return paths


@cache
def reference_objects(lab_id: str) -> Path:
    """Builds the reference solution if it is out of date, and returns the build
    directory."""
    out = WORK / "references" / lab_id
    with file_lock(out / "lock"):
        built = build_host(lab_id, map(reference, lab_of(lab_id).sources), out)
    assert built.returncode == 0, built.stderr
    return out


def build(lab: Lab, folder: Path, out: Path) -> tuple[int, str]:
    """Builds a host the same way as for a student. Returns the exit status and output.

    Files that `folder` lacks come from the reference solution, which is compiled only
    once. Files in `folder`/lib replace the library's.
    """
    files = sources(lab, folder)
    for path in files:
        if path.parent == REFERENCE:
            copy_compiled(path, reference_objects(lab.id), out)
    files += [compile_library_file(KIT, path, out) for path in folder.glob("lib/*.c")]
    built = build_host(lab.id, files, out, PROVIDED=str(PROVIDED))
    return built.returncode, built.stdout + built.stderr


def build_texts(lab: Lab, texts: Mapping[str, str], out: Path) -> tuple[int, str]:
    """Writes the files to an empty `out`/source, and builds them like `build`."""
    shutil.rmtree(out / "source", ignore_errors=True)
    write_files(out / "source", {name: text.encode() for name, text in texts.items()})
    return build(lab, out / "source", out)


def copy_alternative(folder: Path, out: Path) -> Path:
    """Copies the host of an alternative solution into `out`, and returns `out`."""

    def build_into(shared: Path) -> None:
        require_built(lab_of(folder.name))
        status, output = build(lab_of(folder.name), folder, shared)
        assert (status, output) == (0, ""), output

    shutil.copy(built_once(folder.name, build_into) / "host", out)
    return out


def link_explorer(lab: Lab, out: Path) -> Path:
    """Links the explorer as the Makefile's %-direct rule does, and returns its path."""
    if not explorer_of(lab).exists():
        raise FileNotFoundError(
            f"{explorer_of(lab).relative_to(ROOT)} is missing; run 'make ready' first."
        )
    objects: list[Path] = [explorer_of(lab), ROOT / "build/judge/runner/main.o"]
    lab_objects = KIT.glob(f"obj/{lab.id}-*/*.o")
    objects += sorted(path for path in lab_objects if not path.name.startswith("calls"))
    objects += map(Path, (out / "objects").read_text().split())
    libraries = ["-lgmock", "-lgtest", "-lcrypto", "-lmsgpuck", "-lpthread"]
    command: list[str | Path] = ["sh", KIT / "link.sh", "g++", "-no-pie"]
    command += ["-fsanitize=address,undefined", "-Wl,--strip-debug"]
    subprocess.run([*command, "-o", out / "direct", *objects, *libraries], check=True)
    return out / "direct"


def clear_results(out: Path) -> None:
    """Deletes the results and traces of earlier judge runs."""
    (out / "results.jsonl").unlink(missing_ok=True)
    shutil.rmtree(out / "steps", ignore_errors=True)


def run_judge(lab: Lab, suite: str, out: Path, *flags: str) -> None:
    """Runs one judge on the host in `out`, appending to the results in that folder."""
    process = subprocess.run(
        [
            judge_of(lab, suite),
            f"--host={out / 'host'}",
            f"--lab={lab.path}",
            f"--results={out / 'results.jsonl'}",
            f"--steps={out / 'steps'}",
            "--quiet",
            *flags,
        ],
        capture_output=True,
        text=True,
        errors="replace",
    )
    if process.returncode not in (0, 1):
        raise RuntimeError(
            f"{judge_of(lab, suite).name} exited with status {process.returncode}:\n"
            + process.stdout[-2000:]
            + process.stderr[-2000:]
        )


def read_results(out: Path) -> dict[str, Result]:
    """Returns the results written since the last clear_results(), by test name."""
    lines = (out / "results.jsonl").read_text().splitlines()
    return {
        line["test"]: Result(
            line["test"],
            line["verdict"],
            line["kind"],
            line["message"],
            count_events(out / "steps" / f"{line['test']}.jsonl"),
            line.get("harm", ""),
            line.get("cause", ""),
            line.get("rule", ""),
            line.get("fields", []),
        )
        for line in map(json.loads, lines)
    }


def judge(
    lab: Lab,
    out: Path,
    tests: Iterable[str] | None,
    *,
    explorer: Path | None = None,
    peers: Path | None = None,
    seed: str = SEED,
    case: str | None = None,
    nemesis: Path | None = None,
    shrink_s: int | None = None,
    unmonitored: tuple[str, ...] = (),
) -> dict[str, Result]:
    """Runs `tests` on the host in `out`, or all tests if `tests` is None.

    If `peers` is given, every second node of a simulated cluster runs on that host
    instead. `shrink_s` overrides shrink_timeout_s(). `unmonitored` names the protocol
    monitors to disable.
    """
    chosen = list(lab.suites) if tests is None else list(tests)
    if shrink_s is None:
        shrink_s = shrink_timeout_s(lab)

    clear_results(out)
    for suite in SUITES:
        names = [name for name in chosen if lab.suites.get(name) == suite]
        if not names:
            continue
        run_judge(
            lab,
            suite,
            out,
            f"--seed={seed}",
            f"--shrink-s={shrink_s}",
            "--gtest_filter=" + ":".join(names),
            *([f"--case={case}"] if case is not None else []),
            *([f"--direct={explorer}"] if explorer is not None else []),
            *([f"--peers={peers}"] if peers is not None else []),
            *([f"--nemesis={nemesis}"] if nemesis is not None else []),
            *(f"--unmonitored={name}" for name in unmonitored),
        )
    return read_results(out)
