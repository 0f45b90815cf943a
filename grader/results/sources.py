"""Lists the kit's source files, by their role in grading.

The lists are the same in a clone and in an installed kit, and omit files that editors
and builds leave behind.
"""

import re
from collections.abc import Iterable
from functools import cache
from pathlib import Path

from labs.course.lab import ROOT
from labs.course.toml_reader import read_toml

# Paths under grader/ whose code cannot change a grade. Everything else is hashed, so a
# new file or folder affects the version unless it is listed here.
_NOT_HASHED = (
    "__init__.py",
    "__main__.py",
    "checkoffs/",
    "cli/",
    "common/options.py",
    "common/paths.py",
    "common/working_folder.py",
    "decisions/",
    "exports/",
    "platforms/__init__.py",
    "platforms/interface.py",
    "platforms/recipients.py",
    "platforms/remote.py",
    "report/",
    "rosters/",
    "run/fork_server.py",
    "run/plan.py",
    "run/progress.py",
    "run/scheduler.py",
    "run/sharding.py",
    "run/trial_builds.py",
    "run/written_work.py",
    "scores/",
    "similarity/",
    "intake/answers_file.py",
    "migrations/",
    "packaging/",
    "results/attempt_log.py",
    "results/attempts.py",
    "results/folders.py",
    "results/input_paths.py",
    "results/json_lines.py",
    "results/reader.py",
    "results/release_hashes.py",
    "results/settings.py",
    "results/shard_log.py",
    "results/unfinished.py",
    "tests/",
)
# In a platform's package, only the module that reads downloads can change a grade.
_PLATFORM_SUPPORT = re.compile(r"platforms/\w+/(?!download\.py)")
# Modules of labs/course/ that can change a grade. They define or read the limits, and
# the starter and reference files that submissions are compared with.
_HASHED_COURSE_MODULES = (
    "c_comments.py",
    "course_file.py",
    "decoding.py",
    "frozen.py",
    "jobs.py",
    "lab.py",
    "lab_loader.py",
    "marked.py",
    "merged_source.py",
    "puzzles.py",
    "starter.py",
    "syllabus.py",
    "toml_reader.py",
)
# The folders of labs/framework/ that are compiled into the judges and the hosts.
_JUDGE_FOLDERS = """base cluster consistency env host judge launcher lib runner runtime
    scenario shop simulator store trace wire""".split()
_C_SUFFIXES = (".c", ".cc", ".h", ".def")
_SUFFIXES = (*_C_SUFFIXES, *".awk .flags .mk .py .sed .sh .syms .toml .txt".split())
_INCLUDE = re.compile(rb'(?m)^#include [<"]([\w./-]+)')
_INCLUDE_PATH = ("labs/include", "labs", "tests")


def _files(patterns: Iterable[str], suffixes: tuple[str, ...] = _SUFFIXES) -> set[Path]:
    return {
        path
        for pattern in patterns
        for path in ROOT.glob(pattern)
        if path.suffix in suffixes and not path.name.startswith((".", "test_"))
    }


@cache
def _included(path: Path) -> list[Path]:
    names = map(bytes.decode, _INCLUDE.findall(path.read_bytes()))
    return [found for name in names if (found := _locate(name, path.parent))]


@cache
def _locate(name: str, folder: Path) -> Path | None:
    candidates = folder / name, *(ROOT / each / name for each in _INCLUDE_PATH)
    return next((path.resolve() for path in candidates if path.is_file()), None)


@cache
def of_tests(lab_id: str) -> list[Path]:
    """Returns the sources of a lab's judges. Another lab's headers count only if these
    files include them."""
    own = f"tests/{lab_id}-*/**/*", f"labs/{lab_id}-*/*"
    shared = (f"labs/framework/{name}/**/*" for name in _JUDGE_FOLDERS)
    found = _files((*own, *shared), _C_SUFFIXES)
    found = {path for path in found if not path.name.startswith("figures")}
    new = found
    while new := {each for path in new for each in _included(path)} - found:
        found |= {each for each in new if each.is_relative_to(ROOT)}
        new &= found
    return sorted(found | _files([f"labs/{lab_id}-*/puzzles/*"]))


@cache
def of_support(lab_id: str) -> list[Path]:
    """Returns the other sources that can change a lab's grades."""
    tables = list(map(read_toml, ROOT.glob(f"labs/{lab_id}-*/lab.toml")))
    names = [n for t in tables for key in ("files", "needs") for n in t.get(key, ())]
    patterns = [
        f"{folder}/{Path(name).stem}{rest}"
        for folder in ("solution", "solution/provided", "starter")
        for name in names
        for rest in (".c", "_*")
    ]
    patterns.append("labs/framework/host/compile/**/*")
    return sorted({*_files(patterns), *of_grader()})


def grading_code(folder: Path) -> list[tuple[str, Path]]:
    """Returns the name and path of each source file that can change a grade."""
    return [
        (name, path)
        for path in sorted(folder.rglob("*"))
        if path.suffix in (".py", ".c", ".h", ".txt")
        and not path.name.startswith(".")
        and not (name := path.relative_to(folder).as_posix()).startswith(_NOT_HASHED)
        and not _PLATFORM_SUPPORT.match(name)
    ]


@cache
def of_grader() -> list[Path]:
    """Returns the grader's code that can change a grade."""
    names = [f"labs/course/{name}" for name in _HASHED_COURSE_MODULES]
    scripts = ("replaced-files.sh", "student-files.sh")
    names += [f"labs/framework/scripts/{name}" for name in scripts]
    names += [f"labs/framework/puzzles/{name}.py" for name in ("answer", "referee")]
    files = [path for _, path in grading_code(ROOT / "grader")]
    tables = sorted(ROOT.glob("labs/*/released_starters.txt"))
    return [*files, *(ROOT / name for name in names), *tables]


def of_kit() -> list[Path]:
    """Returns the code, tests, handouts and written questions of all labs."""
    folders = "grader labs/course labs/framework labs/include solution starter".split()
    code = _files(f"{name}/**/*" for name in (*folders, "labs/lab*", "tests/lab*"))
    texts = _files(("handouts/lab*.md", "grader/answers/lab*.md"), (".md",))
    own_tests = ROOT / "grader/tests"
    return sorted(path for path in code | texts if own_tests not in path.parents)
