"""Follows every link, path and command in the output of the real commands, as a student
and as an instructor. Ada and Ben fail the same hidden test for different reasons."""

import html
import json
import re
import shutil
import zipfile

import pytest

from handouts.tests.course_packages import CORE_LABS, class_folder
from labs.course.merged_source import whole
from tests.builds import ccache_variables
from tests.kit.browser import headless_chromium
from tests.kit.journeys.addresses import follow, make_serve, printed_addresses
from tests.kit.journeys.clone import Shell
from tests.support import ROOT, git, write_files
from tests.verdicts.mutants.mutant import edited, load

pytestmark = pytest.mark.xdist_group("addresses")

LAB = CORE_LABS["lab2"]
HIDDEN = "Register.AcknowledgedWritesAreDurable"
PUBLIC = "Register.IsLinearizableWhileNodesCrash"
REAL = "RealRegister.KeepsAcknowledgedWritesWhenAllNodesAreKilled"
# Maps each student to a mutant, and to a phrase that appears only in that student's
# failure report for the test HIDDEN.
STUDENTS = {
    "ada": ("lab2-register-no-write-back", "a get returns a value only"),
    "ben": ("lab2-register-deletes-values-on-restart", "a replica keeps the highest"),
}


def files_of(student):
    texts = {name: whole(name) for name in ("quorum.c", "register.c")}
    texts |= edited(load(STUDENTS[student][0]))
    return {name: text.encode() for name, text in texts.items()}


@pytest.fixture(scope="module")
def browser():
    with headless_chromium() as chromium:
        yield chromium


@pytest.fixture(scope="module")
def ben(tmp_path_factory):
    """A shell in Ben's own folder, whose name must be escaped in a URL."""
    home = tmp_path_factory.mktemp("ben")
    folder = class_folder(home / "my labs", "lab2")
    write_files(folder / "starter", files_of("ben"))
    return Shell(home, folder, **ccache_variables())


@pytest.fixture(scope="module")
def instructor(tmp_path_factory):
    """A shell in a course folder that was moved after it was graded."""
    home = tmp_path_factory.mktemp("instructor")
    with zipfile.ZipFile(home / "submissions.zip", "w") as canvas:
        for number, student in enumerate(STUDENTS, 11):
            for index, (name, data) in enumerate(files_of(student).items()):
                canvas.writestr(f"{student}_{number}_{number}{index}_{name}", data)
    shell = Shell(home, home)
    shell(f"export PATH='{ROOT}/grader/packaging':$PATH")
    shell("dynamo-labs init fall --course six-weeks")
    output = shell("dynamo-labs grade submissions.zip --course fall --lab lab2")
    assert f"Overview: {home.as_uri()}/fall/grades/lab2/overview.html" in output
    shell("mv fall 'fall 2030' && cd 'fall 2030'")
    return shell


def handout_link(browser, url):
    browser.get(url)
    return browser.find_element("id", "handout").get_attribute("href")


def test_in_a_students_folder(browser, ben):
    report = ben(f"make test-lab2 T={PUBLIC}", status=2)
    trace = ben(f"make trace-lab2 T={PUBLIC} SEED=0x1 CASE=0")
    addresses = printed_addresses(report + trace, ben.folder)
    follow(browser, *addresses)
    pages = [url for url in addresses if url.endswith(f"/{PUBLIC}.html")]
    assert len(set(pages)) == 2
    handout = f"{ben.folder.as_uri()}/handouts/lab2.html#"
    assert all(handout_link(browser, page).startswith(handout) for page in pages)
    for command in set(re.findall(r"make test-lab2 T=\S+ [A-Z]+=.*", report)):
        assert "FAIL" in ben(command, status=2)

    with make_serve(ben.folder) as index:
        served = follow(browser, index)
    assert sum(url.endswith(f"/{PUBLIC}.html") for url in served) == 2
    assert any(url.startswith(f"{index}handouts/lab2.html#") for url in served)


