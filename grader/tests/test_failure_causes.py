"""Tests failures that are caused by a faulty test or by a file from an earlier lab."""

import os
import shutil
import signal
import time
from dataclasses import dataclass, replace
from types import SimpleNamespace

import pytest

from grader.common.options import Options
from grader.intake.find_submissions import find_submissions
from grader.results.result import load
from grader.results.statuses import Status
from grader.run import scheduler, time_budget
from grader.tests.fake_backend import FakeBackend
from grader.tests.test_checkoffs import run
from labs.course.lab import lab_of
from labs.course.merged_source import whole
from tests.support import write_files
from tests.verdicts import workbench


def broken(file, function, statement):
    """Returns a reference file in which a function starts with `statement`."""
    text = whole(file)
    body = text.index("\n{", text.index(f"\nint {function}(")) + 2
    return (text[:body] + statement + text[body:]).encode()


@pytest.mark.parametrize(("failed_by_reference", "score"), [(7, 70), (8, 60)])
def test_a_case_that_the_reference_fails_costs_no_points(
    course, failed_by_reference, score
):
    (course.root / "kit/build-host.sh").write_text('mkdir "$2" && cp "$4" "$2/host"')
    (course.root / "ring.o").write_text(f"Ring.Finds drawn {failed_by_reference}")
    course.add_submission("ada", "Ring.Finds drawn 7")
    course.grade(reference=course.root)
    assert course.result("ada").score == score


def test_checking_the_reference_uses_none_of_the_time_limit(monkeypatch):
    clock = SimpleNamespace(monotonic=lambda: 0)
    monkeypatch.setattr(time_budget, "time", clock)
    budget = time_budget.Budget(10, 10)
    with budget.paused():
        clock.monotonic = lambda: 60
    assert not budget.is_over() and budget.clock_s() == 0


def test_there_is_no_grade_if_the_reference_cannot_be_checked(course):
    course.add_submission("ada", "Ring.Finds drawn 7")
    result = course.grade().results["ada"]
    assert result.status == Status.INFRA_ERROR and "make reference" in result.note


@pytest.mark.parametrize("shared_bug", [False, True])
def test_real_judges_replay_a_failed_case_on_the_reference(tmp_path, shared_bug):
    """A wrong solution still fails if its test is rerun with the standard seed."""
    lab = replace(lab_of("lab1"), edition=3)
    lab = lab.with_tests([lab.by_name["Metadata.CountsTokensOrPartitions"]])
    ring = broken("ring.c", "ring_open", "if (config) return DYN_EINVAL;")
    source = write_files(tmp_path / "in/ada", {"ring.c": ring})
    reference = shutil.copytree(Options.reference, tmp_path / "reference")
    if shared_bug:
        assert workbench.build(lab, source, tmp_path / "host")[0] == 0
        shutil.copy(tmp_path / "host/ring.o", reference)
    options = Options(seed="0x0000000000000007", reference=reference)
    plan = scheduler.Plan(lab, source.parent, tmp_path / "out", options)
    tally = scheduler.grade(plan, find_submissions(source.parent).sources)
    (test,) = tally.results["ada"].tests
    assert not test.passed
    assert f"SEED={'0x1' if shared_bug else '0x7'} " in test.message


def test_the_overview_names_a_faulty_file_from_an_earlier_lab(
    tmp_path, capsys, monkeypatch
):
    monkeypatch.setattr(scheduler, "BLAME_SHARE", 2)  # for a heavily loaded machine
    files = {name: whole(name).encode() for name in lab_of("lab2").sources}
    files["ring.c"] = broken("ring.c", "ring_open", "if (config) return DYN_EINVAL;")
    write_files(tmp_path / "in/ada", files)
    files["quorum.c"] = broken("quorum.c", "quorum_open", "return DYN_EINVAL;")
    write_files(tmp_path / "in/bob", files)
    run("grade", "lab2", tmp_path, tmp_path / "in", "--track=core", "--parts=A,B")
    for student, is_blamed in ("ada", True), ("bob", False):
        result = load(tmp_path / f"out/results/{student}.json")
        assert result is not None
        ring = result.needs[0]
        assert (ring.file, ring.is_at_fault) == ("ring.c", is_blamed)
    message = "fails because of ring.c from an earlier lab"
    assert message in (tmp_path / "out/overview.html").read_text()
    assert message in "".join(capsys.readouterr())


@dataclass(frozen=True)
class JoinsScripts(FakeBackend):
    """Concatenates the files to form the fake judge's script. A relink writes its time
    limit to kit/../relinked, and then kills the process if the script contains "kill on
    relink"."""

    def build(self, slot, kit, target, names, files, out, relink_by=None):
        script = b"\n".join(files[name] for name in names)
        if relink_by is not None:
            (kit.parent / "relinked").write_text(str(relink_by - time.monotonic()))
            if b"kill on relink" in script:
                os.kill(os.getpid(), signal.SIGKILL)
        return super().build(slot, kit, target, ["all"], {"all": script}, out)


def grade_with_earlier_files(course, own, earlier, reference=""):
    folder = course.add_submission("ada", own)
    for name, script in earlier.items():
        (folder / name).write_text(f"{script}\nint code;")
        (course.root / name).with_suffix(".o").write_text(reference)
    lab = replace(course.lab, needs=tuple(earlier))
    course.grade(lab=lab, reference=course.root, backend=JoinsScripts())
    return course.result("ada")


def test_only_the_faulty_earlier_files_are_blamed(course, monkeypatch):
    monkeypatch.setattr(scheduler, "BLAME_SHARE", 1000)
    earlier = {"a.c": "Ring.Finds fail", "b.c": "", "c.c": "Lists.Walk fail"}
    grade = grade_with_earlier_files(course, "", earlier)
    why = "the failed tests pass with the reference version of a.c and c.c"
    assert [need.why for need in grade.needs] == [why, "", why]


def test_the_search_for_a_faulty_file_has_a_quarter_of_the_time(course):
    """The rerun would outlast the time limit of the whole job."""
    earlier = {"a.c": "Ring.Finds fail"}
    slow = "Ring.Finds slow 1000"
    grade = grade_with_earlier_files(course, "Ring.Opens slow 1", earlier, slow)
    assert (grade.status, grade.score, grade.needs[0].why) == (Status.GRADED, 60, "")
    assert float((course.root / "relinked").read_text()) < grade.spent_ms / 4000
    assert "passed" in (course.out / "logs/ada.log").read_text()  # pytest finished


def test_the_grade_is_stored_before_the_search_for_a_faulty_file(course, monkeypatch):
    monkeypatch.setattr(scheduler, "BLAME_SHARE", 1000)
    earlier = {"a.c": "Ring.Finds fail"}
    grade = grade_with_earlier_files(course, "kill on relink", earlier)
    assert (course.root / "relinked").exists()
    assert (grade.status, grade.score) == (Status.GRADED, 60)
