"""Checks that every package includes the guide, and that the commands and messages in
the guide are accurate."""

import re
from pathlib import Path

import pytest

from handouts import build
from handouts.tools import directives
from handouts.tools.directives import HandoutError
from labs.course.lab import Lab
from labs.course.lab_loader import all_labs
from tests.support import ROOT, run

HANDOUTS = Path(__file__).resolve().parents[1]
LABS = all_labs()
GUIDE = (HANDOUTS / "guide.md").read_text(encoding="utf-8")
ANCHOR = re.compile(r"\{#([\w-]+)[^}]*\}")

each_lab = pytest.mark.parametrize("lab", LABS, ids=[lab.id for lab in LABS])


def write_page(argv: list[str], stdin: str | None = None) -> None:
    """Stubs out pandoc and WeasyPrint. Only links and anchors are converted to HTML."""
    outputs = [word.removeprefix("--output=") for word in argv if "--output=" in word]
    text = re.sub(r"\[[^][]+\]\(([^)\s]+)\)", r'<a href="\1">x</a>', stdin or "")
    text = ANCHOR.sub(r'<p id="\1">', text)
    Path(outputs[0] if outputs else argv[-1]).write_text(text, encoding="utf-8")


@each_lab
def test_the_guide_is_in_the_package(
    lab: Lab, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    packed: dict[str, bytes] = {}

    def write(_: Lab, outputs: dict[str, bytes], __: Path) -> None:
        packed.update(outputs)

    monkeypatch.setattr(build, "run", write_page)
    monkeypatch.setattr(build, "documents_for_all_labs", lambda **_: {})
    monkeypatch.setattr(build.package, "write", write)
    monkeypatch.setattr(build.package, "reference_objects", lambda *_: {})
    build.build(lab, build.parse(["tarball", f"--lab={lab.id}", f"--out={tmp_path}"]))
    pages = {"guide.html", "reference/index.html", f"{lab.id}.html", f"{lab.id}.pdf"}
    assert set(packed) >= {f"handouts/{name}" for name in pages}
    assert b"guide.html" not in packed[f"handouts/{lab.id}.pdf"]


def test_a_broken_link_to_the_guide_fails_the_build(tmp_path: Path) -> None:
    page, guide = tmp_path / "lab1.html", tmp_path / "guide.html"
    parts = "".join(f'<p id="{part.anchor}">' for part in LABS[0].parts)
    guide.write_text('<p id="rules">', encoding="utf-8")
    page.write_text(parts + '<a href="guide.html#rules">', encoding="utf-8")
    build.check_links(LABS[0], page, guide)
    page.write_text(parts + '<a href="guide.html#rulez">', encoding="utf-8")
    with pytest.raises(HandoutError, match="guide.md has no section .* #rulez"):
        build.check_links(LABS[0], page, guide)


def targets(lab: Lab) -> set[str]:
    """Returns the make targets of a lab's package."""
    listed = re.findall(r"^ +make (\S+)", directives.commands(lab, ""), re.MULTILINE)
    return {
        *listed,
        *"test help deps clean handin progress add-lab serve export version".split(),
    }


def named(text: str) -> set[str]:
    """Returns the make targets that `text` mentions in inline code, shell blocks or
    command lists."""
    text = re.sub(r"^ *```c\n.*?```", "", text, flags=re.MULTILINE | re.DOTALL)
    blocks = re.findall(r"^ *```sh\n(.*?)```", text, re.MULTILINE | re.DOTALL)
    lines = re.findall(r"^ *(make .*)", "\n".join(blocks), re.MULTILINE)
    lines += re.findall(r"^ {4}(make \S+) {2}", text, re.MULTILINE)
    lines += re.findall(r"`(make\s[^`]+)`", text)
    return {line.split()[1] for line in lines}


@each_lab
def test_each_command_of_a_handout_exists(lab: Lab) -> None:
    assert named(directives.expand(lab)) <= targets(lab)


def test_each_command_of_the_guide_exists() -> None:
    known = set().union(*(targets(lab) for lab in LABS))
    known |= {re.sub(r"\d+$", "N", target) for target in known}
    commands = named(directives.expand_common_guide(LABS))
    assert {"test-labN", "debug-labN", "trace-labN"} <= commands <= known


def table(anchor: str) -> list[str]:
    """Returns the first column of the first table in a section of the guide."""
    section = GUIDE.partition(f"{{#{anchor}}}")[2]
    end = section.index("\n\n", section.index("\n|"))
    rows = re.findall(r"^\| (.*?) \|", section[:end], re.M)
    return rows[1:]


def judge_source() -> str:
    """Returns the judge's source code with adjacent string literals joined, so that
    messages can be searched for."""
    files = list(ROOT.glob("labs/framework/**/*.cc"))
    files += ROOT.glob("labs/framework/host/compile/*.awk")
    code = "\n".join(path.read_text(encoding="utf-8") for path in files)
    return re.sub(r'"\s*"', "", code)


def test_messages_are_quoted_verbatim() -> None:
    phrases = table("messages")
    assert len(phrases) >= 5
    sanitizer = Path(run("gcc", "-print-file-name=libubsan.so").strip())
    messages = judge_source() + sanitizer.read_text("latin-1")
    assert [phrase for phrase in phrases if phrase not in messages] == []


def test_listed_functions_are_allowed_by_the_build() -> None:
    section = GUIDE.partition("{#allowed}")[2].partition("\n# ")[0]
    listed = section.partition("The complete list")[0]
    names = set(re.findall(r"`([a-z_]+)`", listed))
    allowed = (
        (ROOT / "labs/framework/host/compile/allowed-symbols.txt")
        .read_text()
        .splitlines()
    )
    assert names
    assert [n for n in names if not re.fullmatch("|".join(allowed), n)] == []


@each_lab
def test_anchors_linked_from_tests_exist(lab: Lab) -> None:
    """Failure reports and trace pages link to sections of the handout."""
    anchors = set(ANCHOR.findall(directives.text_of(lab).read_text(encoding="utf-8")))
    tests = "".join(path.read_text() for path in ROOT.glob(f"tests/{lab.slug}/*.cc"))
    named = set(re.findall(rf"{lab.id}\.html#([\w-]+)", tests))
    named |= set(re.findall(r'^HUNT\([^"]*"([\w-]+)"', tests, re.MULTILINE))
    report = (ROOT / "labs/framework/runner/output/failure_report.cc").read_text()
    if '"rules-of-the-house"' in report:
        named.add("rules-of-the-house")
    assert named <= anchors