def draw(browser, shell, link):
    """Runs the command shown on a failures page, and returns the picture URLs."""
    browser.get(link)
    command = browser.find_element("css selector", ":target code").text
    output = shell(command, status=1)
    pictures = re.findall(r"Picture +(\S+)", output)
    assert pictures and follow(browser, *pictures) >= {*printed_addresses(output, ROOT)}
    assert all(url.startswith(shell.folder.as_uri()) for url in pictures)
    return pictures


def test_in_a_moved_course(browser, instructor):
    grades = instructor.folder / "grades/lab2"
    assert not list(grades.glob("failures/*/*"))
    found = follow(browser, (grades / "overview.html").as_uri())
    assert all(url.startswith(grades.as_uri()) for url in found)
    for path in (*grades.glob("logs/*"), *grades.rglob("*.html")):
        text = path.read_text()
        assert str(instructor.home) not in text and str(ROOT) not in text, path
        if path.parent.name in ("logs", "failures"):
            assert not printed_addresses(text, grades) and "make test" not in text

    links = sorted(url for url in found if url.endswith(f"#{HIDDEN}"))
    pictures = [draw(browser, instructor, link)[0] for link in links]
    assert len(pictures) == len(STUDENTS)
    for student, picture in zip(STUDENTS, pictures):
        browser.get(picture)
        assert browser.find_element("id", "owner").text.startswith(f"{student}: ")
        rule = browser.find_element("id", "story-rule").text.lower()
        assert [s for s, (_, seen) in STUDENTS.items() if seen in rule] == [student]
        # The log shows the same command.
        (log,) = grades.glob(f"logs/{picture.split('/')[-2]}.log")
        assert f"test {log.stem} --lab lab2 -- -k {HIDDEN}\n" in log.read_text()


def test_the_documented_command_is_that_of_the_pages(instructor):
    manual = (ROOT / "grader/docs/grading.md").read_text()
    (command,) = re.findall(r"(?m)^dynamo-labs test .*", manual)
    page = instructor.folder / "grades/lab2/failures/canvas-11.html"
    assert f"<code>{command.replace('quinn', 'canvas-11')}</code>" in page.read_text()


def test_in_a_cloned_course(browser, instructor, tmp_path):
    for words in (["init"], ["add", "-A"], ["commit", "-m", "Grade lab 2"]):
        git(instructor.folder, *words)
    git(tmp_path, "clone", instructor.folder, "clone")
    assistant = Shell(tmp_path, tmp_path / "clone")
    assistant.environment["PATH"] = instructor.environment["PATH"]
    assert not list(assistant.folder.glob("grades/lab2/failures/*"))
    path = assistant.folder / "grades/lab2/overview.html"
    assert str(path) in assistant("dynamo-labs report --lab lab2")
    overview = path.as_uri()
    (link,) = (url for url in follow(browser, overview) if url.endswith(f"#{REAL}"))
    browser.get(draw(browser, assistant, link)[-1])
    assert browser.find_element("id", "owner").text.startswith("ben: the graded run")


def test_in_the_feedback(browser, instructor, ben, tmp_path):
    grades = instructor.folder / "grades/lab2"
    shutil.unpack_archive(grades / "feedback.zip", tmp_path)
    (path,) = tmp_path.glob("ben_*")
    report = html.unescape(path.read_text())
    addresses = printed_addresses(report, ben.folder)
    assert addresses and all("/handouts/" in url for url in addresses)
    follow(browser, *addresses)
    secrets = json.loads((grades / ".seeds.json").read_text()).values()
    hidden = [test.name for test in LAB.of("hidden")]
    assert not [word for word in (*secrets, *hidden, "dynamo-labs") if word in report]

    again = re.findall(rf"make test-lab2 T={PUBLIC} [\w= ]*", report)[0]
    assert "Picture" in ben(again, status=2)
