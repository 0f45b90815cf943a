"""Packages the Gradescope autograder and locates the submission that it grades.

After an infrastructure error, no results.json is written. Gradescope then reports an
autograder failure instead of recording a wrong score.
"""

from __future__ import annotations

import json
import os
import platform
import stat
import zipfile
from dataclasses import replace
from pathlib import Path
from typing import Sequence

from grader.common.errors import GraderError
from grader.common.students import Source, Student, safe_name
from grader.results.version import GIVEN_SEED
from labs.course import prebuilt_judges
from labs.course.lab import ROOT, SUITES, Lab, with_split
from labs.course.syllabus import lab_toml, starter_of

# ---- run_autograder ----


def submission(folder: Path) -> Source:
    """Returns the submission in the autograder's folder. The student's identity comes
    from submission_metadata.json."""
    student = Student("submission", "submission")
    try:
        users = json.loads((folder / "submission_metadata.json").read_bytes())["users"]
        name = " and ".join(str(user["name"]) for user in users) or "submission"
        email = str(users[0].get("email") or "")
        student = Student(
            name, safe_name(name), str(users[0].get("id") or ""), email, email
        )
    except (OSError, ValueError, KeyError, TypeError, IndexError, AttributeError):
        pass  # the name is used only for logging
    path = folder / "submission"
    if not path.is_dir():
        raise GraderError(
            f"{path} does not exist; this command is meant to run on Gradescope"
        )
    return Source(student, path)


# ---- Packaging ----

SETUP = """#!/bin/sh
# Runs once, as root, when Gradescope builds the image. Installs packages and builds the
# objects that submissions are linked with. The judges and the sandbox launcher are
# prebuilt, and are rebuilt only if the architecture differs from the instructor's.
set -eu
cd /autograder/source
export DEBIAN_FRONTEND=noninteractive
apt-get update
sed -n '/^\\[student\\]/,/^\\[/ { /^[a-z]/p }' labs/packages.txt |
    xargs apt-get install -y --no-install-recommends python3 python3-pytest \\
        python3-yaml python3-toml python3-libarchive-c bubblewrap
if [ -d "labs/judges/$(uname -m)" ]; then
    chmod 755 build/confine
    touch build/confine # so that make does not rebuild it
else
    rm -f build/confine
fi
mkdir -p solution # its presence enables the instructor targets in the Makefile
make kit judges reference build/confine
[ ! -d build/judge-compiled ] || mv build/judge-compiled build/judge
# Grading no longer needs the sources of the tests or the reference solution.
rm -rf tests solution labs/judges
mkdir -p build/reference # missing if the lab uses no files of earlier labs
chmod -R go-rwx build/judge build/reference
"""

RUN = """#!/bin/sh
# Gradescope runs this script as root in /autograder, once per submission.
cd /autograder/source &&
exec /usr/bin/python3 -m grader gradescope-run --lab '{labs}' --folder /autograder
"""

# The paths that the autograder needs in order to build the judges, detect an unmodified
# starter and grade submissions. The only files that files_of_package() adds from
# solution/ are those of earlier labs, for students who have no version of their own.
_INCLUDED = ("Makefile", "labs", "starter", "tests/harness", "tests/check", "grader")
_EXCLUDED = ("__pycache__", "tests/__pycache__", ".mypy_cache", ".pytest_cache")


def files_of_package(labs: Sequence[Lab], root: Path = ROOT) -> list[Path]:
    found: list[Path] = []
    needs = with_split(root / "solution", {name for lab in labs for name in lab.needs})
    slugs = {lab.slug for lab in labs}
    folders = [path.parent for path in root.glob("labs/*/lab.toml")]
    others = [folder for folder in folders if folder.name not in slugs]
    for name in (
        *_INCLUDED,
        *(f"tests/{lab.slug}" for lab in labs),
        *(f"solution/{name}" for name in sorted(needs)),
    ):
        path = root / name
        if path.is_file():
            found.append(path)
        found += sorted(
            p
            for p in path.rglob("*")
            if p.is_file()
            and not any(part in _EXCLUDED for part in p.parts)
            and (root / "grader/tests") not in p.parents
            and not any(other in p.parents for other in others)
        )
    return found


def package(
    labs: Sequence[Lab],
    out: Path,
    root: Path = ROOT,
    seed: str | None = None,
    build: Path | None = None,
) -> int:
    """Writes the autograder's zip file and returns the number of files in it.

    `seed` replaces the default grading seed (see version.py), from which each
    submission's seed is derived. `build` is the folder with the prebuilt judges and
    sandbox launcher. If it is None, the autograder builds them during setup.
    """
    files = files_of_package(labs, root)
    if not any(p.name == "Makefile" for p in files):
        raise GraderError(
            f"{root} is not a complete clone of the course kit; run this command "
            "from a clone"
        )
    content = {str(path.relative_to(root)): path.read_bytes() for path in files}
    for lab in labs:
        if lab.origin is not None:  # the customized lab replaces the original
            text = lab_toml(replace(lab, origin=None))
            content[f"labs/{lab.slug}/lab.toml"] = text.encode()
            for name in lab.files:
                content[f"starter/{name}"] = starter_of(lab, name).encode()
    executable = {
        str(path.relative_to(root)) for path in files if os.access(path, os.X_OK)
    }
    if build is not None:
        judges = [name for lab in labs for name in prebuilt_judges.judges(lab, SUITES)]
        content[prebuilt_judges.SOURCES] = prebuilt_judges.sums_of_sources(content)
        content |= prebuilt_judges.read(judges, build, platform.machine())
        content["build/confine"] = (build / "confine").read_bytes()
        executable.add("build/confine")
    temporary = out.with_name(f".{out.name}.new")
    try:
        out.parent.mkdir(parents=True, exist_ok=True)
        with zipfile.ZipFile(temporary, "w", zipfile.ZIP_DEFLATED) as archive:
            _add(archive, "setup.sh", SETUP.encode(), 0o755)
            run = RUN.format(labs=",".join(lab.id for lab in labs))
            _add(archive, "run_autograder", run.encode(), 0o755)
            if seed is not None:
                seed_path = str(GIVEN_SEED.relative_to(ROOT))
                _add(archive, seed_path, f"{seed}\n".encode(), 0o644)
            for name, data in content.items():
                _add(archive, name, data, 0o755 if name in executable else 0o644)
        os.replace(temporary, out)
    except OSError as error:
        temporary.unlink(missing_ok=True)
        raise GraderError(f"cannot write {out}: {error.strerror}") from None
    return len(content) + 2


def _add(archive: zipfile.ZipFile, name: str, data: bytes, mode: int) -> None:
    # A fixed timestamp makes the zip file reproducible.
    info = zipfile.ZipInfo(name, (1980, 1, 1, 0, 0, 0))
    info.external_attr = (stat.S_IFREG | mode) << 16
    info.compress_type = zipfile.ZIP_DEFLATED
    archive.writestr(info, data)
