"""Tests unpacking a package, including on top of an older package that contains student
work."""

import subprocess
import tarfile
from pathlib import Path

import pytest

from handouts.tools import package
from labs.course import questions
from labs.course.lab_loader import lab_of
from tests.support import PYTHON, make, run, write_files


@pytest.fixture(scope="module")
def packed(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return package.write(lab_of("lab1"), {}, tmp_path_factory.mktemp("packed"))


def unpack(packed: Path, folder: Path) -> Path:
    with tarfile.open(packed) as tar:
        tar.extractall(folder)
    return folder / "dynamo-lab1"


def test_the_first_make_creates_the_starter_files(packed: Path, tmp_path: Path) -> None:
    home = unpack(packed, tmp_path)
    assert "starter/ring.c is new" in make(home, "help")
    starter = package.starters(lab_of("lab1"))["starter/ring.c"]
    assert (home / "starter/ring.c").read_bytes() == starter
    assert "starter/ring.c is new" not in make(home, "help")
    (home / "starter/ring.c").unlink()
    assert "starter/ring.c was missing, so the original" in make(home, "help")


def test_a_newer_package_keeps_student_work_and_rebuilds(
    packed: Path, tmp_path: Path
) -> None:
    home = unpack(packed, tmp_path)
    (home / "labs/packed").unlink()  # older packages have no manifest
    gone = (
        "labs/framework/host/gone.c",
        "labs/lab1-ring/gone.c",
        "labs/framework/simulator/gone.cc",
    )
    kept = ("starter/ring.c", "tests/my_test.c", "tests/nemesis/my own.nemesis")
    grade, product = home / "build/grades/mine", home / "build/kit/stamp"
    for path in (*(home / name for name in gone + kept), grade, product):
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text("work in progress")
    unpack(packed, tmp_path)

    output = make(home, "help")
    assert "older-package/" in output and all(name in output for name in gone)
    assert not product.exists() and grade.exists()
    assert [(home / name).read_text() for name in kept] == ["work in progress"] * 3
    for name in gone:
        assert not (home / name).exists()
        assert (home / "older-package" / name).read_text() == "work in progress"
    built = make(home, "-n", "kit")
    assert "labs/framework/host/main.c" in built and "gone.c" not in built

    # Unpacking the same package again must not force a rebuild.
    product.parent.mkdir(exist_ok=True)
    product.touch()
    make(unpack(packed, tmp_path), "help")
    assert product.exists()


def test_a_newer_package_keeps_the_written_answers(
    packed: Path, tmp_path: Path
) -> None:
    home = unpack(packed, tmp_path)
    assert "starter/answers.md is new" in make(home, "help")
    answers = home / "starter/answers.md"
    assert answers.read_text() == questions.blank_file(lab_of("lab1"))
    answers.write_text(text := answers.read_text() + "My answer.")
    assert "answers.md" not in make(unpack(packed, tmp_path), "help")
    assert answers.read_text() == text


def test_the_answers_of_another_lab_are_kept(packed: Path, tmp_path: Path) -> None:
    home = unpack(packed, tmp_path)
    answers = home / "starter/answers.md"
    answers.parent.mkdir()
    answers.write_text(text := questions.blank_file(lab_of("lab2")) + "My answer.")
    assert "starter/answers-lab1.md is new" in make(home, "help")
    assert answers.read_text() == text


@pytest.fixture(scope="module")
def second(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return package.write(lab_of("lab2"), {}, tmp_path_factory.mktemp("it's second"))


def contents(folder: Path) -> dict[str, bytes]:
    files = filter(Path.is_file, folder.rglob("*"))
    return {str(path.relative_to(folder)): path.read_bytes() for path in files}


def test_adding_a_lab_keeps_all_work(
    packed: Path, second: Path, tmp_path: Path
) -> None:
    home = unpack(packed, tmp_path)
    make(home, "help")
    for name in ("starter/ring.c", "starter/answers.md", "README.md"):
        (home / name).write_text("mine")
    work = contents(home / "starter")

    assert "starter/answers-lab2.md is new" in make(
        home, "add-lab", f"PACKAGE={second}"
    )

    assert contents(home / "starter").items() > work.items()
    assert contents(home / "older-package") == {"README.md": b"mine"}
    assert "current lab is lab2. LAB= selects one of: lab1 lab2" in make(home, "help")


def test_a_lab_from_another_version_is_disabled_until_it_is_added_again(
    packed: Path, second: Path, tmp_path: Path
) -> None:
    home = unpack(packed, tmp_path)
    make(home, "help")
    (home / "starter/ring.c").write_text("mine")
    (home / "labs/lab1-ring/framework-version").write_text("older")

    assert "version of the course: lab1." in make(home, "add-lab", f"PACKAGE={second}")
    assert "labs/lab1-ring" not in make(home, "-n", "kit")
    for words in (["test-lab1"], ["handin", "LAB=lab1"]):
        assert "Download those packages again" in make(home, *words, status=2)

    make(home, "add-lab", f"PACKAGE={packed}")
    assert "one of: lab1 lab2" in make(home, "help")
    assert (home / "starter/ring.c").read_text() == "mine"


OBSOLETE = (
    "labs/framework/judge/moved/main.cc",
    "labs/framework/host/compile/gone.txt",
    "labs/lab1-ring/gone.mk",
    "tests/lab1-ring/gone_test.cc",
)
EDITED = "labs/framework/lib/edited.c"


def unpack_earlier_release(packed: Path, folder: Path) -> Path:
    """Unpacks an incompatible package that also has the OBSOLETE and EDITED files."""
    home = unpack(packed, folder)
    files = {name: name.encode() for name in (*OBSOLETE, EDITED, "handouts/lab1.html")}
    write_files(home, files)
    with open(home / "labs/lab1-ring/checksums", "ab") as checksums:
        checksums.write(package.checksums(files))
    (home / "labs/lab1-ring/framework-version").write_text("earlier")
    make(home, "help")
    return home


@pytest.mark.parametrize("update", ["add-lab", "next lab", "tar"])
def test_an_update_deletes_only_the_unedited_files_of_the_earlier_release(
    packed: Path, second: Path, tmp_path: Path, update: str
) -> None:
    home = unpack_earlier_release(packed, tmp_path)
    own = {name: b"mine" for name in ("starter/ring.c", "notes.md", "labs/notes.txt")}
    write_files(home, own | {EDITED: b"edited"})

    if update == "tar":
        output = make(unpack(packed, tmp_path), "help")
    else:
        added = second if update == "next lab" else packed
        output = make(home, "add-lab", f"PACKAGE={added}")

    files = contents(home)
    assert not [name for name in files if name.endswith(OBSOLETE)]
    assert not (home / "labs/framework/judge/moved").exists()
    assert files.items() >= own.items()
    assert EDITED not in files and files[f"older-package/{EDITED}"] == b"edited"
    assert output.count("older-package/") == 1 and EDITED in output


def test_a_disabled_lab_keeps_its_handout_until_it_is_updated(
    packed: Path, second: Path, tmp_path: Path
) -> None:
    home = unpack_earlier_release(packed, tmp_path)
    make(home, "add-lab", f"PACKAGE={second}")
    assert {"handouts/lab1.html", "labs/starter/ring"} <= contents(home).keys()
    make(home, "add-lab", f"PACKAGE={packed}")  # this package has no handout
    assert "handouts/lab1.html" not in contents(home)


def test_adding_a_lab_keeps_cluster_data_and_handin_archives(packed, second, tmp_path):
    home = unpack(packed, tmp_path)
    make(home, "help")
    (home / "build/cluster").mkdir()
    (home / "build/six").mkdir()
    kept = ["cluster/cluster.json", "six/cluster.json", "handin-lab1.tar.gz"]
    files = [*kept, "stale.o"]
    for name in files:
        (home / "build" / name).touch()

    make(home, "add-lab", f"PACKAGE={second}")

    assert [name for name in files if (home / "build" / name).exists()] == kept


def test_a_bad_package_changes_nothing(
    packed: Path, second: Path, tmp_path: Path
) -> None:
    home = unpack(packed, tmp_path)
    make(home, "help")
    before = contents(home)
    (tmp_path / "truncated").write_bytes(second.read_bytes()[:100_000])
    with tarfile.open(tmp_path / "whole-folder", "w") as tar:
        tar.add(home, home.name)
    for name in ("", "../missing", "../truncated", "../whole-folder"):
        make(home, "add-lab", f"PACKAGE={name}", status=2)
    assert contents(home) == before


def test_the_practice_command_has_its_modules(packed: Path, tmp_path: Path) -> None:
    script = (
        "import labs.framework.checkoff_questions.__main__ as main, pathlib; "
        "print(main.load_lab(pathlib.Path('labs/lab1-ring/lab.toml')).id)"
    )
    command = [PYTHON, "-E", "-c", script]
    assert subprocess.check_output(command, cwd=unpack(packed, tmp_path)) == b"lab1\n"


def test_git_ignores_only_build_products(packed: Path, tmp_path: Path) -> None:
    home = unpack(packed, tmp_path)
    make(home, "help")
    (home / ".gitignore").write_text("*.o\nlib/\n")
    (home / "labs/ring.o").touch()
    subprocess.run(["git", "init", "-q"], cwd=home, check=True)
    untracked = ["git", "ls-files", "--others", "--exclude-standard"]
    files = subprocess.check_output(untracked, cwd=home, text=True).split()
    assert (home / "build/packed").exists() and "starter/ring.c" in files
    assert not [name for name in files if name.startswith("build/")]
    assert {"labs/ring.o", "labs/framework/lib/router.c"} <= set(files)


def test_part_letters_are_case_insensitive(packed: Path, tmp_path: Path) -> None:
    home = unpack(packed, tmp_path)

    def chosen(part: str, status: int = 0) -> str:
        script = "labs/framework/scripts/choose-tests.sh"
        return run("sh", script, part, "", "labs/lab1-ring", cwd=home, status=status)

    assert chosen("b") == chosen("B") and "Strategy3." in chosen("b")
    assert "no part 'Z'. Choose one of: tokens partitions metrics" in chosen("Z", 1)
