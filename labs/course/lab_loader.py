"""Finds, parses and validates the lab.toml files.

Every rule about that file is enforced here. The judge reads only files that have passed
these checks, and make and the shell scripts read the output of lab_facts.py.
"""

import re
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace
from functools import cache
from pathlib import Path
from typing import Any

from labs.course.errors import UserError
from labs.course.lab import (
    DEFAULT_HARM_SHARE,
    EDITION,
    ROOT,
    SUITES,
    TRACKS,
    Lab,
    Limits,
    Part,
    Program,
    Proof,
    Test,
    latest_name,
)
from labs.course.toml_reader import MAX_INTEGER, Reader, read_toml

HISTORY = "history.toml"

# The keys of each table.
_TOP_KEYS = """id slug title handout files needs store harm_share limits proof measures
    program part test""".split()
_PART_KEYS = "id name title anchor points files standalone core after optional".split()
_TEST_KEYS = "name part suite weight points hint core robustness real".split()
# Additional keys in the files that the kit generates for packages and the autograder.
_GENERATED_TOP_KEYS = "track given edition self_study side_trips step".split()
_GENERATED_PART_KEYS = ("hidden_points",)
_GENERATED_TEST_KEYS = ("retired", "step")

# The allowed values and the reserved names for a [[program]]. They correspond
# to the tables in labs/framework/base/programs.c.
PROTOCOLS = ("own", "register", "versions")
GUARANTEES = ("none", "no-invented-values", "safe", "linearizable", "no-lost-writes")
KIT_PROGRAMS = "ring register masking vclock dvv dynamo failure ping".split()

_JUDGE_LIMITS = ("hang_s", "heap_mb", "output_kb")
_MAX_JUDGE_LIMIT = 2**20  # larger values could overflow the judge's arithmetic
# IDs and file names become words in makefiles and shell commands.
_PLAIN_NAME = re.compile(r"\w[\w.+-]*")


def lab_paths(root: Path = ROOT) -> list[Path]:
    return sorted(root.glob("labs/*/lab.toml"))


def id_of(path: Path) -> str:
    """Returns the ID of one of the kit's labs without parsing its lab.toml."""
    return path.parent.name.split("-")[0]


def find_lab(name: str, root: Path = ROOT) -> Path:
    """Returns the path of a lab.toml, given a lab ID ("lab1"), folder name or path."""
    path = Path(name)
    if path.is_file():
        return path.resolve()
    if (path / "lab.toml").is_file():
        return (path / "lab.toml").resolve()
    found = [p for p in lab_paths(root) if name in (id_of(p), p.parent.name)]
    if len(found) == 1:
        return found[0]
    available = ", ".join(each.parent.name for each in lab_paths(root))
    raise UserError(f"there is no lab {name!r}; available labs: {available or 'none'}")


def read_points(path: Path, table: Any) -> Iterator[Test]:
    """Reads tables of the form [PART.SUITE], which have one line for each test."""
    for part, suites in Reader(path, "[points]", table).table.items():
        for suite, points in Reader(path, f"part {part}", suites).table.items():
            reader = Reader(path, f"{suite} in part {part}", points)
            if suite not in SUITES:
                raise reader.error("is not a suite; use public or hidden")
            for name in points:
                yield Test(name, part, suite, Reader(path, name, points).points(name))


def load_lab(path: Path) -> Lab:
    """Loads and validates a lab.toml. Raises UserError if the file is invalid."""
    lab = parse_lab(path, read_toml(path))
    if (path.parent.parent / "framework").is_dir():
        _check_place_in_kit(lab)
    return lab


def _check_place_in_kit(lab: Lab) -> None:
    """Checks that a lab matches its folder's name, and reuses no program name of an
    earlier lab."""
    for key, name in {"id": id_of(lab.path), "slug": lab.home.name}.items():
        if getattr(lab, key) != name:
            raise UserError(f'{lab.path}: the folder name requires {key} = "{name}"')
    owners: dict[str, str] = {}
    for path in lab_paths(lab.root) if lab.programs else ():
        if path < lab.path:
            with suppress(UserError):  # that lab's own commands report its mistake
                programs = parse_lab(path, read_toml(path)).programs
                owners |= {program.name: id_of(path) for program in programs}
    for name in (program.name for program in lab.programs if program.name in owners):
        raise UserError(
            f"{lab.path}: {owners[name]} already has a program named {name!r}; choose "
            "another name"
        )


