"""Gives an end-to-end test its own clone of the kit, and a shell to run commands in."""

import os
import shlex
import shutil
from pathlib import Path

from tests.support import ROOT, git, run

# Adding a package empties build/, so objects cannot be copied there in advance.
_CACHING_COMPILER = """#!/bin/sh
for output; do :; done
case "$*" in
*'.unit -o build/judge/'*) exec cp {root}/"$output" "$output" ;;
*'.c -o build/kit/obj/'* | *'.c -o build/judge/c/'*)
    {compiler} -E "$@" || exit # checks that the folder has all of the sources
    [ ! -f {root}/"$output" ] || exec cp {root}/"$output" "$output" ;;
*' -x c++-header '*) exec touch "$output" ;;
esac
exec {compiler} "$@"
"""


def _copy(path: Path, folder: Path) -> None:
    target = folder / path.relative_to(ROOT)
    target.parent.mkdir(parents=True, exist_ok=True)
    shutil.copy2(path, target, follow_symlinks=False)


def clean_clone(folder: Path) -> Path:
    """Copies the files that a commit of the working tree would contain."""
    for name in git(ROOT, "ls-files", "-co", "--exclude-standard").splitlines():
        if (ROOT / name).exists():
            _copy(ROOT / name, folder)
    return folder


def add_compiled_objects(clone: Path) -> None:
    """Copies the repository's objects with their timestamps, and any cross toolchain.
    Everything is still linked in the clone."""
    for pattern in ("judge/**/*.d", "kit/obj/**/*.d", "cross/*/judge/**/*.d"):
        for inputs in (ROOT / "build").glob(pattern):
            if inputs.with_suffix(".o").exists():
                for path in inputs.parent.glob(f"{inputs.stem}.*"):
                    _copy(path, clone)
    for path in ROOT.glob("build/judge/**/*.gch/*"):
        _copy(path, clone)
    for pattern in ("*/tools", "*/bin/*", "*/root/**/*.[ah]"):
        for path in (ROOT / "build/cross").glob(pattern):
            _copy(path, clone)


def compiler_cache(folder: Path) -> Path:
    """Returns a folder for PATH, whose compilers reuse the repository's objects of the
    kit and the judges. They still compile students' files."""
    folder.mkdir()
    for name in ("gcc", "g++"):
        paths = {"root": shlex.quote(str(ROOT)), "compiler": shutil.which(name)}
        (folder / name).write_text(_CACHING_COMPILER.format(**paths))
        (folder / name).chmod(0o755)
    return folder


class Shell:
    """Runs command lines, and keeps the working directory and PATH between them."""

    def __init__(self, home: Path, folder: Path) -> None:
        self.home, self.folder, self.path = home, folder, os.environ["PATH"]

    def __call__(self, line: str, status: int | None = 0) -> str:
        script = f"""trap 'printf "%s\\n" "$PWD" "$PATH" >~/.state' EXIT\n{line}"""
        # As in the rest of `make test`, students' tests run with a fixed seed.
        environment = {"HOME": str(self.home), "PATH": self.path, "SEED": "0x1"}
        print(f"$ {line}")
        output = run(
            "sh", "-c", script, cwd=self.folder, env=environment, status=status
        )
        print(output)
        folder, self.path = (self.home / ".state").read_text().splitlines()
        self.folder = Path(folder)
        return output
