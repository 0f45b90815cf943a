"""Tests how students' files are linked with the library in labs/framework/lib/."""

import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest

from labs.course.lab import ROOT
from labs.course.lab_loader import lab_of
from labs.course.mutant_edits import apply_edits
from tests.builds import build_host
from tests.verdicts import workbench

pytestmark = pytest.mark.thorough

LAB = lab_of("lab2")
TEST = "Register.GetReturnsLatestPut"
REGISTER = (ROOT / "solution/register.c").read_text()
QUORUM = (ROOT / "solution/quorum.c").read_text()
WITHOUT_LIBRARY = (
    workbench.SOLUTIONS / "alternatives/lab2-list/register.c"
).read_text()


def insert(text: str, function: str, statement: str) -> str:
    """Adds a statement at the start of a function."""
    head = rf"\b{function}\([^)]*\)\n\{{"
    text, count = re.subn(head, lambda match: match[0] + statement, text)
    assert count == 1
    return text


# A quorum.c with helpers that have the names of the library's functions and tables.
SAME_NAMES = {
    "quorum": "int slice_assign(int);\nint register_protocol(void) { return 3; }\n"
    + insert(QUORUM, "quorum_decision", "assert(slice_assign(2) == 6);"),
    "quorum_helpers": "int register_protocol(void);\n"
    "int slice_assign(int n) { return n * register_protocol(); }\n",
}


def build(folder: Path, **files: str) -> tuple[int, str]:
    for name, text in files.items():
        (folder / f"{name}.c").write_text(text)
    return workbench.build(LAB, folder, folder)


def run(folder: Path) -> workbench.Result:
    return workbench.judge(LAB, folder, [TEST])[TEST]


@pytest.mark.parametrize("register", [REGISTER, WITHOUT_LIBRARY], ids=["with", "own"])
def test_helpers_may_have_library_names(tmp_path: Path, register: str) -> None:
    assert build(tmp_path, register=register, **SAME_NAMES) == (0, "")
    assert run(tmp_path).verdict == "passed"


def test_precompiled_register_ignores_such_helpers(tmp_path: Path) -> None:
    assert build(tmp_path, **SAME_NAMES) == (0, "")
    register = workbench.reference_objects(LAB.id) / "register.o"
    files = workbench.sources(LAB, tmp_path)
    files = [register if path.stem == "register" else path for path in files]
    built = build_host(LAB.id, files, tmp_path)
    assert (built.returncode, built.stderr) == (0, "")
    assert run(tmp_path).verdict == "passed"


def test_figures_link_with_such_helpers(tmp_path: Path) -> None:
    for name in LAB.files:
        shutil.copy(ROOT / "solution" / name, tmp_path)
    for name, text in SAME_NAMES.items():
        (tmp_path / f"{name}.c").write_text(text)
    command = ["make", "JOBS=1", f"SRC={tmp_path}", f"H={tmp_path}/hosts"]
    command += [f"{tmp_path}/hosts/lab2-figures"]
    subprocess.run(command, cwd=ROOT, env=os.environ | {"MAKEFLAGS": ""}, check=True)


def test_handlers_may_be_in_a_split_file(tmp_path: Path) -> None:
    main = '#include "lib/register_node.h"\n'
    assert build(tmp_path, register=main, register_handlers=REGISTER) == (0, "")
    assert run(tmp_path).verdict == "passed"


@pytest.mark.parametrize("uses_library", [True, False])
def test_abandoned_design_is_not_linked(tmp_path: Path, uses_library: bool) -> None:
    kept, abandoned = REGISTER, (ROOT / "starter/register.c").read_text()
    if uses_library:
        abandoned = WITHOUT_LIBRARY
    else:
        kept = WITHOUT_LIBRARY
    (tmp_path / "masking.c").write_text((ROOT / "starter/masking.c").read_text())
    assert build(tmp_path, register=kept, register_draft=abandoned) == (0, "")
    assert run(tmp_path).verdict == "passed"


def test_library_header_may_be_included_by_its_path(tmp_path: Path) -> None:
    text = REGISTER.replace('"lib/', '"../labs/include/lib/')
    assert build(tmp_path, register=text) == (0, "")


@pytest.mark.parametrize(
    ("text", "name"),
    [(REGISTER, "register_protocol"), (WITHOUT_LIBRARY, "register_program")],
    ids=["table", "program"],
)
def test_missing_entry_point_is_named(tmp_path: Path, text: str, name: str) -> None:
    status, output = build(tmp_path, register=text.replace(f"{name} =", "misspelt ="))
    assert status != 0
    assert set(re.findall(r"[`'](register_\w+)'", output)) == {name}, output


def test_private_functions_are_not_available(tmp_path: Path) -> None:
    name = "pending_table_close"
    call = f"void {name}(void *); {name}(0);"
    status, output = build(tmp_path, register=insert(REGISTER, "on_request", call))
    assert status == 2 and f"'{name}' is not defined" in output


@pytest.mark.parametrize(
    ("kind", "mistake"),
    [
        ("leak", "struct slice s = {0}; (void)slice_assign(&s, request->key);"),
        ("sanitizer", "struct slice s = request->key; s.data++; slice_free(&s);"),
        ("sanitizer", "slice_free(NULL);"),
    ],
)
def test_report_names_the_calling_line(tmp_path: Path, kind: str, mistake: str) -> None:
    text = insert(REGISTER, "on_request", mistake)
    line = text.partition(mistake)[0].count("\n") + 1
    assert build(tmp_path, register=text) == (0, "")
    result = run(tmp_path)
    assert result.kind == kind, result.message
    assert f"on_request at register.c:{line}" in result.message


def test_edited_library_file_replaces_its_member(tmp_path: Path) -> None:
    edit = {
        "file": "lib/register_record.c",
        "find": "    free(bytes);",
        "replace": '    env_note(env, "edited library");',
    }
    (tmp_path / "lib").mkdir()
    for name, text in apply_edits("edit", [edit], LAB).items():
        (tmp_path / name).write_text(text)
    assert build(tmp_path) == (0, "")
    assert run(tmp_path).kind == "leak"
    assert b"edited library" in workbench.link_explorer(LAB, tmp_path).read_bytes()


def global_symbols(*objects: Path) -> set[str]:
    listing = subprocess.check_output(["nm", "-gP", *objects], text=True)
    return set(re.findall(r"(?m)^(\w+) [TDRB] ", listing))


def test_library_shares_no_name_with_the_kit() -> None:
    """The linker would silently prefer the kit's function to the archive's."""
    library = set(workbench.KIT.glob("obj/lib/*.o"))
    others = set(workbench.KIT.glob("obj/*/*.o")) - library
    others |= {*workbench.JUDGES.glob("c/runtime/*.o"), workbench.explorer_of(LAB)}
    assert "slice_assign" in global_symbols(*library)
    assert not global_symbols(*library) & global_symbols(*others)
