"""Tests that a website's packages work together after a change to the kit, and that
instructors and students are told which ones to update.

The packages have the real sources, but no pages or binaries.
"""

import re
import shutil
from functools import cache
from pathlib import Path
from tempfile import TemporaryDirectory
from unittest import mock

import pytest

from grader.cli.handout import sources
from handouts import build
from handouts.tests.course_packages import CORE_LABS, shortcuts
from handouts.tools import compatibility, package, release
from labs.course.lab import Lab
from labs.course.site_draft import drafting
from tests.support import ROOT, make, run

pytestmark = pytest.mark.xdist_group("release")
BOTH = ["lab1", "lab2"]
HEADERS = "labs/include/dynamo"
TEST = "tests/lab1-ring/arguments_public_test.cc"
FRAMEWORK = "labs/framework/base/err.c"
CODE, COMMENT = b"int added(void);\n", b"/* A clarification. */\n"


@cache
def files_of(lab: Lab) -> dict[str, bytes]:
    files = {name: package.read(lab, name) for name in package.selected(lab)}
    return files | package.starters(lab)


def hand_out(site: Path, labs: list[str], appended: dict[str, bytes]) -> Path:
    """Publishes the labs as if text had been appended to files of the kit."""
    with TemporaryDirectory() as folder, drafting(site, Path(folder)) as draft:
        for lab in (CORE_LABS[name] for name in labs):
            files = files_of(lab)
            edited = {
                name: files.get(name, b"") + text
                for name, text in appended.items()
                if name in files or name.startswith(HEADERS)
            }
            with shortcuts(), mock.patch.object(package, "check_nothing_leaks"):
                package.write(lab, edited, draft.new)
        release.report([CORE_LABS[name] for name in labs], draft)
        draft.publish()
    return site


def add(home: Path, site: Path, lab: str, status: int = 0) -> str:
    return make(home, "add-lab", f"PACKAGE={site}/dynamo-{lab}.tar.gz", status=status)


def enabled(home: Path) -> list[str]:
    output = make(home, "version")
    assert "Warning" not in output
    return re.findall(r"(lab\d): package", output)


@pytest.fixture(scope="module")
def original(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Returns a website with two labs. Also installs both in a student folder."""
    site = hand_out(tmp_path_factory.mktemp("original"), BOTH, {})
    run("tar", "xf", "dynamo-lab1.tar.gz", cwd=site)
    add(site / "dynamo-lab1", site, "lab2")
    return site


@pytest.fixture
def site(original: Path, tmp_path: Path) -> Path:
    return shutil.copytree(original, tmp_path / "site")


@pytest.fixture
def home(site: Path) -> Path:
    return site / "dynamo-lab1"


HARMLESS = {
    **dict.fromkeys((f"{HEADERS}/ring.h", FRAMEWORK, TEST, "starter/ring.c"), COMMENT),
    "labs/framework/host/compile/build-host.sh": b"\n# A clarification.\n",
    f"{HEADERS}/fanout.h": CODE,  # belongs to a lab that is not released yet
    f"{HEADERS}/leases.h": CODE,  # belongs to a new lab
}


@pytest.mark.parametrize(
    ("appended", "required", "compatible"),
    [
        (HARMLESS, [], BOTH),
        ({TEST: CODE}, ["lab1"], BOTH),
        ({f"{HEADERS}/masking.h": CODE}, ["lab2"], ["lab1"]),
        ({"labs/provided/ring_support.c": CODE}, BOTH, ["lab1"]),
    ],
    ids=["harmless", "test", "contract", "provided"],
)
def test_the_listed_updates_suffice(site, home, capsys, appended, required, compatible):
    """`compatible` are the labs that still work once only lab 1 has been updated."""
    hand_out(site, BOTH, appended)
    report = capsys.readouterr().err
    assert "Warning" not in report
    assert re.findall(r"lab\d", report.splitlines()[-1]) == required

    add(home, site, "lab1")
    assert enabled(home) == compatible
    if "lab2" in required:
        assert "disabled" not in add(home, site, "lab2")
        assert enabled(home) == BOTH


def test_a_package_that_was_not_rebuilt_is_reported(site, capsys):
    hand_out(site, ["lab2"], {f"{HEADERS}/masking.h": CODE})
    assert "package of lab1 is out of date" in capsys.readouterr().err


def test_a_damaged_package_is_replaced(site, capsys):
    run("truncate", "--size=100000", site / "dynamo-lab1.tar.gz")
    hand_out(site, ["lab1"], {})
    assert capsys.readouterr().err.endswith("make add-lab: lab1.\n")


def test_a_failed_build_publishes_nothing(site, original):
    with shortcuts():
        assert build.main(["tarball", "--lab=lab1,lab0", f"--out={site}"]) == 1
    assert {p.name for p in site.iterdir()} == {p.name for p in original.iterdir()}
    run("cmp", site / "dynamo-lab1.tar.gz", original / "dynamo-lab1.tar.gz")


def test_the_advice_works_after_adding_an_old_download(original, site, home, capsys):
    hand_out(site, BOTH, {FRAMEWORK: CODE})
    assert capsys.readouterr().err.endswith("make add-lab: lab1, lab2.\n")
    add(home, site, "lab2")
    advice = add(home, original, "lab1").partition("The package was added")[0]
    for lab in re.findall(r"lab\d", advice[advice.index("These labs") :]):
        add(home, site, lab)
    assert enabled(home) == BOTH


def test_only_unedited_starters_are_updated(site, home):
    (home / "starter/quorum.c").write_text("mine")
    hand_out(site, ["lab2"], {"starter/quorum.c": CODE, "starter/register.c": CODE})
    add(home, site, "lab2")
    assert (home / "starter/quorum.c").read_text() == "mine"
    assert (home / "starter/register.c").read_bytes().endswith(CODE)


@pytest.mark.parametrize("name", CORE_LABS)
def test_handout_notices_a_change_to_any_packaged_file(name):
    lab = CORE_LABS[name]
    assert {ROOT / path for path in package.selected(lab)} <= set(sources(lab))


@pytest.mark.parametrize(
    ("one", "other", "same"),
    [
        (b"f(1, 2);", b"// it's\nf(/*a=*/1,\r\n  2); /* b\n */", True),
        (b"#define A 1\n", b"#define A \\\n  1 /* one */\n", True),
        (b"a = 50'000;", b"a = 50'000; // bytes", True),
        (b"#define A (x)", b"#define A(x)", False),
        (b"#define A\nx", b"#define A x", False),
        (b'"http://a"', b'"http://b"', False),
        (b'"a b"', b'"a  b"', False),
        (b'R"(" // a)"', b'R"(" // b)"', False),
        (b"a - -b", b"a-- b", False),
    ],
)
def test_the_checksum_ignores_only_comments_and_formatting(one, other, same):
    checksum = compatibility.code_checksum
    assert (checksum(one) == checksum(other)) == same
