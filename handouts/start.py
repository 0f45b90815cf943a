"""Implements `make start`: creates or updates a self-learner's working folder."""

import argparse
import os
import shlex
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path

from handouts import build
from handouts.tools import directives, git_repository, package
from labs.course.errors import UserError
from labs.course.file_url import page_link
from labs.course.jobs import default_jobs
from labs.course.lab import ROOT, Lab

SCRIPTS = ROOT / "labs/framework/scripts"
MARKER = ".self-study"
WHILE_WAITING = """
While the first lab compiles, open the course in a browser:

    {home_page}
"""
NEXT_STEPS = """
Your folder is ready, and your files are in its starter/ folder. Go to it first:

    cd {folder}

To start at the beginning, read this handout. The tests tell you what to write.

    {first_handout}
    make test-{first}

Or start with lab 5, which needs no earlier code. In {hours}, you will build
a shop that runs on our store and survives a day of crashes.

    {shop_handout}
    make shop DAY=stalls
"""


def claim(folder: Path) -> None:
    """Creates the working folder. Fails if it exists and contains unrelated files."""
    if not (folder / MARKER).exists():
        if folder.exists() and (not folder.is_dir() or any(folder.iterdir())):
            raise UserError(
                f"{folder} already exists, and was not created by make start; choose "
                "another folder with DIR=path"
            )
        folder.mkdir(0o700, parents=True, exist_ok=True)  # it will hold solutions
        (folder / MARKER).write_text("make start may update this folder.\n", "utf-8")


def write_package(lab: Lab, out: Path) -> Path:
    page = build.build_html(lab, out)
    return package.write(lab, build.package_documents(lab, page), out)


def run_script(folder: Path, name: str, *arguments: str) -> None:
    if subprocess.run(["sh", SCRIPTS / name, *arguments], cwd=folder).returncode != 0:
        raise UserError(
            f"{folder} is incomplete; fix the error above, and run make start again"
        )


def fill(folder: Path, labs: list[Lab]) -> None:
    print(f"Writing {len(labs)} labs to {folder}.", flush=True)
    with tempfile.TemporaryDirectory() as scratch:
        with ThreadPoolExecutor(min(len(labs), default_jobs())) as pool:
            archives = list(pool.map(partial(write_package, out=Path(scratch)), labs))
        for each in reversed(archives):  # the last lab to be added is the current one
            run_script(folder, "add-lab.sh", str(each))
    run_script(folder, "after-unpack.sh", "build", "--quiet")


def page_url(folder: Path, name: str) -> str:
    return page_link(folder / f"handouts/{name}.html", root=folder)


def compile_tests(folder: Path, lab: str) -> None:
    """Builds all that `make test-LAB` needs, except for the student's files."""
    print(WHILE_WAITING.format(home_page=page_url(folder, "index")), flush=True)
    command = ["make", "-s", f"prepare-{lab}", "remember_lab="]
    if subprocess.run(command, cwd=folder, check=False).returncode != 0:
        raise UserError(
            "the tests did not compile; fix the error above, and run make start again"
        )


def next_steps(folder: Path, labs: list[Lab]) -> str:
    shop = next(lab for lab in labs if "shop.c" in lab.files)
    return NEXT_STEPS.format(
        folder=shlex.quote(str(folder)),
        first=labs[0].id,
        first_handout=page_url(folder, labs[0].id),
        hours=directives.hours_of(shop, ""),
        shop_handout=page_url(folder, shop.id),
    )


def main(arguments: list[str]) -> int:
    parser = argparse.ArgumentParser(prog="python3 -m handouts.start")
    parser.add_argument("--folder", default="my-labs")
    parser.add_argument("--compile", action="store_true", help="compile the first lab")
    given = parser.parse_args(arguments)
    folder = Path(os.path.expanduser(given.folder))
    try:
        claim(folder)
        if "PY" in os.environ:  # see find-python.sh
            (folder / ".python").write_text(f"{sys.executable}\n", "utf-8")
        labs = build.self_study_labs()
        fill(folder, labs)
        git_repository.create(folder)
        if given.compile:
            compile_tests(folder, labs[0].id)
    except KeyboardInterrupt:
        print("\nRun make start again to continue.", file=sys.stderr)
        return 130
    except (UserError, OSError, subprocess.CalledProcessError) as error:
        print(f"start: {str(error).rstrip('.')}.", file=sys.stderr)
        return 1
    print(next_steps(folder, labs))
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
