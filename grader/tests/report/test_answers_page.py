"""Tests answers.html, from the submitted files to the marks in the gradebook."""

import html
import re
import shlex
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from urllib.parse import unquote

import pytest

from grader.cli import examples
from grader.cli.parser import main
from grader.common.paths import COMMAND
from grader.report.pages import answers_page
from grader.results import file_store
from grader.results.score import Scheme
from grader.scores.entries import Entry, LabResults, Row
from grader.tests.support.course import Course, call, grade
from grader.tests.support.html_text import text_of
from grader.tests.support.sample_results import graded
from labs.course import questions
from labs.course.lab import Lab
from labs.course.lab_loader import lab_of
from labs.course.questions import filled_file
from tests.support import write_files

ENTRY = """
### Title {0}

Parts: {1}

Why is `x{0}` < 1?

**Model answer.** Because of reason {0}.

**Rubric.**

- Names reason {0}.
- Gives an example.
"""


def forget_questions() -> None:
    questions._read.cache_clear()
    questions.of_all_labs.cache_clear()


@pytest.fixture(autouse=True)
def pool(course: Course, monkeypatch: pytest.MonkeyPatch) -> Iterator[Path]:
    """Gives the temporary lab four questions."""
    path = course.root / f"questions/{course.lab.id}.md"
    path.parent.mkdir()
    entries = (ENTRY.format(*each) for each in zip("abcd", ["any", "B", "A", "any"]))
    path.write_text("## Written questions\n" + "".join(entries))
    monkeypatch.setattr(questions, "FOLDER", str(path.parent))
    forget_questions()
    yield path
    forget_questions()


def submit(course: Course, student: str, *answers: str, lab: Lab | None = None) -> Path:
    path = course.add_submission(student) / "answers.md"
    path.write_text(filled_file(lab or course.lab, answers))
    return path


def page(course: Course) -> str:
    return (course.out / "answers.html").read_text()


def sections(course: Course) -> list[str]:
    """Returns the text of each section, without the blocks to paste."""
    text = re.sub(r"(?s)<details.*?</details>", "", page(course))
    return [text_of(each) for each in text.split("<section>")[1:]]


def test_answers_are_shown_by_question_next_to_the_key(course: Course) -> None:
    submit(course, "ada", "", "Ada two", "Ada three")
    submit(course, "bo", "Bo one")
    course.add_submission("cy")
    grade(course)
    one, two, three = sections(course)
    assert one.startswith("Question 1: Title a 1 of 3 answered")
    assert "Names reason a. Gives an example. Model answer Because of reason a." in one
    assert one.endswith("is xa < 1? bo Bo one No answer (2) ada cy (no answers.md)")
    assert "ada Ada two" in two and "ada Ada three" in three
    assert 'href="answers.html"' in (course.out / "overview.html").read_text()
    assert "reason a" not in (course.out / "students/bo.html").read_text()


def test_the_overview_shows_the_median_of_the_reported_hours(course: Course) -> None:
    prompt = questions.HOURS_PROMPT
    for student, reply in {"ada": "4", "bo": "6.5", "cy": "90", "di": "ages"}.items():
        path = submit(course, student)
        path.write_text(path.read_text().replace(prompt, f"{prompt} {reply}"))
    grade(course)
    overview = text_of((course.out / "overview.html").read_text())
    assert re.search(r"6.5 hours ?median time spent \(3 reported\)", overview)


def test_a_pasted_block_reaches_the_gradebook_and_the_page(course: Course) -> None:
    submit(course, "ada")
    submit(course, "bo", "Bo one")
    grade(course)

    def first_block() -> str:
        return html.unescape(
            re.findall(r"(?s)<pre>(\[written.*?)</pre>", page(course))[0]
        )

    without_codes = re.sub(", answer [0-9a-f]{6}", "", first_block())
    assert without_codes == '[written.1]\npoints = 2\n"bo" = ""\n"ada" = ""\n'
    marked = first_block().replace('""', "1.5", 1).replace('""', "0")
    with open(course.out / "adjustments.toml", "a") as file:
        file.write(marked)
    assert call(course, "report") == 0
    assert sections(course)[0].endswith("bo 1.50 of 2 Bo one No answer (1) ada 0 of 2")
    assert first_block() == marked
    assert "71.50" in (course.out / "gradebook.csv").read_text()


