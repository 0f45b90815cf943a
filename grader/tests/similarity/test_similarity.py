"""Tests the grouping of disguised copies, the page and the export."""

import re
import shutil
from pathlib import Path
from typing import Any

import pytest

from grader.similarity import documents, groups, pairs, sim
from grader.similarity.documents import Document
from grader.tests.similarity.disguises import (
    DISGUISES,
    alternative,
    renamed,
    written_into,
)
from grader.tests.support.course import Course, call, grade
from grader.tests.support.html_text import text_of
from labs.course.lab import Lab
from labs.course.lab_loader import lab_of
from labs.course.merged_source import whole
from labs.course.syllabus import Syllabus, chosen

pytestmark = pytest.mark.skipif(not shutil.which("sim_c"), reason="requires sim_c")
AUTHORS = {
    "lab1": ("ring.c", "lab1-naive", "lab1-table", "lab1-tree"),
    "lab2": ("register.c", "lab2-list"),
}


def made_up_class(lab: Lab) -> list[Document]:
    """Each name starts with the origin of the code, followed by a colon."""
    file, *authors = AUTHORS[lab.id]
    given = documents.starter(lab).files
    starter = given[file].decode()
    texts = {}
    for author in authors:
        own = alternative(author, file)
        if lab.track == "core":
            own = written_into(starter, own)
        texts[f"{author}: original"] = own
        texts[f"{author}: beginner"] = written_into(
            starter, alternative(author, file), 2
        )
        texts |= {f"{author}: {how}": change(own) for how, change in DISGUISES.items()}
    for count in (1, 2):
        # Honest beginners write a few lines, and may run a formatter on the starter.
        lines = f"\nint first(int n) {{ return {'n + ' * 9 * count}1; }}\n"
        texts[f"beginner {count}: own"] = starter + lines
        texts[f"tidy {count}: own"] = DISGUISES["reformatted"](renamed(starter)) + lines
    texts["reference: copy"] = DISGUISES["padded"](whole(file))
    return [
        Document(name, {**given, file: text.encode()}, key=name, team=name)
        for name, text in texts.items()
    ]


@pytest.mark.parametrize("track", ["full", "core"])
@pytest.mark.parametrize("lab_id", AUTHORS)
def test_copies_are_grouped_with_their_source(
    lab_id: str, track: str, tmp_path: Path
) -> None:
    lab = chosen(lab_of(lab_id), Syllabus(track))
    class_ = [*made_up_class(lab), *documents.reference(lab)]
    ranked = pairs.rank(lab, class_, tmp_path / "cache")

    def origin(document: Document) -> str:
        return document.name.partition(":")[0] if document.key else "reference"

    grouped = [group.members for group in groups.of(ranked)]
    assert all(len(set(map(origin, members))) == 1 for members in grouped)
    found = {origin(members[0]): {each.name for each in members} for members in grouped}
    assert len(found) == len(grouped)
    assert found.pop("reference") == {"reference: copy", documents.REFERENCE}
    for author in AUTHORS[lab_id][1:]:
        copies = {f"{author}: {how}" for how in ("original", *DISGUISES)}
        assert found.pop(author) >= copies
    assert not found


def submission(name: str, text: str, team: str = "") -> Document:
    return Document(name, {"ring.c": text.encode()}, key=name, team=team or name)


def grouped(class_: list[Document], folder: Path) -> list[groups.Group]:
    lab = lab_of("lab1")
    everything = [*class_, *documents.reference(lab)]
    return groups.of(pairs.rank(lab, everything, folder / "cache"))