def parse_lab(path: Path, table: dict[str, Any]) -> Lab:
    """Parses and validates a table that was read from `path`."""
    top = Reader(path, "the file", table)
    top.check_keys(_TOP_KEYS, _GENERATED_TOP_KEYS)
    files, needs = top.texts("files"), top.texts("needs")
    if not files:
        raise top.error('needs files = ["name.c", ...]')
    for name in (*files, *needs):
        if not _PLAIN_NAME.fullmatch(name):
            raise top.error(f"lists {name!r}; use plain file names, such as ring.c")
    if len({*files, *needs}) != len(files) + len(needs):
        raise top.error("lists the same file twice in files and needs")
    parts = _parts(top, files + needs)
    _check_steps(top, parts)
    renamed, changes = _former_tests(path, top.text("slug"))
    tests = [
        replace(test, **changes[test.name]) if test.name in changes else test
        for test in _tests(top, parts, renamed)
    ]
    return Lab(
        path=path,
        id=_word(top, "id"),
        slug=_word(top, "slug"),
        title=top.text("title"),
        files=files,
        needs=needs,
        handout=top.text("handout", ""),
        limits=_limits(Reader(path, "[limits]", table.get("limits", {}))),
        proof=_proof(Reader(path, "[proof]", table.get("proof", {})), files[0]),
        parts=tuple(parts),
        tests=tuple(tests),
        by_name={test.name: test for test in tests},
        renamed=renamed,
        track=top.choice("track", TRACKS, "full"),
        given=top.names("given", needs),
        store=_word(top, "store") if top.text("store", "") else "",
        harm_share=top.fraction("harm_share", DEFAULT_HARM_SHARE),
        edition=top.count("edition", EDITION),
        self_study=top.flag("self_study", False),
        programs=_programs(top),
        measures=_measures(Reader(path, "[measures]", table.get("measures", {}))),
    ).with_divided_points()


def former_names(path: Path, table: dict[str, Any]) -> dict[str, str | None]:
    """Maps the former names in a history table to their replacements, or to None for
    deleted tests. The table's other keys have no dot."""
    reader = Reader(path, "the file", table)
    names = (key for key in table if "." in key)
    return {old: None if table[old] is False else reader.text(old) for old in names}


def _former_tests(path: Path, slug: str) -> tuple[dict[str, str], dict[str, Any]]:
    """Returns the lab's renamed tests, and the fields to update for tests that were
    deleted or made public. An instructor's copy of a lab.toml uses the kit's table."""
    candidates = (path.with_name(HISTORY), ROOT / "labs" / slug / HISTORY)
    file = next(filter(Path.is_file, candidates), None)
    if file is None:
        return {}, {}
    table = read_toml(file)
    renamed: dict[str, str] = {}
    published = Reader(file, "the file", table).texts("published")
    changes: dict[str, Any] = {name: {"suite": "public"} for name in published}
    for old, new in former_names(file, table).items():
        if new is None:
            changes[old] = {"retired": True}
        else:
            renamed[old] = new
    return renamed, changes


def _word(reader: Reader, key: str) -> str:
    word = reader.text(key)
    if not _PLAIN_NAME.fullmatch(word):
        raise reader.error(f"needs {key} to be one word, not {word!r}")
    return word


def _limits(reader: Reader) -> Limits:
    if "harm_share" in reader.table:
        raise reader.error("cannot contain harm_share; move it above the first table")
    reader.check_keys(Limits.__dataclass_fields__)
    values = {}
    for key, default in vars(Limits()).items():
        minimum = 0 if key == "shrink_s" else 1
        maximum = _MAX_JUDGE_LIMIT if key in _JUDGE_LIMITS else MAX_INTEGER
        values[key] = reader.count(key, default, minimum, maximum)
    return Limits(**values)


def _programs(top: Reader) -> tuple[Program, ...]:
    programs: dict[str, Program] = {}
    for reader in top.tables("program"):
        reader.check_keys(Program.__dataclass_fields__)
        name = reader.text("name")
        if not re.fullmatch("[a-z][a-z0-9_]*", name):
            raise reader.error(f"needs a name of one lowercase word, not {name!r}")
        if name in KIT_PROGRAMS:
            raise reader.error(f"reuses the name {name!r} of one of the kit's programs")
        if name in programs:
            raise reader.error(f"reuses the name {name!r} of an earlier program")
        for value in reader.texts("reports"):
            if not re.fullmatch("[a-z][a-z0-9_]*", value):
                raise reader.error(
                    f"must list lowercase identifiers in reports, not {value!r}"
                )
        programs[name] = Program(
            name,
            reader.choice("protocol", PROTOCOLS, Program.protocol),
            reader.choice("guarantee", GUARANTEES, Program.guarantee),
            reader.texts("reports"),
        )
    return tuple(programs.values())


def _measures(reader: Reader) -> dict[str, str]:
    return {name: reader.text(name) for name in reader.table}


def _proof(reader: Reader, first_file: str) -> Proof:
    reader.check_keys(Proof.__dataclass_fields__)
    return Proof(
        reader.text("file", first_file),
        reader.count("repeats", Proof.repeats),
        reader.text("mistake", ""),
        reader.texts("explored"),
    )


def _check_steps(top: Reader, parts: list[Part]) -> None:
    """Checks a package's order of work, which only the judge reads."""
    top.names("side_trips", [part.name for part in parts])
    for reader in top.tables("step"):
        reader.check_keys(("anchor", "rules"))
        reader.text("anchor")
        reader.texts("rules")


