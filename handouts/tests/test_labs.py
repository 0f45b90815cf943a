"""Tests each lab's real handout and package."""

import re
import subprocess
import tarfile
from pathlib import Path

import pytest

from handouts.tools import directives, headers, package
from handouts.tools.directives import HandoutError
from labs.course.lab import Lab
from labs.course.lab_loader import lab_of
from labs.course.merged_source import whole
from labs.experiments.program import STUB_STATUS
from tests.support import PYTHON, ROOT

LABS = sorted(path.parent.name[:4] for path in ROOT.glob("labs/*/lab.toml"))
REFERENCE = ROOT / "build/reference"
FIRST_LAB = lab_of("lab1")
# The warm-up and an instructor's own labs may have no distinctive lines.
TOO_SHORT = {"ping.c", *(name for lab in LABS[5:] for name in lab_of(lab).files)}


@pytest.fixture(
    scope="module",
    params=[pytest.param(lab, marks=pytest.mark.xdist_group(lab)) for lab in LABS],
)
def lab(request: pytest.FixtureRequest) -> Lab:
    return lab_of(request.param)


@pytest.fixture(scope="module")
def tarball(lab: Lab, tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Builds the package with Markdown in place of HTML, and without the PDF."""
    pages = {
        f"handouts/{lab.id}.html": directives.expand(lab).encode(),
        "handouts/guide.html": directives.expand_guide(lab).encode(),
    }
    generated = pages | package.reference_objects(lab, REFERENCE)
    return package.write(lab, generated, tmp_path_factory.mktemp(lab.id))


@pytest.fixture(scope="module")
def packed(lab: Lab, tarball: Path) -> dict[str, bytes]:
    """Returns the package's files by path."""
    found = {}
    with tarfile.open(tarball) as tar:
        for entry in tar:
            file = tar.extractfile(entry)
            assert file is not None
            found[entry.name.removeprefix(f"dynamo-{lab.id}/")] = file.read()
    return found


def test_all_directives_are_expanded(lab: Lab) -> None:
    text = directives.expand(lab)
    assert directives.DIRECTIVE.search(directives.text_of(lab).read_text("utf-8"))
    assert f"make test-{lab.id}" in text and not directives.DIRECTIVE.search(text)


def test_the_handout_links_to_the_header_of_each_file(lab: Lab) -> None:
    linked = {name for name, _ in headers.LINK.findall(directives.expand(lab))}
    assert {f"{Path(name).stem}.h" for name in lab.files} <= linked


def test_the_package_contains_only_its_own_lab(
    lab: Lab, packed: dict[str, bytes]
) -> None:
    def under(folder: str) -> set[str]:
        return {Path(name).name for name in packed if name.startswith(folder + "/")}

    assert not under("starter")  # created by the first make run; see test_unpacked.py
    assert under("labs/starter") == {Path(n).stem for n in lab.files}
    assert under("labs/reference") == {Path(n).stem + ".o" for n in lab.needs}
    others = {lab_of(other).slug for other in LABS} - {lab.slug}
    foreign = [n for n in packed if any(f"/{slug}/" in n for slug in others)]
    assert all(n.endswith("/messages.h") for n in foreign)  # part of their contracts
    assert not [n for n in packed if re.search(r"hidden|^solution|^grader|mutant", n)]
    assert {f"labs/{lab.slug}/lab.toml", "README.md", "Makefile"} <= set(packed)
    assert "tests/nemesis/README.md" in packed


def test_no_file_reveals_a_hidden_test(packed: dict[str, bytes]) -> None:
    for other in LABS:
        for test in lab_of(other).of("hidden"):
            for secret in (test.name, test.hint):
                assert [n for n, d in packed.items() if secret.encode() in d] == []


@pytest.mark.parametrize(
    "file", sorted({p.name for p in ROOT.glob("solution/**/*.c")} - TOO_SHORT)
)
def test_a_leaked_solution_line_is_detected(lab: Lab, file: str) -> None:
    all_lines = package.solution_lines(FIRST_LAB)
    lines = [line for line, of in all_lines.items() if of == file]
    assert len(lines) >= 2
    page = f"<p>{lines[-1].replace('<', '&lt;').replace('&&', '&amp;&amp;')}</p>"
    for name, text in [("tests/x.h", f"// {lines[0]}"), ("handouts/x.html", page)]:
        with pytest.raises(HandoutError, match=f"a line of the solution's {file}"):
            package.check_no_solution_line(lab, {name: text.encode()})


def test_a_class_never_gets_the_taught_antientropy(
    lab: Lab, packed: dict[str, bytes]
) -> None:
    taught = (ROOT / "solution/taught/antientropy.c").read_text("utf-8")
    line = "return sync_owner_at(range, antientropy->round % antientropy->config.n);"
    assert line in taught
    assert [name for name, data in packed.items() if line.encode() in data] == []
    with pytest.raises(HandoutError, match="a line of the solution's antientropy.c"):
        package.check_no_solution_line(lab, {"starter/antientropy.c": line.encode()})


def test_reference_objects_are_stripped(tmp_path: Path) -> None:
    lab = lab_of("lab2")
    for data in package.reference_objects(lab, REFERENCE).values():
        named = set(re.findall(rb"[A-Za-z_]{6,}", data))
        own = re.findall(r"^static [^(;=]*?(\w+)\(", whole("ring.c"), re.M)
        assert len(own) > 20
        assert not [name for name in own if name.encode() in named]
    built = tmp_path / "ring.o"
    ring = "solution/ring.c"
    command = ["gcc", "-g", "-Ilabs/include", "-Isolution/provided"]
    command += ["-c", ring, "-o", str(built)]
    subprocess.run(command, cwd=ROOT, check=True)
    with pytest.raises(HandoutError, match="without debug information"):
        package.write(lab, package.reference_objects(lab, tmp_path), tmp_path / "out")


def test_the_readme_is_specific_to_the_lab(lab: Lab, packed: dict[str, bytes]) -> None:
    text = packed["README.md"].decode()
    assert f"`handouts/{lab.id}.html`" in text
    assert "`handouts/guide.html`" in text
    assert f"make test-{lab.id} " in text
    draws = lab.has_figures
    assert (f"make figures-{lab.id} " in text) == draws
    assert not [other for other in LABS if other != lab.id and f"-{other}" in text]
    assert all(f"`{name}`" in text for name in lab.files + lab.needs)


def test_help_lists_every_command_in_the_readme(
    lab: Lab, packed: dict[str, bytes], tarball: Path, tmp_path: Path
) -> None:
    folder = tmp_path / f"dynamo-{lab.id}"
    with tarfile.open(tarball) as tar:
        tar.extractall(tmp_path)
    command = ["make", "-C", str(folder), "help"]
    output = subprocess.run(command, check=True, capture_output=True, text=True).stdout
    listed = set(re.findall(r"^  make (\S+) ", output, re.M))
    named = set(re.findall(r"\bmake ([a-z][\w-]*)", packed["README.md"].decode()))
    assert len(named) >= 3
    assert named <= listed, output
    assert "grade" not in listed


def test_a_partial_solution_gets_its_figures(tmp_path: Path) -> None:
    """The working experiment is plotted, failed experiments get a placeholder, and
    experiments that call a stub are omitted."""
    program = tmp_path / "figures"
    real = ROOT / "build/hosts/solution/lab5-figures"
    program.write_text(
        f'#!/bin/sh\n[ "$1" != --only=repair ] || exit {STUB_STATUS}\n'
        f'[ "$1" = --only=stall ] || exit 1\nexec {real} "$@"\n'
    )
    program.chmod(0o755)
    command: list[str | Path] = [PYTHON]
    command += ["-m", "labs.experiments.lab5_plot"]
    command += [f"--program={program}", f"--out={tmp_path}"]
    subprocess.run(command, check=True)
    page = (tmp_path / "index.html").read_text()
    assert page.count("<svg") == 1
    assert page.count("Skipped: the code for this experiment") == 4
    assert "Admission control" not in page and "bought" not in page
    assert subprocess.run([*command, "--check"]).returncode == 1
