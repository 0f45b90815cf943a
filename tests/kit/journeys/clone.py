"""Gives an end-to-end test its own clone of the kit, and a shell to run commands in."""

import os
import platform
import shutil
import sys
from pathlib import Path

from tests.support import ROOT, git, minimal_environment, run

OTHER_MACHINE = "aarch64" if platform.machine() == "x86_64" else "x86_64"
# A conda environment has no static libraries.
IS_PORTABLE = not os.path.isdir(f"{sys.prefix}/conda-meta")


def clean_clone(folder: Path) -> Path:
    """Copies the files that a commit of the working tree would contain."""
    for name in git(ROOT, "ls-files", "-co", "--exclude-standard").splitlines():
        if (ROOT / name).exists():
            (folder / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy2(ROOT / name, folder / name, follow_symlinks=False)
    return folder


def install_broken_cross_compiler(kit: Path) -> None:
    """Makes `make handout` skip the build for the other architecture, which would take
    minutes."""
    cross = kit / "build/cross" / OTHER_MACHINE
    (cross / "bin").mkdir(parents=True)
    shutil.copy(kit / "handouts/tools/cross-compiler.sh", cross / "tools")
    for name in ("gcc", "g++"):
        (cross / "bin" / name).symlink_to(shutil.which("false") or "/bin/false")


def check_programs(folder: Path, machine: str) -> None:
    """The programs in a student's folder must run without this machine's libraries."""
    for name in ("lab1-public", "lab2-public", "trace-tool", "dynamo-cluster"):
        program = folder.with_name(name)  # make also runs an executable copy
        shutil.copy(folder / "labs/judges" / machine / name, program)
        program.chmod(0o755)
        assert "INTERP" not in run("readelf", "-l", program)
        emulator = [f"qemu-{machine}"] * (machine == OTHER_MACHINE)
        assert run(*emulator, program, "--version").startswith("dynamo-labs ")


class Shell:
    """Runs command lines, and keeps the working directory and PATH between them."""

    def __init__(self, home: Path, folder: Path, **variables: str) -> None:
        self.home, self.folder = home, folder
        # As in the rest of `make test`, students' tests run with a fixed seed.
        self.environment = minimal_environment(HOME=str(home), SEED="0x1", **variables)

    def __call__(self, line: str, status: int | None = 0) -> str:
        script = f"""trap 'printf "%s\\n" "$PWD" "$PATH" >~/.state' EXIT\n{line}"""
        print(f"$ {line}")
        output = run(
            "sh", "-c", script, cwd=self.folder, env=self.environment, status=status
        )
        print(output)
        folder, self.environment["PATH"] = (
            (self.home / ".state").read_text().splitlines()
        )
        self.folder = Path(folder)
        return output