def _parts(top: Reader, files: tuple[str, ...]) -> list[Part]:
    parts: list[Part] = []
    readers = top.tables("part")
    for reader in readers:
        reader.check_keys(_PART_KEYS, _GENERATED_PART_KEYS)
        reader.other_points("hidden_points", "of its hidden tests")  # for the judge
        core = reader.flag("core", True)
        after = reader.table.get("after", [])
        before = [part.id for part in parts]
        if not isinstance(after, list) or not all(each in before for each in after):
            raise reader.error(
                'must give after as ["A", ...], listing only earlier parts'
            )
        part = Part(
            _word(reader, "id"),
            reader.text("title"),
            reader.text("anchor", ""),
            core,
            tuple(after),
            reader.points() if "points" in readers[0].table | reader.table else None,
            reader.flag("optional", False),
            reader.text("name", ""),
            reader.names("files", files),
            reader.flag("standalone", False),
        )
        if part.standalone and not part.files:
            raise reader.error('is standalone, so it needs files = ["name.c", ...]')
        if any(part.id == other.id for other in parts):
            raise reader.error(f"reuses the id {part.id!r} of an earlier part")
        if part.name != part.id:
            if not re.fullmatch("[a-z][a-z0-9]+", part.name) or part.name == "all":
                raise reader.error('needs a name of one lowercase word, except "all"')
            if any(part.name in (other.name, other.id.lower()) for other in parts):
                raise reader.error(f"reuses the name {part.name!r} of an earlier part")
        if parts and part.weight and not parts[0].weight:
            raise reader.error("has points, so every other part needs points too")
        parts.append(part)
    if not parts:
        raise UserError(f"{top.path}: there is no [[part]]")
    return parts


def _with_worth(test: Test, reader: Reader, weighted: bool) -> Test:
    """Reads a test's weight, or its points if the lab's parts have none."""
    if not weighted:
        if "weight" in reader.table:
            raise reader.error("cannot have a weight, because its part has no points")
        core = reader.other_points("core", "on the core track")
        return replace(test, points=reader.points(), core=core)
    if "points" in reader.table:
        raise reader.error("cannot have points, because its part does; use weight")
    on_core = reader.flag("core", not test.robustness)
    return replace(test, weight=reader.points("weight", 1), core=None if on_core else 0)


def _tests(top: Reader, parts: list[Part], renamed: dict[str, str]) -> list[Test]:
    tests: list[Test] = []
    seen: set[str] = set()
    weighted = parts[0].weight is not None
    for reader in top.tables("test"):
        if "name" in reader.table:
            reader.where = f"test {reader.text('name')}"
        reader.check_keys(_TEST_KEYS, _GENERATED_TEST_KEYS)
        name = latest_name(reader.text("name"), renamed)
        test = Test(
            name,
            reader.text("part"),
            reader.choice("suite", SUITES, None),
            points=0,
            hint=reader.text("hint", ""),
            robustness=reader.flag("robustness", False),
            retired=reader.flag("retired", False),
            real=reader.flag("real", False) if "real" in reader.table else None,
        )
        reader.text("step", "")  # only the judge reads it
        test = _with_worth(test, reader, weighted)
        if name in seen:
            raise reader.error("is listed twice, so it would count twice")
        if not re.fullmatch(r"\w+\.[\w.]+", name, re.ASCII):
            raise reader.error("must have a name of the form Suite.Name")
        if test.part not in (part.id for part in parts):
            raise reader.error(
                f"refers to part {test.part!r}, which no [[part]] defines"
            )
        if test.suite == "hidden" and not test.hint.strip():
            raise reader.error("is hidden and needs a hint for the students")
        seen.add(name)
        tests.append(test)
    if not tests:
        raise UserError(f"{top.path}: no tests are listed; add test = [...]")
    return tests


_load_cached = cache(load_lab)


def _try_labs(root: Path) -> Iterator[tuple[Path, Lab | UserError]]:
    for path in lab_paths(root):
        try:
            yield path, _load_cached(path) if root == ROOT else load_lab(path)
        except UserError as error:
            yield path, error


def all_labs(root: Path = ROOT) -> list[Lab]:
    """Returns a kit's valid labs, so that a mistake in one lab does not stop the
    others. The running kit's labs are loaded only once."""
    return [lab for _, lab in _try_labs(root) if isinstance(lab, Lab)]


def invalid_labs(root: Path = ROOT) -> dict[str, UserError]:
    """Returns the error of each lab that all_labs() omits, by lab ID."""
    return {id_of(path): e for path, e in _try_labs(root) if isinstance(e, UserError)}


def lab_of(name: str) -> Lab:
    """Returns the lab whose ID is the prefix of `name`, such as lab1 for
    "lab1-close-leaks"."""
    return _load_cached(find_lab(name.split("-")[0]))


def store_of(lab: Lab) -> Lab:
    """Returns the lab that provides the store for the clusters of `lab`."""
    return load_lab(find_lab(lab.store, lab.root))
