"""Follows a self-learner through the checkpoint of every step, at a terminal.

The learner types the Check commands of lab 1. With THOROUGH=1, the learner runs
all tests after each step of every lab, and every checkpoint is also graded.
"""

import html
import json
import re
import shlex
import shutil
from fnmatch import fnmatchcase

import pytest

from handouts.build import self_study_labs
from handouts.tests import sessions
from handouts.tools import checkpoints, directives
from labs.course import course_file
from labs.course.starter import starter_of
from tests.builds import copy_objects
from tests.kit.journeys.clone import Shell
from tests.support import PYTHON, ROOT, run
from tests.terminal import COLUMNS, ROWS, run_at_terminal
from tests.thorough import is_thorough

pytestmark = [pytest.mark.thorough, pytest.mark.xdist_group("checkpoints")]
LABS = {lab.id: lab for lab in self_study_labs()}
DESIGNS = "lab1-tree lab2-list lab3-lists lab4-deep lab4-ordered lab5-sparse".split()
LAST_RUN = "build/hosts/starter/failures/last-run"


def checkpoints_of(lab):
    return checkpoints.of_steps(lab, directives.steps_of(lab))


@pytest.fixture(scope="module")
def learner(tmp_path_factory):
    home = tmp_path_factory.mktemp("checkpoints")
    shell = Shell(home, ROOT)
    shell(f"{PYTHON} -m handouts.start --folder=~/my-labs && cd ~/my-labs")
    copy_objects(shell.folder, judges=True)
    yield shell
    shutil.rmtree(shell.folder)


def at_terminal(learner, line):
    words = shlex.split(line)
    _, output = run_at_terminal(*words, cwd=learner.folder, env=learner.environment)
    print(f"$ {line}\n{output}")
    return output


def next_step(output):
    return re.findall(r"html#([\w-]+)", output[output.rindex("Next: ") :])[0]


def start_over(learner, lab):
    """Restores a lab's starters and clears its progress. All tests share one folder."""
    for name in lab.files:
        (learner.folder / "starter" / name).write_text(starter_of(lab, name))
    (learner.folder / LAST_RUN).unlink(missing_ok=True)
    for marker in learner.folder.glob(f"build/hosts/starter/finished/{lab.id}-*"):
        marker.unlink()


def write_register(learner, anchor, *edits):
    """Writes lab 2's checkpoints up to a step, and then applies (old, new) edits."""
    for each in checkpoints_of(LABS["lab2"]):
        text = each.after
        for old, new in edits:
            text = text.replace(old, new)
        (learner.folder / "starter" / each.file).write_text(text)
        if each.step.anchor == anchor:
            return


WAITS_FOR_R = ("op, node->config.w)", "op, node->config.r)")


