"""Builds a lab's files into a host and has the judges of the lab look at it.

Used by the tests of the mutants and of the alternatives. Everything made lies
in build/, nothing is written beside the sources.
"""

from __future__ import annotations

import fcntl
import hashlib
import json
import os
import re
import shutil
import subprocess
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from functools import cache
from pathlib import Path

from labs.course.lab import ROOT, SUITES, Lab, lab_of
from labs.course.merged_source import whole
from tests.solutions.mutants.schedule import count_events

KIT = ROOT / "build" / "kit"
JUDGES = ROOT / "build" / "judge"
HOSTS = ROOT / "build" / "hosts" / "solution"  # as `make ready` builds them
# As `make test-more` says: also what `make test` leaves out for the time it takes.
THOROUGH = os.environ.get("THOROUGH") == "1"
WORK = ROOT / "build" / "mutants"
# The reference, with one file for each of a lab's, as students have them.
REFERENCE = WORK / "solution"
HERE = Path(__file__).resolve().parent
SEED = "0x1"  # fixed: a run of the tests today is the run of tomorrow
# Seconds for making a failure simpler, where nobody asks how short it became. It is
# asked of lab 2 (test_failures_of_clusters_are_short), which has as many as a student.
SHRINK_S = {"lab2": 20}


def shrink_timeout_s(lab: Lab) -> int:
    return SHRINK_S.get(lab.id, 1) if THOROUGH else 0


@dataclass(frozen=True)
class Result:
    """How one graded test ended, as the judge wrote it."""

    test: str
    verdict: str
    kind: str
    message: str
    events: int | None  # of the run in which it failed; None: it ran no cluster


def judge_of(lab: Lab, suite: str) -> Path:
    return JUDGES / f"{lab.id}-{suite}"


def explorer_of(lab: Lab) -> Path:
    """What a student's objects are linked with to explore; not all labs have it."""
    return JUDGES / f"{lab.id}-direct.o"


def world_tests(lab: Lab, suite: str, real: bool = False) -> dict[str, str]:
    """The source code of each test that only runs a simulated cluster, by name. With
    `real`, the tests on real processes are included."""
    macros = "WORLD|SCHEDULES|REAL" if real else "WORLD|SCHEDULES"
    found = {}
    for path in sorted((ROOT / "tests" / lab.slug).glob(f"*{suite}_test.cc")):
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
    """Stops with the mend where the kit or a judge has not been made."""
    for made in (KIT / "build-host.sh", *(judge_of(lab, suite) for suite in SUITES)):
        if not made.exists():
            raise FileNotFoundError(
                f"{made.relative_to(ROOT)} is missing; run 'make kit judges' first."
            )


def fingerprint(lab: Lab) -> str:
    """Changes when the kit, a judge, the lab or the machinery here does, but not when
    they are built again or copied to another place."""
    digest = hashlib.sha256(lab.path.read_bytes())
    for part in sorted(HERE.glob("*.py")):
        if not part.name.startswith("test_"):
            digest.update(part.read_bytes())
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
    """The reference's file of this name."""
    path, text = REFERENCE / name, reference_text(name)
    if not path.exists() or path.read_text("utf-8") != text:
        path.parent.mkdir(parents=True, exist_ok=True)
        part = path.with_suffix(f".{os.getpid()}")  # others may read the file
        part.write_text(text, "utf-8")
        part.rename(path)
    return path


def sources(lab: Lab, folder: Path) -> list[Path]:
    """What a host is built from: the folder's files, else the reference's."""
    paths = []
    for name in lab.sources:
        own = folder / name
        paths.append(own if own.exists() else reference(name))
    return paths


@contextmanager
def file_lock(path: Path) -> Iterator[None]:
    """Among several workers one builds, the others wait for it."""
    path.parent.mkdir(parents=True, exist_ok=True)
    with path.open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        yield