def test_the_command_on_the_page_applies_the_marks(course: Course) -> None:
    submit(course, "ada", "Ada one")
    submit(course, "bo", "Bo one")
    grade(course)
    marks = '[written.1]\npoints = 2\n"ada" = 1.5\n"bo" = ""\n'
    write_files(course.out, {"marks/ta.toml": marks.encode()})
    command = html.unescape(re.findall(r"run <code>(.*?)</code>", page(course))[0])
    assert main(shlex.split(command)[len(COMMAND) :]) == 0
    assert "71.50" in (course.out / "gradebook.csv").read_text()
    overview = text_of(course.out / "overview.html")
    assert "not marked (1) bo" in overview and "until they have a mark" in overview


def test_student_text_stays_text(course: Course) -> None:
    submit(course, "ada<b>", "</pre><script>x</script> `y` {{ 7 * 7 }} \u202e")
    grade(course)
    assert "<script>" not in page(course) and "ada<b>" not in page(course)
    assert "&lt;/script&gt; `y` {{ 7 * 7 }} \\u202e</pre>" in page(course)


def test_markdown_is_rendered(course: Course) -> None:
    submit(course, "ada", "**Yes**, `r`\n\n|N|R|\n|-|-|\n|3|2|")
    grade(course)
    for markup in ("<strong>Yes</strong>", "<code>r</code>", "<td>3</td>"):
        assert markup in page(course)


@pytest.mark.parametrize(
    "text",
    [
        "<img src=//example.com/a onerror=x>",
        "![a](https://example.com/a.png)",
        "[a](javascript:x) <https://example.com>",
        "![a][b]\n\n[b]: //example.com/a.png",
    ],
)
def test_html_and_addresses_stay_as_typed(text: str) -> None:
    rendered = answers_page._markdown(text)
    assert set(re.findall(r"<(\w+)", rendered)) == {"p"}
    assert text_of(str(rendered)) == " ".join(text.split())


@pytest.mark.parametrize(
    "text",
    ["*a_ " * 60_000, "|a" * 1000 + "\n" + "|-" * 1000 + "\na" * 2000],
    ids=["long", "millions of cells"],
)
def test_text_that_would_be_slow_to_parse_is_not_parsed(text: str) -> None:
    assert answers_page._markdown(text) == f"<pre>{text}</pre>"


def test_a_picture_is_shown_with_the_answer_that_names_it(course: Course) -> None:
    path = submit(course, "ada", "![](my%20plot.png)", "![](ring.svg)", "Three")
    for name in ("my plot.png", "other.png"):
        path.with_name(name).write_bytes(b"\x89PNG" + name.encode())
    path.with_name("ring.svg").write_text("<svg></svg>")
    grade(course)
    shown = [
        set(re.findall(r'<(?:img|iframe sandbox) src="attachments/\w+/(.*?)"', each))
        for each in page(course).split("<section>")[1:]
    ]
    assert shown == [
        {"my_plot.png", "other.png"},
        {"ring.svg.html", "other.png"},
        {"other.png"},
    ]


def linked_file(course: Course) -> Path:
    (link,) = set(re.findall(r'href="(attachments/[^"]+)"', page(course)))
    return course.out / unquote(link)


@pytest.mark.parametrize(
    "name, start, expected",
    [
        ("answers.pdf", b"%PDF-1.4", "answers.pdf"),
        ("answers.md", b"%PDF-1.4", "answers.md.pdf"),
        ('é"<script>#.png', b"\x89PNG", "é__script__.png"),
        ("answers.html", b"", "answers.html.txt"),
        ("answers.html", b"GIF89a", "answers.html.gif"),
        ("answers.pages", b"", "answers.pages.txt"),
    ],
)
def test_attachments_are_linked_as_inert_files(
    course: Course, name: str, start: bytes, expected: str
) -> None:
    data = start + b"<script>x</script>"
    (course.add_submission("ada") / name).write_bytes(data)
    grade(course)
    path = linked_file(course)
    assert (path.name, path.read_bytes()) == (expected, data)
    assert "<script>" not in page(course) and "No answer" not in page(course)


