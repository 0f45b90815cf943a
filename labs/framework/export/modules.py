"""Finds the files that make up a store's modules, and their places in the export."""

import re
from dataclasses import dataclass, field
from pathlib import Path

from labs.framework.export.stores import Choice, Workspace, same_contents

INCLUDE = re.compile(rb'(?m)^([ \t]*#[ \t]*include[ \t]*)["<]([^">\n]+)[">]')


@dataclass
class Modules:
    """The keys of both dictionaries are paths in the export."""

    files: dict[str, bytes] = field(default_factory=dict)
    compiled: dict[str, Path] = field(default_factory=dict)  # the host's object files
    precompiled: list[str] = field(default_factory=list)  # module names
    flags: list[str] = field(default_factory=list)  # see build-host.sh


def _add_source(work: Workspace, modules: Modules, path: Path, own: str) -> str:
    """Adds a file and the local files that it includes, and returns its new path.
    `own` is the folder for the student's files."""
    if same_contents(path, work.provided / path.name) and "_" in path.name:
        folder = "provided"
    else:
        folder = own if path.parent == work.source else "provided"
    name = f"{folder}/{path.name}"

    def relocate(match: re.Match[bytes]) -> bytes:
        """Shortens paths such as ../labs/include/dynamo/ring.h, which the kit allows
        (see includes.sh)."""
        target = Path(match[2].decode(errors="replace"))
        homes = (path.parent, work.provided)
        local = [home / target.name for home in homes if (home / target.name).is_file()]
        group = "lib" if target.parent.name == "lib" else "dynamo"
        if Path("labs/include", group, target.name).is_file():
            if match[0].endswith(b'"') or target.parent.name == group:
                return match[1] + f'"{group}/{target.name}"'.encode()
        elif local:
            _add_source(work, modules, local[0], own)
            return match[1] + f'"{target.name}"'.encode()
        return match[0]

    if name not in modules.files:
        modules.files[name] = b""  # headers may include each other
        modules.files[name] = INCLUDE.sub(relocate, path.read_bytes())
    return name


def _add_objects(modules: Modules, module: str) -> None:
    """Prefers the objects without sanitizers, which only lab 5's package has."""
    modules.precompiled.append(module)
    for path in Path("labs/reference").glob(f"*/{module}.o"):
        machine = path.parent.name
        plain = Path("labs/judges", machine, "reference", path.name)
        chosen = plain if plain.is_file() else path
        modules.files[f"reference/{machine}/{path.name}"] = chosen.read_bytes()


def _build_host(work: Workspace, choice: Choice, out: Path) -> list[Path]:
    """Returns the sources and objects that the lab's host was linked from."""
    store, kit = choice.store, work.build / "kit"
    inputs = [work.source / f"{m}.c" for m in store.modules if m not in choice.problems]
    out.mkdir(parents=True, exist_ok=True)
    for module in (*choice.problems, *store.host_only):
        path = work.reference(module)
        if path is None:
            path = out / f"{module}.c"
            path.write_bytes(work.starter(module).read_bytes())
        inputs.append(path)
    work.run(kit / "build-host.sh", kit, out, store.lab, *inputs)
    return list(map(Path, (out / "sources").read_text("utf-8").splitlines()))


def module_of(path: Path) -> str:
    """Returns the module of a file or split file, such as ring for ring_walk.c."""
    return path.stem.partition("_")[0]


def collect(work: Workspace, choice: Choice) -> Modules:
    modules, out = Modules(), work.build / "export"
    for path in _build_host(work, choice, out):
        if module_of(path) in choice.store.host_only:
            continue
        if path.suffix == ".o":
            _add_objects(modules, path.stem)
        else:
            name = _add_source(work, modules, path, "src")
            modules.compiled[name] = out / f"compiled/{path.stem}.o"
    modules.flags = (out / "compiled/flags").read_text("utf-8").split()
    # The student's other work is included, although the node does not link it.
    for path in sorted(filter(Path.is_file, work.source.glob("*.c"))):
        module = module_of(path)
        is_lab_file = Path(f"labs/include/dynamo/{module}.h").is_file()
        if is_lab_file and f"src/{module}.c" not in modules.files:
            if work.is_started(module) and re.fullmatch(r"[\w.-]+", path.name):
                _add_source(work, modules, path, "extras")
    return modules