def run_build_script(
    lab: Lab,
    files: Iterable[Path],
    out: Path,
    kit: Path = KIT,
    beside: Path | None = None,
) -> tuple[int, str]:
    """build-host.sh's exit code, and what it said. It reuses the objects that hosts in
    the folder `beside` have of the same files."""
    done = subprocess.run(
        ["sh", kit / "build-host.sh", kit, out, lab.id, *files],
        cwd=ROOT,
        env={**os.environ, "BESIDE": str(beside or "")},
        capture_output=True,
        text=True,
        errors="replace",
    )
    return done.returncode, done.stdout + done.stderr


@cache
def reference_objects(lab_id: str) -> Path:
    """Where the reference has been built; build-host.sh sees whether it is up to
    date."""
    lab = lab_of(lab_id)
    out = WORK / "references" / lab_id
    with file_lock(out / "lock"):
        code, said = run_build_script(
            lab, sources(lab, out / "nothing"), out, beside=out.parent
        )
    assert code == 0, said
    return out


def build(
    lab: Lab, folder: Path, out: Path, beside: Path | None = None
) -> tuple[int, str]:
    """Builds a host as a student's is built: the exit code, and what was said.

    Most of its files are the reference's. Those are compiled once for all, and
    build-host.sh, which goes by what an object was made from, takes them as its own.
    """
    reference = reference_objects(lab.id)
    objects = out / "compiled"
    objects.mkdir(parents=True, exist_ok=True)
    for path in sources(lab, folder):
        if path.parent != REFERENCE:
            continue
        for made in (reference / "compiled").glob(f"{path.stem}.o*"):
            if made.suffix in (".d", ".from"):
                text = made.read_text().replace(str(reference), str(out))
                (objects / made.name).write_text(text)
            else:
                shutil.copy2(made, objects / made.name)
        # And what it links, which is newer than that.
        linked = f"{path.stem}.o"
        shutil.copy2(reference / linked, out / linked)
    return run_build_script(lab, sources(lab, folder), out, beside=beside)


def link_explorer(lab: Lab, out: Path) -> Path:
    """The program that explores, as the Makefile's rule %-direct links it."""
    if not explorer_of(lab).exists():
        raise FileNotFoundError(
            f"{explorer_of(lab).relative_to(ROOT)} is missing; run 'make ready' first."
        )
    objects: list[Path] = [explorer_of(lab), ROOT / "build/judge/harness/runner/main.o"]
    objects += map(Path, (out / "objects").read_text().split())
    ours = KIT.glob(f"obj/{lab.id}-*/*.o")
    objects += sorted(path for path in ours if not path.name.startswith("calls"))
    libraries = ["-lgmock", "-lgtest", "-lcrypto", "-lmsgpuck", "-lpthread"]
    command: list[str | Path] = ["g++", "-fsanitize=address,undefined"]
    command += ["-Wl,--strip-debug"]
    if shutil.which("ld.gold"):  # faster, but not a part of Debian 13's binutils
        command += ["-fuse-ld=gold"]
    subprocess.run([*command, "-o", out / "direct", *objects, *libraries], check=True)
    return out / "direct"


def clear_results(out: Path) -> None:
    """So that what is read next is of the judges that run next."""
    (out / "results.jsonl").unlink(missing_ok=True)
    shutil.rmtree(out / "steps", ignore_errors=True)


def run_judge(lab: Lab, suite: str, out: Path, *flags: str) -> None:
    """One judge on the host in `out`; it adds to the results there."""
    done = subprocess.run(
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
    if done.returncode not in (0, 1):
        raise RuntimeError(
            f"{judge_of(lab, suite).name} broke (exit {done.returncode}):\n"
            + done.stdout[-2000:]
            + done.stderr[-2000:]
        )


def read_results(out: Path) -> dict[str, Result]:
    """What judges have written since the results were forgotten."""
    lines = (out / "results.jsonl").read_text().splitlines()
    return {
        line["test"]: Result(
            line["test"],
            line["verdict"],
            line["kind"],
            line["message"],
            count_events(out / "steps" / f"{line['test']}.jsonl"),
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
) -> dict[str, Result]:
    """Runs tests (None: all) on the host in `out`; in worlds every second node on
    the host `peers`, if there is one. `shrink_s`: instead of shrink_timeout_s()."""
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
        )
    return read_results(out)