def test_one_mistake_gives_one_failure_and_one_step(learner):
    write_register(learner, "recovery", WAITS_FOR_R)
    output = at_terminal(learner, "make test-lab2")
    (failed,) = re.findall(r"FAIL  (\S+)", output)
    assert f"Next: {failed}" in output and next_step(output) == "put"
    assert output.count(f"make test-lab2 T={failed}") == 1 and "side trip" not in output
    screen = output[output.index("  FAIL") :].splitlines()
    assert sum(max(1, -(-len(line) // COLUMNS)) for line in screen) <= ROWS

    (command,) = re.findall(r"Steps 1 to 4 of 8 pass. To run all tests: (.*)", output)
    for full in (at_terminal(learner, command), learner("make test-lab2", status=2)):
        (counts,) = re.findall(r"(\d+) passed, (\d+) failed, (\d+) not written", full)
        assert sum(map(int, counts)) == len(LABS["lab2"].tests)
        assert int(counts[1]) > 1 and next_step(full) == "put"
    # The run without a terminal has replayed only the failure that it shows.
    pages = learner.folder.glob("build/hosts/starter/failures/Register*.html")
    assert [page.stem for page in pages] == [failed]


def test_a_later_steps_test_links_to_the_step_of_the_broken_rule(learner):
    write_register(learner, "recovery", WAITS_FOR_R)
    output = at_terminal(learner, "make test-lab2 T=RegisterSizes.WaitsFor*")
    assert set(re.findall(r"lab2.html#([\w-]+)", output)) == {"put"}


def test_a_write_back_without_its_value_links_to_the_write_back(learner):
    copy_value = "rv = slice_assign(&op->value, replies[chosen].value);"
    write_register(learner, "by-hand", (copy_value, "rv = DYN_OK;"))
    output = at_terminal(learner, "make test-lab2 T=Register.GetReturnsNewestReply")
    assert 'wrote back ""' in output and next_step(output) == "by-hand"


def test_an_unwritten_step_does_not_block_later_ones(learner):
    facts = "struct quorum_facts *facts)\n{\n"
    write_register(learner, "put", WAITS_FOR_R, (facts, f"{facts}return DYN_ETODO;\n"))
    output = at_terminal(learner, "make test-lab2")
    assert "todo  quorum_facts" in output and "Steps 2 to 4 of 8 pass." in output
    assert next_step(output) == "put"


def test_the_tests_of_unread_steps_are_not_shown_as_failures(learner):
    write_register(learner, "get")
    output = at_terminal(learner, "make test-lab2")
    assert "FAIL" not in output and " 0 failed" in output and "side trip" not in output


@pytest.mark.parametrize(
    "lab", list(LABS.values())[: None if is_thorough() else 1], ids=lambda lab: lab.id
)
def test_each_checkpoint_leads_to_the_next_step(learner, lab):
    start_over(learner, lab)
    found, so_far = checkpoints_of(lab), set()
    for each, following in zip(found, [*found[1:], None]):
        (learner.folder / "starter" / each.file).write_text(each.after)
        part = "" if is_thorough() else f" PART={each.step.part.name}"
        output = at_terminal(learner, f"make test-{lab.id}{part}")
        so_far |= set(each.step.tests)
        results = (learner.folder / LAST_RUN).read_text()
        assert so_far <= set(re.findall(r"(\S+) passed", results))
        assert "warning" not in output
        if each.file == "coordinator.c":  # truncation is a side trip
            assert "todo  vclock_truncate" not in output
        assert following is None or next_step(output) == following.step.anchor


def take_whole_file(learner, lab, anchor):
    """Runs the command in a step's "Still stuck?" box."""
    page = (learner.folder / f"handouts/{lab}.html").read_text()
    step = html.unescape(re.sub(r"<[^>]*>", "", page.partition(f'id="{anchor}"')[2]))
    learner(re.findall(r"cp --backup.*", step)[0])


def test_taking_the_whole_file_keeps_every_earlier_version(learner):
    path = learner.folder / "starter/register.c"
    for text in ("first", "second"):
        path.write_text(text)
        take_whole_file(learner, "lab2", "retries")
    backups = sorted(path.parent.glob("register.c.*"))
    assert [each.read_text() for each in backups] == ["first", "second"]
    assert "pending_set_retry" in path.read_text()


@pytest.mark.thorough(only=True)
def test_the_first_evening_leads_from_the_starter_shop_to_lab_1(learner):
    for lab in LABS.values():
        start_over(learner, lab)
    figures, typed = learner.folder / "build/figures/lab5", []
    output = learner("make next-step LAB=lab5")
    while "make test-lab1" not in output:
        advice = output[output.rindex("Next: ") :]
        command = [*re.findall(r"(?m)^ +(make .*)", advice), "make test-lab5"][0]
        if "FAIL  Shop." in output or "fix the main cause" in advice:
            take_whole_file(learner, "lab5", next_step(advice + " html#failover"))
        typed.append(command)
        assert len(typed) < 20
        output = at_terminal(learner, command)
    assert typed[:2] == ["make shop DAY=stalls", "make figures-lab5"]
    lesson = (figures / "index.html").read_text()
    assert re.findall("<h2>(.*)</h2>", lesson) == ["Coordinated omission", "Fan-out"]
    assert "Check failed" not in lesson and "<p class=verdict>" not in lesson
    ending = (figures / "bought/index.html").read_text()
    assert "What saved your shop" in ending and "lab1.html" in ending
    assert "You have finished" not in ending and "make export" not in ending
    assert re.search(r"<td class=far>\d{3} missed</td><td>0 missed", ending)
    for link in re.findall(r'href="([.][^"#]*)', ending):
        assert (figures / "bought" / link).exists()


@pytest.mark.parametrize("number", [2, 3, 4])
def test_the_opening_session_works_if_the_earlier_labs_were_skipped(
    learner, number, tmp_path
):
    for lab in LABS.values():
        start_over(learner, lab)
    current = learner.folder / "build/current-lab"
    current.write_text(f"lab{number}")
    handout = directives.expand(LABS[f"lab{number}"])
    (transcript,) = re.findall(r"(?s)```text\n(\$ make cluster LAB=.*?)```", handout)
    sessions.replay_cluster(sessions.parse(transcript), learner.folder, str(tmp_path))
    assert current.read_text() == f"lab{number}"


@pytest.mark.thorough(only=True)
@pytest.mark.parametrize("lab", LABS.values(), ids=lambda lab: lab.id)
def test_each_whole_file_works_with_independent_files(learner, lab):
    others = sorted(ROOT.glob("tests/solutions/alternatives/*/*.c"))
    folder = learner.folder / f"independent-{lab.id}"
    shutil.copytree(learner.folder / "starter", folder)
    found = checkpoints_of(lab)
    for number, each in enumerate(found):
        for path in others:
            if path.parent.name in DESIGNS and path.name not in lab.given:
                shutil.copy(path, folder)
        shutil.copy(learner.folder / checkpoints.packaged_path(lab, each), folder)
        if each.file == "siblings.c":  # its box says that it resets truncation
            clocks = folder / "vclock.c"
            head = r"int vclock_truncate\([^;{]*\{"
            clocks.write_text(
                re.sub(head, r"\g<0>return DYN_ETODO;", clocks.read_text())
            )
        earlier = (e for e in found[: number + 1] if e.file == each.file)
        tests = ":".join(name for e in earlier for name in e.step.tests)
        output = learner(f"make test-{lab.id} SRC={folder.name} T={tests}")
        assert " 0 failed" in output and "not written" not in output


@pytest.mark.thorough(only=True)
@pytest.mark.parametrize(
    "lab", course_file.recommended()["six-weeks"].chosen_labs(), ids=lambda lab: lab.id
)
def test_each_checkpoint_scores_more_than_the_one_before(lab, tmp_path):
    found = checkpoints_of(lab)
    files = {name: starter_of(lab, name) for name in lab.files}
    for number, each in enumerate(found):
        files[each.file] = each.after
        (tmp_path / f"in/step{number}").mkdir(parents=True)
        for name, text in files.items():
            (tmp_path / f"in/step{number}" / name).write_text(text)
    grader, course = (PYTHON, "-m", "grader"), tmp_path / "course"
    run(*grader, "init", course, "--course=six-weeks")
    run(*grader, "grade", f"--lab={lab.id}", f"--course={course}", tmp_path / "in")
    paths = (next(course.rglob(f"results/step{n}.json")) for n in range(len(found)))
    results = [json.loads(path.read_text()) for path in paths]
    scores = [result["score"] for result in results]
    print(scores)
    assert scores == sorted(set(scores))
    passed_before = set()
    for each, result in zip(found, results):
        passed = {t["name"] for t in result["tests"] if t["verdict"] == "passed"}
        assert passed >= set(each.step.tests)
        # If a test already passes before its step, the step must claim it explicitly.
        for name in passed_before & set(each.step.tests):
            assert any(fnmatchcase(name, p) for p in each.step.patterns), name
        passed_before = passed