def test_every_copy_has_evidence_however_many_there_are(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(pairs, "MAX_MISSES", 0)
    sources = {"a": whole("ring.c"), "b": alternative("lab1-tree", "ring.c")}
    changes = [*DISGUISES.values()] * 3
    class_ = [
        submission(f"{source}{number}", change(text))
        for number, change in enumerate(changes)
        for source, text in sources.items()
    ]
    first, second = sorted(grouped(class_, tmp_path), key=lambda group: group.names)
    assert {pair.one for pair in first.pairs} == set(class_[0::2])
    assert all(pair.other.is_reference for pair in first.pairs)
    assert set(second.members) == set(class_[1::2])
    assert len({pair.one for pair in second.pairs}) == len(changes) - 1


@pytest.mark.parametrize("other", ["earlier term", "teammate", "classmate"])
def test_no_other_copy_hides_a_copy_of_the_reference(
    other: str, tmp_path: Path
) -> None:
    # The added code makes the copies resemble each other more than the reference.
    text = whole("ring.c") + alternative("lab1-tree", "ring.c")
    ada = submission("ada", text, "team")
    bob = submission("bob", text, "team" if other == "teammate" else "")
    if other == "earlier term":
        bob = Document("bob (spring)", bob.files)
    (group,) = grouped([ada, bob], tmp_path)
    (pair,) = [pair for pair in group.pairs if pair.other.is_reference][:1]
    assert bob in group.members and all(pair.one.key for pair in group.pairs)
    longest = max(pair.runs, key=lambda run: run.tokens)
    assert [pair.one.code[line] for line in longest.lines[1:-1]] == [
        pair.other.code[line] for line in longest.other_lines[1:-1]
    ]


def submit(course: Course, **students: str) -> None:
    """Submits real code, behind a line that makes the fake build fail quickly."""
    shutil.rmtree(course.submissions, ignore_errors=True)
    for name, text in students.items():
        course.add_submission(name, f"no build\n{text}")
    grade(course)


def test_a_teams_whole_copy_is_shown(course: Course) -> None:
    course.lab.path.write_text(course.lab.path.read_text().replace("kb = 8", "kb = 99"))
    course.out.mkdir()
    (course.out / "adjustments.toml").write_text('[bob]\nsubmission = "ada"')
    code = alternative("lab1-naive", "ring.c")
    submit(course, ada=code, bob="int b;", cyd=code)
    page = text_of(course.out / "similar.html")
    assert re.search(r"ada \+ bob vs. cyd|cyd vs. ada \+ bob", page)
    assert "more lines" not in page


def test_the_page_and_earlier_terms(course: Course, capsys: Any) -> None:
    course.lab.path.write_text(course.lab.path.read_text().replace("kb = 8", "kb = 99"))
    naive, tree = (alternative(n, "ring.c") for n in ("lab1-naive", "lab1-tree"))
    submit(course, old=tree)
    earlier = course.out.rename(course.root / "spring")
    (earlier / "adjustments.toml").write_text("[old]\nexcused = true\nscore = 5")
    script = naive.replace("return", "/* <script> */ return")
    submit(course, ada=script, bob=renamed(naive), cyd=renamed(tree))
    steps = text_of(course.out / "overview.html")
    assert re.search(r"similar submissions \(1\): (ada, bob|bob, ada) ", steps)
    assert 'similar.html#group-1"' in (course.out / "overview.html").read_text()
    page = course.out / "similar.html"
    assert "not proof" in text_of(page) and "<script>" in text_of(page)
    assert "<script>" not in page.read_text()
    assert re.search(r'id="group-1">\s*<h2>.*\s*<details[^>]* open>', page.read_text())
    assert call(course, "similar", f"--earlier={earlier}") == 0
    assert "old (spring)" in capsys.readouterr().out
    # Teammates are not compared, and the earlier term is remembered.
    (course.out / "adjustments.toml").write_text('[bob]\nsubmission = "ada"')
    assert call(course, "similar") == 0
    output = capsys.readouterr().out
    assert "1 group to review" in output and "old (spring)" in output
    assert call(course, "similar", f"--earlier={course.submissions}") == 2
    assert "grade that term's download" in capsys.readouterr().err
    assert call(course, "similar", "--no-earlier") == 0
    assert "0 groups to review" in capsys.readouterr().out


def test_a_group_is_announced_once_and_listed_until_it_is_settled(
    course: Course, capsys: Any
) -> None:
    course.lab.path.write_text(course.lab.path.read_text().replace("kb = 8", "kb = 99"))
    naive = alternative("lab1-naive", "ring.c")
    submit(course, ada=naive, bob=renamed(naive))
    assert "Similar submissions: 1 group" in capsys.readouterr().err
    for decision in ("", "[bob]\nscore = 0"):
        (course.out / "adjustments.toml").write_text(decision)
        assert call(course, "report") == 0
        assert "Similar submissions" not in capsys.readouterr().err
        is_listed = "similar submissions" in text_of(course.out / "overview.html")
        assert is_listed == (not decision)
        assert "Group 1" in text_of(course.out / "similar.html")


def test_a_missing_term_does_not_stop_the_comparison(course: Course) -> None:
    course.lab.path.write_text(course.lab.path.read_text().replace("kb = 8", "kb = 99"))
    submit(course, old="int a;")
    earlier = course.out.rename(course.root / "spring")
    submit(course, ada="int b;")
    assert call(course, "similar", f"--earlier={earlier}") == 0
    shutil.rmtree(earlier)
    submit(course, bob=whole("ring.c"))
    overview = text_of(course.out / "overview.html")
    assert "bob; similar to the reference solution" in overview
    assert "skipped the earlier term" in overview


@pytest.mark.parametrize(
    "row", ["{0}, {0},", "-{0}, 1.{0},", "#define A{0} 1", "f(a{0});", "a.", "@ {0};;"]
)
def test_a_table_neither_stalls_the_comparison_nor_hides_a_copy(
    row: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(sim, "TIMEOUT_S", 5)
    code = alternative("lab1-naive", "ring.c")
    table = "\n".join(map(row.format, range(20_000)))
    class_ = [submission("ada", code), submission("bob", f"{table}\n{code}")]
    (pair,) = pairs.rank(lab_of("lab1"), class_, tmp_path / "cache")
    assert pair.share > 0.9


def test_every_output_says_what_was_not_compared(
    course: Course, capsys: Any, monkeypatch: pytest.MonkeyPatch
) -> None:
    course.lab.path.write_text(course.lab.path.read_text().replace("kb = 8", "kb = 99"))
    code = alternative("lab1-naive", "ring.c")
    submit(course, ada=code, bob=f"{code} ", cyd=f"{code}  ", dee=code * 3)
    assert "similarity check" not in text_of(course.out / "overview.html")
    monkeypatch.setattr(documents, "MAX_KB", 2 * len(code) // 1024)
    assert call(course, "similar") == 0
    pages = [text_of(course.out / f"{name}.html") for name in ("similar", "overview")]
    for text in (capsys.readouterr().err, *pages):
        assert "skipped ring.c from dee" in text


def test_the_export_for_other_tools(course: Course) -> None:
    submit(course, ada="int a;", bob="int b;")
    target = course.root / "export"
    for _ in range(2):
        assert call(course, "export", "similarity", f"--to={target}") == 0
    assert {str(path.relative_to(target)) for path in target.rglob("*.c")} == {
        "joined/ada.c",
        "joined/bob.c",
        "starter.c",
        "starter/ring.c",
        "submissions/ada/ring.c",
        "submissions/bob/ring.c",
    }
    assert call(course, "export", "similarity", f"--to={course.submissions}") == 2
