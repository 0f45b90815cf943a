"""Builds hosts for the tests, and spares them from compiling the same code again.

A test can reuse compiled code in two ways. The faster one copies objects whose inputs
are unchanged: copy_compiled() for a host, and copy_objects() for a folder that has a
Makefile. The other is ccache, for commands that create their own build folder, such as
`make export`. Nothing is reused unless a test asks for it.
"""

import os
import re
import shutil
import subprocess
from collections.abc import Iterable
from functools import cache
from pathlib import Path

from tests.run_folder import built_once, run_folder
from tests.support import ROOT, minimal_environment, run

KIT = ROOT / "build/kit"


def build_host(
    lab_id: str,
    files: Iterable[str | Path],
    out: str | Path,
    kit: Path = KIT,
    cwd: Path = ROOT,
    **variables: str,
) -> subprocess.CompletedProcess[str]:
    """Runs build-host.sh with additional environment variables."""
    return subprocess.run(
        ["sh", kit / "build-host.sh", kit, out, lab_id, *files],
        cwd=cwd,
        env=os.environ | variables,
        capture_output=True,
        text=True,
        errors="replace",
    )


def _remove_rules(kit: Path) -> None:
    shutil.copytree(KIT, kit, dirs_exist_ok=True)
    for name, old, new in (
        ("build-host.sh", "\n    exit 2\n", "\n"),
        ("object-rules.awk", " guards[object] >names", " >names"),
    ):
        text = (kit / name).read_text("utf-8")
        assert text.count(old) == 1, f"{name} no longer has exactly one {old!r}"
        (kit / name).write_text(text.replace(old, new), "utf-8")


def kit_without_rules() -> Path:
    """Returns a kit that does not enforce the coding rules, and that lets student code
    write to global variables and call any library function."""
    return built_once("kit-without-rules", _remove_rules)


def copy_compiled(source: Path, built: Path, out: Path) -> None:
    """Copies the objects of `source` from the host folder `built` to `out`.
    build-host.sh verifies the checksums of their inputs before it uses them."""
    (out / "compiled").mkdir(parents=True, exist_ok=True)
    for path in built.glob(f"compiled/{source.stem}.o*"):
        copy = out / path.relative_to(built)
        if path.suffix == ".from":  # starts with the path of the object
            copy.write_text(path.read_text().replace(str(built), str(out), 1))
        else:
            shutil.copy2(path, copy)
    shutil.copy2(built / f"{source.stem}.o", out)


@cache
def _sources_of(dependency_file: Path) -> list[str]:
    return re.findall(r" ((?:labs|tests)/\S+)", dependency_file.read_text("utf-8"))


def _is_up_to_date(built: Path, sources: list[str]) -> bool:
    edited = max((ROOT / name).stat().st_mtime_ns for name in sources)
    return built.exists() and built.stat().st_mtime_ns >= edited


def copy_objects(folder: Path, judges: bool = False) -> None:
    """Copies the kit's object files, and optionally the judges', from the repository to
    a clone or a student's folder. An object is copied only if it is up to date, and the
    folder has identical copies of all its sources."""

    @cache
    def is_identical(name: str) -> bool:
        ours, theirs = ROOT / name, folder / name
        if not (ours.is_file() and theirs.is_file()):
            return False
        return ours.read_bytes() == theirs.read_bytes()

    def copy(path: Path) -> None:
        target = folder / path.relative_to(ROOT)
        target.parent.mkdir(parents=True, exist_ok=True)
        shutil.copyfile(path, target)

    # Otherwise, the first make in a new package would empty build/.
    run("sh", "labs/framework/scripts/after-unpack.sh", "build", cwd=folder)
    dependency_files = list(KIT.glob("obj/**/*.d"))
    if judges:
        dependency_files += ROOT.glob("build/judge/**/*.d")
        for header in ROOT.glob("build/judge/**/*.gch/*"):
            copy(header)
    for path in dependency_files:
        built, sources = path.with_suffix(".o"), _sources_of(path)
        if all(map(is_identical, sources)) and _is_up_to_date(built, sources):
            # The object goes last, so that it is newer than its prerequisites.
            for each in filter(Path.exists, (path, path.with_suffix(".unit"), built)):
                copy(each)


def ccache_variables() -> dict[str, str]:
    """Returns the environment variables that put the run's ccache in front of gcc. The
    debug information of a cached object may refer to another test's folder."""
    return {
        "PATH": f"/usr/lib/ccache:{os.environ['PATH']}",
        "CCACHE_DIR": str(run_folder() / "ccache"),
        "CCACHE_NOHASHDIR": "1",
        # Ignore timestamps (most files were just created) and the locale (Python sets
        # it for subprocesses), so that neither causes a cache miss.
        "CCACHE_SLOPPINESS": "include_file_mtime,include_file_ctime,locale",
    }


def cached_make(folder: Path, *words: str | Path, status: int | None = 0) -> str:
    environment = minimal_environment(**ccache_variables())
    return run("make", *words, cwd=folder, env=environment, status=status)
