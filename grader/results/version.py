"""Computes the version hashes that determine whether a stored grade is valid."""

import hashlib
import json
import os
from collections.abc import Iterable
from functools import cache
from pathlib import Path
from typing import Any

from grader import __version__
from grader.common import toolchain
from grader.common.errors import GraderError
from grader.common.options import Options
from grader.common.paths import judge_path, reference_object
from grader.results import sources
from grader.results.provenance import Provenance
from labs.course import puzzles
from labs.course.lab import ROOT, SUITES, Lab
from labs.course.starter import provided_files
from labs.course.syllabus import lab_toml
from labs.course.toml_reader import read_toml

RELEASE_HASHES = Path(__file__).with_name("release_hashes.json")
SHORT = 12  # the number of digits in a hash that people compare


@cache
def _hash(path: Path, *_: int) -> str:
    """Returns the SHA-256 of a file. The extra arguments are stat fields, which
    invalidate the cache when the file changes."""
    with open(path, "rb") as file:
        return hashlib.sha256(file.read()).hexdigest()


def file_state(path: Path | str) -> tuple[int, ...]:
    """Returns values that change whenever a file is written or replaced."""
    stat = os.stat(path)
    return stat.st_ino, stat.st_size, stat.st_mtime_ns, stat.st_ctime_ns


def file_hash(path: Path) -> str:
    return _hash(path, *file_state(path))


def _hash_files(paths: Iterable[tuple[str, Path]]) -> str:
    digest = hashlib.sha256()
    for name, path in paths:
        try:
            content = file_hash(path)
        except OSError as error:
            raise GraderError(
                f"cannot read {path} ({error.strerror}); build it with 'make kit "
                "judges reference'"
            ) from None
        digest.update(f"{name}\0{content}\n".encode("utf-8", "surrogateescape"))
    return digest.hexdigest()


# ---- Sources ----


def _hash_sources(paths: Iterable[Path]) -> str:
    return _hash_files((str(path.relative_to(ROOT)), path) for path in paths)[:SHORT]


@cache
def grader_version() -> str:
    """Returns the release number plus a hash of the code that can change a grade."""
    return f"{__version__}+{_hash_sources(sources.of_grader())}"


@cache
def _released() -> dict[str, Any]:
    """Returns the hashes that release_hashes.py recorded. An autograder has none."""
    try:
        return dict(json.loads(RELEASE_HASHES.read_bytes()))
    except (OSError, ValueError):
        return {}


@cache
def kit_hash() -> str:
    return _hash_sources(sources.of_kit())


def kit_version() -> str:
    """Returns the text that identifies this kit to people."""
    remark = "" if kit_hash() == _released().get("kit") else " (edited)"
    return f"{__version__}+{kit_hash()}{remark}"


@cache
def _source_hashes(lab_id: str) -> tuple[str, str]:
    tests, support = sources.of_tests(lab_id), sources.of_support(lab_id)
    return _hash_sources(tests), _hash_sources(support)


@cache
def _settings(path: Path, *_: int) -> str:
    """Returns the settings in a lab.toml that a class does not freeze."""
    table = read_toml(path)
    return json.dumps([table.get("limits"), table.get("program")], sort_keys=True)


def source_hashes(lab: Lab) -> dict[str, str]:
    """Returns a hash for each of the source groups in provenance.py."""
    tests, support = _source_hashes(lab.id)
    text = tests + _settings(lab.path, *file_state(lab.path))
    tests = hashlib.sha256(text.encode()).hexdigest()[:SHORT]
    return {"tests": tests, "support": support}


def _replaced_files(lab: Lab, options: Options) -> list[str]:
    named = {each.partition("=")[0] for each in options.with_reference}
    return sorted(named & set(lab.needs))


def provenance(lab: Lab, options: Options = Options()) -> Provenance:
    """Describes the grades that this kit would give. The kit need not be built."""
    hashes, released = source_hashes(lab), _released().get(lab.id, {})
    # Results store this text, so a change of its format would regrade them.
    choices = (
        f"track={lab.track} harm_share={lab.harm_share:g} total_s={options.total_s} "
        f"with_reference={','.join(_replaced_files(lab, options))}"
    )
    return Provenance(
        kit=kit_version(),
        edited=tuple(name for name in hashes if hashes[name] != released.get(name)),
        compiler=toolchain.compiler_version(),
        options=choices,
        **hashes,
    )


# ---- Built files ----


def _judges(lab: Lab, judges: Path) -> list[tuple[str, Path]]:
    return [(each, judge_path(judges, lab, each)) for each in SUITES if lab.of(each)]


def judges_hash(lab: Lab, judges: Path) -> str:
    return _hash_files(_judges(lab, judges))


def built_files(lab: Lab, options: Options) -> list[tuple[str, Path]]:
    """Returns the name and path of each build product that can change a grade."""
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
    return files


def lab_version(lab: Lab, options: Options) -> str:
    """Returns a hash of the files, programs and options that can change a grade."""
    text = lab_toml(lab) + ascii(provided_files(lab)) + ascii(source_hashes(lab))
    text += " ".join(_replaced_files(lab, options)) + str(options.total_s or "")
    text += _hash_files(built_files(lab, options))
    return hashlib.sha256(text.encode()).hexdigest()
