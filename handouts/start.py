"""Implements `make start`: creates or updates a self-learner's working folder."""

from __future__ import annotations

import argparse
import os
import platform
import shlex
import subprocess
import sys
import tempfile
from pathlib import Path

from handouts import build
from handouts.tools import package
from labs.course import syllabus
from labs.course.errors import UserError
from labs.course.lab import ROOT, Lab, all_labs

SCRIPTS = ROOT / "labs/framework/scripts"
MARKER = ".self-study"
NEXT_STEPS = """
Your folder is ready, and your files are in its starter/ folder. Open the first handout
in a browser:

    {handout}

Then run the tests, which name the first function to write:

    cd {folder}
    make test-{lab}
"""


def claim(folder: Path) -> None:
    """Creates the working folder. Fails if it exists and contains unrelated files."""
    if not (folder / MARKER).exists():
        if folder.exists() and (not folder.is_dir() or any(folder.iterdir())):
            raise UserError(
                f"{folder} already exists, and was not created by make start; choose "
                "another folder with DIR=path"
            )
        folder.mkdir(parents=True, exist_ok=True)
        (folder / MARKER).write_text("make start may update this folder.\n", "utf-8")


def add(lab: Lab, folder: Path) -> None:
    with tempfile.TemporaryDirectory() as scratch:
        page = build.build_html(lab, Path(scratch))
        generated = build.package_documents(lab, page)
        generated |= package.compiled(lab, ROOT / "build", platform.machine())
        archive = package.write(lab, generated, Path(scratch))
        subprocess.run(["sh", SCRIPTS / "add-lab.sh", archive], cwd=folder, check=True)


def fill(folder: Path) -> None:
    labs = [syllabus.chosen(lab, syllabus.Syllabus("core")) for lab in all_labs()]
    print(f"Writing {len(labs)} labs to {folder}.", flush=True)
    for lab in reversed(labs):  # the last lab to be added becomes the current one
        add(lab, folder)
    # Force a rebuild, even if an update has not changed the first lab's package.
    (folder / "build/packed").unlink(missing_ok=True)
    set_up = ["sh", str(SCRIPTS / "after-unpack.sh"), "build"]
    subprocess.run(set_up, cwd=folder, check=True, stdout=subprocess.DEVNULL)
    first = labs[0].id
    handout = (folder / f"handouts/{first}.html").resolve().as_uri()
    print(
        NEXT_STEPS.format(handout=handout, folder=shlex.quote(str(folder)), lab=first)
    )


def main(arguments: list[str]) -> int:
    parser = argparse.ArgumentParser(prog="python3 -m handouts.start")
    parser.add_argument("--folder", default="my-labs")
    parser.add_argument("--claim", action="store_true", help="only create the folder")
    given = parser.parse_args(arguments)
    folder = Path(os.path.expanduser(given.folder))
    try:
        claim(folder)
        if not given.claim:
            fill(folder)
    except (UserError, OSError, subprocess.CalledProcessError) as error:
        print(f"start: {str(error).rstrip('.')}.", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