def test_an_svg_is_shown_only_as_an_image(course: Course) -> None:
    path = submit(course, "ada", "![](plot.svg)")
    path.with_name("plot.svg").write_text("<svg><script>x</script></svg>")
    grade(course)
    viewer = linked_file(course).read_text()
    assert "data:image/svg+xml" in viewer and "<script>" not in viewer


def test_a_missing_image_is_reported_until_it_is_submitted(course: Course) -> None:
    path = submit(course, "ada", "![](plot.png)")
    grade(course)
    assert "Not kept: plot.png" in sections(course)[0]
    assert "plot.png" in text_of(course.out / "students/ada.html")
    path.with_name("plot.png").write_bytes(b"\x89PNG")
    grade(course)
    assert "Not kept" not in page(course) and linked_file(course).is_file()


def test_other_text_is_shown_at_the_end(course: Course) -> None:
    submit(course, "ada").write_text("An essay without headings")
    without_b = replace(course.lab, parts=course.lab.parts[:1])
    submit(course, "bo", "Bo a", "Bo c", "Bo d", lab=without_b)
    submit(course, "cy").write_text("# Written answers for lab9\nQuestion 1\nCy one")
    grade(course)
    one, two, three, other = sections(course)
    assert "ada has other text cy (the file is for lab9) has other text" in one
    assert "Bo" not in two and "Bo c" in three
    assert "Not assigned to any question ada An essay without headings" in other
    assert "Because of reason d." in other and "bo Bo d" in other
    assert other.endswith("Question 1 Cy one")
    for target in re.findall(r'href="#([^"]+)"', page(course)):
        assert f'id="{target}"' in page(course)


def test_answers_from_a_refused_resubmission_are_shown(course: Course) -> None:
    path = submit(course, "ada", "Draft")
    grade(course)
    submit(course, "ada", "Final")
    path.with_name("ring.c").unlink()
    grade(course, status=1)
    assert sections(course)[0].endswith("submission that has no grade) Final")


def test_a_group_is_shown_once(course: Course) -> None:
    rows = []
    for name, team, answer in (
        ("ada", "1", ""),
        ("bo", "1", "Ours"),
        ("cy", "2", "Mine"),
    ):
        result = graded(course.lab)
        result.student = replace(result.student, name=name, file=name, login=name)
        if answer:
            text = filled_file(course.lab, [answer]).encode()
            result.answers = file_store.save_one(course.out, text)
        rows.append(
            Row(result.student, (Entry(Scheme(course.lab), result, team=team),))
        )
    lab_results = LabResults(course.lab, [], folder=course.out)
    assert answers_page.write(lab_results, rows, 0, course.out)
    assert sections(course)[0].endswith("ada; bo Ours cy Mine")


def test_a_damaged_file_affects_only_its_student(course: Course) -> None:
    submit(course, "ada", "Ada one")
    submit(course, "bo", "Bo one")
    grade(course)
    (course.out / "files" / course.result("ada").answers).write_text("damaged")
    assert call(course, "report") == 0
    assert re.search(r"Bo one No answer \(1\) ada \(.*again", sections(course)[0])


def test_malformed_questions_do_not_stop_grading(course: Course, pool: Path) -> None:
    submit(course, "ada", "Ada one")
    repaired = pool.read_text()
    pool.write_text("## Written questions\n\n### Unfinished\n")
    forget_questions()
    grade(course)
    assert "'Unfinished' needs" in text_of(course.out / "overview.html")
    pool.write_text(repaired)
    forget_questions()
    grade(course)
    assert "[[question]]" in (course.out / "frozen.toml").read_text()


def test_there_is_no_page_without_answers(course: Course) -> None:
    course.add_submission("ada")
    grade(course)
    assert not (course.out / "answers.html").exists()
    overview = (course.out / "overview.html").read_text()
    assert "students/ada.html" in overview and "answers.html" not in overview


def test_some_example_submissions_have_answers(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.undo()
    lab = lab_of("lab1")
    examples.assemble([lab], tmp_path / "examples")
    texts = [path.read_text() for path in tmp_path.glob("examples/*/answers.md")]
    counts = [len(questions.parse_answers(lab, text).by_question) for text in texts]
    assert sorted(counts) == [0, 3, 3]
