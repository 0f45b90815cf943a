"""Computes the version hashes that determine whether a stored grade is valid."""

from __future__ import annotations

import hashlib
from functools import cache
from pathlib import Path
from typing import Iterable

from grader import __version__
from grader.common.errors import GraderError
from grader.common.options import Options
from grader.common.paths import judge_path, reference_object
from labs.course import puzzles
from labs.course.lab import ROOT, SUITES, Lab
from labs.course.starter import provided_files
from labs.course.syllabus import lab_toml

# Paths under grader/ whose code cannot change a grade. Everything else is hashed, so a
# new file or folder affects the version unless it is listed here.
_NOT_HASHED = (
    "__init__.py",
    "__main__.py",
    "checkoffs/",
    "cli/",
    "common/options.py",
    "common/paths.py",
    "decisions/",
    "exports/",
    "report/",
    "rosters/",
    "run/fork_server.py",
    "run/progress.py",
    "run/scheduler.py",
    "run/sharding.py",
    "run/written_work.py",
    "scores/",
    "similarity/",
    "intake/answers_file.py",
    "legacy/class_edition.py",
    "legacy/lab_copies.py",
    "legacy/migrate_options.py",
    "legacy/migrate_points.py",
    "legacy/old_starters.py",
    "packaging/",
    "results/attempt_log.py",
    "results/attempts.py",
    "results/folders.py",
    "results/json_lines.py",
    "results/reader.py",
    "results/settings.py",
    "results/shard_log.py",
    "results/unfinished.py",
    "tests/",
)
# Modules of labs/course/ that can change a grade. They define or read the limits, and
# the starter and reference files that submissions are compared with.
_HASHED_COURSE_MODULES = (
    "c_comments.py",
    "course_file.py",
    "frozen.py",
    "history.py",
    "jobs.py",
    "lab.py",
    "marked.py",
    "merged_source.py",
    "puzzles.py",
    "starter.py",
    "syllabus.py",
)


@cache
def _hash(path: Path, *_: int) -> str:
    """Returns the SHA-256 of a file. The extra arguments are stat fields, which
    invalidate the cache when the file changes."""
    with open(path, "rb") as file:
        return hashlib.sha256(file.read()).hexdigest()


def _hash_files(paths: Iterable[tuple[str, Path]]) -> str:
    digest = hashlib.sha256()
    for name, path in paths:
        try:
            stat = path.stat()
            content = _hash(
                path, stat.st_ino, stat.st_size, stat.st_mtime_ns, stat.st_ctime_ns
            )
        except OSError as error:
            raise GraderError(
                f"cannot read {path} ({error.strerror}); build it with 'make kit "
                "judges reference'"
            ) from None
        digest.update(f"{name}\0{content}\n".encode("utf-8", "surrogateescape"))
    return digest.hexdigest()


def grading_code(folder: Path) -> list[tuple[str, Path]]:
    """Returns the name and path of each source file that can change a grade."""
    return [
        (name, path)
        for path in sorted(folder.rglob("*"))
        if path.suffix in (".py", ".c", ".h", ".txt")
        and not (name := path.relative_to(folder).as_posix()).startswith(_NOT_HASHED)
    ]


@cache
def grader_version() -> str:
    """Returns the release number plus a hash of the code that can change a grade."""
    course = [f"labs/course/{name}" for name in _HASHED_COURSE_MODULES]
    scripts = ("replaced-files.sh", "student-files.sh")
    course += [f"labs/framework/scripts/{name}" for name in scripts]
    course += [f"labs/framework/puzzles/{name}.py" for name in ("answer", "referee")]
    files = grading_code(ROOT / "grader") + [(name, ROOT / name) for name in course]
    tables = sorted(ROOT.glob("labs/*/released_starters.txt"))
    code = _hash_files(files + [(path.parent.name, path) for path in tables])
    return f"{__version__}+{code[:12]}"


def _judges(lab: Lab, judges: Path) -> list[tuple[str, Path]]:
    return [(each, judge_path(judges, lab, each)) for each in SUITES if lab.of(each)]


def judges_hash(lab: Lab, judges: Path) -> str:
    return _hash_files(_judges(lab, judges))


def lab_version(lab: Lab, options: Options) -> str:
    """Returns a hash of the files, programs and options that can change a grade."""
    kit = options.kit
    if not kit.is_dir():
        raise GraderError(f"there is no kit at {kit}; build it with 'make kit'")
    files = _judges(lab, options.judges)
    files += [
        (f"reference/{name}", reference_object(options.reference, name))
        for name in lab.replaceable_files
    ]
    files += [
        (f"kit/{path.relative_to(kit)}", path)
        for path in sorted(kit.rglob("*"))
        if path.is_file()
    ]
    if tools := puzzles.grading_tools(lab):
        files += [(name, options.judges / name) for name in tools]
        files += puzzles.paths(lab).items()
    text = lab_toml(lab) + str(bool(lab.earlier_packages))
    text += ascii(provided_files(lab))
    replaced = {each.partition("=")[0] for each in options.with_reference}
    text += " ".join(sorted(replaced & set(lab.needs))) + str(options.total_s or "")
    return hashlib.sha256((text + _hash_files(files)).encode()).hexdigest()
