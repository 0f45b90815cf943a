"""Collects the files of an export, and writes them without overwriting anything."""

import re
import textwrap
from contextlib import ExitStack
from pathlib import Path

from labs.course.errors import UserError
from labs.course.lab import C_STANDARD
from labs.framework.export import build_rules, course_text, readme
from labs.framework.export.modules import Modules
from labs.framework.export.quorums import Quorums
from labs.framework.export.scorecard import Scorecard
from labs.framework.export.stores import FRAMEWORK, Choice, Store, Workspace

PACKAGES = (
    "gcc libc6-dev make libuv1-dev liblmdb-dev libssl-dev libmsgpuck-dev uthash-dev "
    "redis-tools"
)
KIT_FOLDERS = ("base", "env", "lib", "runtime", "store", "wire")
TEMPLATE_PATHS = {
    "gitignore": ".gitignore",
    "gitattributes": ".gitattributes",
    "main.c": "kit/main.c",
}


def _kit(store: Store) -> dict[str, bytes]:
    paths = {
        f"kit/{folder}/{path.name}": path
        for folder in KIT_FOLDERS
        for path in (FRAMEWORK / folder).glob("*.[ch]")
    }
    del paths["kit/runtime/main.c"]  # it links the programs of all labs
    paths["kit/runtime/machines.md"] = FRAMEWORK / "runtime/machines.md"
    libc = FRAMEWORK.glob("host/compile/libc/*.h")
    paths |= {f"kit/libc/{path.name}": path for path in libc}
    paths |= {f"kit/node/{path.name}": path for path in store.node_files}
    for path in Path("labs/include").glob("*/*"):
        if path.suffix in (".h", ".def"):
            paths[f"kit/{path.relative_to('labs')}"] = path
    return {name: path.read_bytes() for name, path in paths.items()}


def _quorums(store: Store, card: Scorecard | None) -> Quorums:
    if card:
        return card.quorums
    return Quorums(3, 2, 2) if store.is_replicated else Quorums(1, 1, 1)


def _from_templates(values: dict[str, str], *, pages: bool) -> dict[str, bytes]:
    """Fills in either the Markdown templates, or all the others."""
    files = {}
    for path in FRAMEWORK.glob("export/template/*.in"):
        if path.name.endswith(".md.in") == pages:
            text = re.sub("@([A-Z]+)@", lambda m: values[m[1]], path.read_text("utf-8"))
            files[TEMPLATE_PATHS.get(path.stem, path.stem)] = text.encode()
    return files


def code(store: Store, modules: Modules, card: Scorecard | None) -> dict[str, bytes]:
    """Returns the files that are needed to build and run the store."""
    kit, quorums = _kit(store), _quorums(store, card)
    values = {
        "PROGRAM": store.program,
        "STANDARD": C_STANDARD.read_text("utf-8").strip(),
        "SYMBOL": store.symbol,
        "QUORUMS": quorums.settings if card else f"n {quorums.n}",
    }
    files = course_text.for_visitors(kit | modules.files)
    files |= _from_templates(values, pages=False)
    kit["kit/main.c"] = files["kit/main.c"]
    return files | build_rules.build_files(modules, kit)


def documents(
    work: Workspace,
    choice: Choice,
    modules: Modules,
    card: Scorecard | None,
    code_files: dict[str, bytes],
    transcript: str,
) -> dict[str, bytes]:
    store = choice.store
    credits, diagram = readme.credits(work, choice, modules, code_files)
    values = readme.features(store, _quorums(store, card), modules) | {
        "PROGRAM": store.program,
        "REPLICAS": str(_quorums(store, None).n),
        "SUMMARY": textwrap.fill(store.summary, 100),
        "CREDITS": credits,
        "DEMO": readme.demo(transcript),
        "SCORECARD": card.section if card else "",
        "PACKAGES": PACKAGES + " libbsd-dev" * build_rules.needs_libbsd(modules),
    }
    files = _from_templates(values, pages=True) | {readme.DIAGRAM: diagram.encode()}
    if card:
        files["scorecard.svg"] = card.picture
    holders = rb"\g<0>, and the author of src/ and extras/"
    files["LICENSE"] = re.sub(
        rb"(?m)^Copyright.*", holders, Path("LICENSE").read_bytes()
    )
    return files


def check_destination(work: Workspace, folder: Path) -> None:
    for reserved in (work.build, Path("labs"), Path("tests")):
        if folder.resolve().is_relative_to(reserved.resolve()):
            raise UserError(
                f"make may move or delete the files in {reserved}/; choose another DIR"
            )
    if folder.exists() and (
        not folder.is_dir() or any(path.name != ".git" for path in folder.iterdir())
    ):
        raise UserError(
            f"{folder} already exists, and an export never overwrites files; set DIR "
            "to a new or empty folder"
        )


def write(folder: Path, files: dict[str, bytes]) -> None:
    """If writing fails, removes what was created, so that the command can be rerun."""
    with ExitStack() as undo:
        for name, data in files.items():
            path = folder / name
            for parent in reversed(path.parents):
                if not parent.is_dir():
                    parent.mkdir()
                    undo.callback(parent.rmdir)
            with path.open("xb") as file:
                undo.callback(path.unlink)
                file.write(data)
        undo.pop_all()
