"""Tests that the scheduler stores, resumes and postpones work, and loses no grade."""

import json
import os
import random
import signal
import subprocess
import time
from typing import Any

import pytest

from grader.common.errors import GraderError
from grader.common.submission import Submission
from grader.intake.read_submission import read_submission
from grader.platforms.gradescope.download import METADATA
from grader.results.folders import out_folder
from grader.results.reader import everything
from grader.results.result import load, next_path
from grader.run import scheduler
from grader.run.progress import summary
from grader.scores.class_results import rows as rows_of
from grader.scores.entries import LabResults
from grader.tests.support.course import HIDDEN, PUBLIC, Course
from grader.tests.support.course import call as main_call
from labs.course.lab import ROOT
from tests.support import command_lines

ALL = [*PUBLIC, *HIDDEN]


@pytest.mark.usefixtures("workers")
def test_a_folder_is_graded_once(course: Course) -> None:
    course.add_submission("ada")
    course.add_submission("bob", "Ring.Finds fail expected 3, was 4")
    course.add_submission("eve", "no build: ring.c:3: error")
    tally = course.grade(jobs=2)
    assert {n: r.score for n, r in tally.results.items()} == {
        "ada": 70,
        "bob": 60,
        "eve": 0,
    }
    assert all(r.complete for r in tally.results.values())
    eve = course.result("eve")
    assert eve.build and eve.build.status == "compile-error"
    assert {t.kind for t in eve.tests} == {"build"}
    before = (course.out / "results/ada.json").stat().st_mtime_ns
    assert course.grade().skipped == 3
    assert (course.out / "results/ada.json").stat().st_mtime_ns == before


def test_a_submission_is_read_once(
    course: Course, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The build uses the files as they were read, even if the folder changes later."""
    folder = course.add_submission("ada", "Ring.Finds fail")

    def once(*words: Any) -> Submission:
        submission = read_submission(*words)
        (folder / "ring.c").unlink()
        return submission

    monkeypatch.setattr(scheduler, "read_submission", once)
    ada = course.grade().results["ada"]
    assert (ada.complete, ada.score) == (True, 60)


def test_a_changed_submission_is_regraded_and_keeps_its_history(course: Course) -> None:
    course.add_submission("ada", "Ring.Finds fail")
    course.grade()
    course.add_submission("ada", "")
    tally = course.grade()
    assert tally.skipped == 0
    ada = course.result("ada")
    assert (ada.score, ada.history[-1]["score"]) == (70, 60)
    assert ada.history[-1]["tests"]["Ring.Finds"] == 0


@pytest.mark.parametrize(
    "script", ["Ring.Finds die", "Ring.Finds infra", "Ring.Finds garbage", "broken kit"]
)
def test_an_infra_error_never_lowers_a_grade(course: Course, script: str) -> None:
    course.add_submission("ada", "Lists.Walk fail")
    course.grade()
    stored = (course.out / "results/ada.json").read_bytes()
    course.add_submission("ada", script)
    tally = course.grade()
    assert tally.ungraded and not tally.results["ada"].complete
    assert (course.out / "results/ada.json").read_bytes() == stored
    attempt = load(next_path(course.out / "results/ada.json"))
    assert attempt is not None and attempt.status == "infra-error"
    if script != "broken kit":  # the judge was restarted for the remaining tests
        assert {t.name for t in attempt.tests if t.passed} == set(ALL) - {"Ring.Finds"}
    course.add_submission("ada", "")  # a working submission replaces the old grade
    course.grade()
    assert course.result("ada").score == 70
    assert not next_path(course.out / "results/ada.json").exists()


def test_a_judge_that_dies_once_is_restarted(course: Course) -> None:
    course.add_submission("ada", f"Lists.Walk flaky {course.root / 'flag'}")
    assert course.grade().results["ada"].score == 70
    assert (course.root / "flag").exists()


@pytest.mark.usefixtures("workers")
def test_a_hanging_submission_does_not_delay_others(course: Course) -> None:
    course.add_submission("a-hang", "Ring.Opens hang 0.1\nLists.Walk hang 0.1")
    course.add_submission("a-slow", "Ring.Finds slow 2")
    for name in ("b", "c"):
        course.add_submission(name)
    tally = course.grade(park_after=1.0)
    assert list(tally.results) == ["b", "c", "a-hang", "a-slow"]
    assert course.result("a-hang").score == 50
    assert [t.kind for t in course.result("a-hang").tests if not t.passed] == [
        "hang",
        "hang",
    ]
    assert course.result("a-slow").score == 70


@pytest.mark.usefixtures("workers")
def test_the_total_time_limit_is_enforced(course: Course) -> None:
    course.add_submission("ada", "Ring.Finds slow 60")
    started = time.monotonic()
    course.grade(total_s=2, park_after=60.0)
    assert time.monotonic() - started < 40
    ada = course.result("ada")
    assert ada.complete and ada.score == 10
    timed_out = ada.test("Lists.Walk")
    assert (
        timed_out and timed_out.kind == "time" and "limit of 2 s" in timed_out.message
    )


def test_a_refusal_has_a_reason_and_does_not_affect_others(course: Course) -> None:
    course.add_submission("ada")
    course.add_submission("bob")
    (course.submissions / "bob" / "ring.c").unlink()
    (course.submissions / "bob" / "ring.c").symlink_to("/etc/passwd")
    (course.submissions / "cyd.zip").write_bytes(b"PK but no zip")
    (course.submissions / "dan.rar").write_bytes(b"Rar!")
    tally = course.grade()
    status = {n: r.status for n, r in tally.results.items()}
    assert status == {
        "ada": "graded",
        "bob": "refused",
        "cyd": "refused",
        "dan": "refused",
    }
    assert "link" in course.result("bob").note


def test_arguments_for_pytest_select_tests(course: Course) -> None:
    course.add_submission("ada")
    tally = course.grade(pytest_args=("-k", "Ring and not hidden"))
    ada = tally.results["ada"]
    assert not ada.complete and ada.status == "pending"
    assert [t.name for t in ada.tests] == ["Ring.Opens", "Ring.Finds"]
    assert course.grade().results["ada"].score == 70  # resumes the partial result


def test_xdist_within_a_submission(course: Course) -> None:
    course.add_submission("ada", "Ring.Finds fail no\nLists.Walk die")
    tally = course.grade(pytest_args=("-n", "2"))
    ada = tally.results["ada"]
    assert ada.status == "infra-error" and ada.score == 50
    assert len(ada.tests) == 5


@pytest.mark.usefixtures("workers")
def test_regrading_keeps_the_old_grade_until_it_completes(
    course: Course,
) -> None:
    course.add_submission("ada", f"Ring.Opens flaky {course.root / 'flag'}")
    course.grade()
    tally = course.grade(again=True, pytest_args=("-k", "Opens"))
    assert not tally.results["ada"].complete
    assert course.result("ada").complete and not course.result("ada").history
    course.grade()  # completes the regrade that --again started
    assert len(course.result("ada").history) == 1
    assert course.grade().skipped == 1


def test_students_with_the_same_name_stay_separate(course: Course) -> None:
    """A student's identity must not depend on a name that the student can choose."""
    course.submissions.mkdir()
    people = (("1", "ann@x.edu"), ("2", "eve@x.edu"))
    table = {}
    for number, mail in people:
        key = f"submission_{number}"
        (course.submissions / key).mkdir()
        (course.submissions / key / "ring.c").write_text(
            "" if number == "1" else "Ring.Finds fail"
        )
        table[key] = {":submitters": [{":name": "Ann", ":email": mail, ":sid": number}]}
    (course.submissions / METADATA).write_text(json.dumps(table))
    course.grade()
    rows = rows_of([LabResults(course.lab, everything(course.out))])
    found = {row.student.login: (row.student.id, row.score) for row in rows}
    assert found == {"ann@x.edu": ("1", 70), "eve@x.edu": ("2", 60)}


def test_a_starter_submitted_with_another_lab_keeps_the_grade(course: Course) -> None:
    folder = course.add_submission("ada", "Ring.Finds fail")
    course.grade(skip_absent=True)
    starter = (ROOT / "starter/ring.c").read_text()
    (folder / "ring.c").write_text(starter)
    tally = course.grade(skip_absent=True)
    assert (tally.skipped, course.result("ada").score) == (1, 60)
    # When the lab is graded on its own, the starter counts as the submission.
    assert course.grade().skipped == 0
    ada = course.result("ada")
    assert (ada.score, ada.untouched, len(ada.history)) == (70, True, 1)
    # From then on, the starter is treated like any other submission, so it is regraded
    # when the kit changes.
    assert course.grade(skip_absent=True).skipped == 1
    (course.root / "kit/allowed-symbols.txt").write_text("memcpy\nmemcmp\n")
    tally = course.grade(skip_absent=True)
    assert (tally.done, tally.skipped) == (1, 0)


def test_a_starter_with_new_puzzle_answers_replaces_a_starter(course: Course) -> None:
    (course.lab.home / "puzzles").mkdir()
    (course.lab.home / "puzzles/easy.toml").touch()
    folder = course.add_submission("ada", (ROOT / "starter/ring.c").read_text())
    course.grade(skip_absent=True)
    (folder / "easy.scenario").write_text("hold\n")
    course.grade(skip_absent=True)
    assert "easy.scenario" in course.result("ada").stored


def test_the_summary_counts_submissions_that_need_attention(course: Course) -> None:
    course.add_submission("ada")
    (course.add_submission("bob") / "ring.c").rename(
        course.submissions / "bob/essay.txt"
    )
    tally = course.grade()
    first, second, *_ = summary(tally)
    assert first == "2 submitted, 1 graded, 1 needs attention."
    assert second.startswith("Refused: 1 (bob). No new grade was recorded")
    first, second, *_ = summary(tally, zero_refused=True)
    assert first == "2 submitted, 1 graded."
    assert second.startswith("Refused: 1 (bob). Each counts as 0")
    only = summary(course.grade(skip_absent=True))
    assert next(only).endswith(" 1 contains no files for this lab.")


def test_only_and_seed(course: Course, capsys: Any) -> None:
    course.add_submission("ada")
    course.add_submission("bob")
    assert main_call(course, "grade", str(course.submissions), "--only=bob") == 0
    assert [result.student.file for result, _ in everything(course.out)] == ["bob"]
    assert main_call(course, "grade", str(course.submissions), "--only=eve") == 2
    assert "no submission has that name" in capsys.readouterr().err
    tally = course.grade("bob", seed="0x0000000000000007")
    assert tally.skipped == 0 and course.result("bob").seed.endswith("07")


def test_concurrent_runs_cannot_share_an_output_folder(course: Course) -> None:
    course.add_submission("ada")
    with out_folder(course.out):
        with pytest.raises(GraderError, match="another grading"):
            course.grade()


def test_an_unwritable_folder_is_reported(course: Course) -> None:
    course.add_submission("ada")
    (course.root / "file").write_text("")
    with pytest.raises(GraderError, match="cannot write to .*Not a directory"):
        course.grade(out=course.root / "file" / "out")


def test_a_full_disk_loses_nothing(course: Course) -> None:
    """Simulates a full disk with a file size limit that the result exceeds."""
    course.add_submission("ada", "Ring.Opens fail")
    course.grade()
    stored = (course.out / "results/ada.json").read_bytes()
    # The slow test outlasts SAVE_INTERVAL_S, so an unfinished attempt is written first.
    script = f"Ring.Opens fail {'x' * 3_500}\n{HIDDEN[0]} slow 0.7"
    course.add_submission("ada", script)
    process = subprocess.run(
        ["prlimit", "--fsize=4200", *_grade_command(course)],
        cwd=ROOT,
        capture_output=True,
        text=True,
        timeout=200,
    )
    assert process.returncode == 2, process.stderr
    assert "ada.next.json: File too large" in process.stderr
    assert "cannot write" in process.stderr and process.stderr.count("\n") == 1
    assert (course.out / "results/ada.json").read_bytes() == stored
    course.grade()
    assert course.result("ada").score == 60


def _grade_command(course: Course) -> list[str]:
    return course.cli(
        "grade",
        str(course.submissions),
        f"--out={course.out}",
        "--jobs=2",
        "--no-report",
        *course.flags(),
    )


def test_grading_resumes_after_random_kills(course: Course) -> None:
    names = [f"s{i}" for i in range(3)]
    for name in names:
        course.add_submission(
            name, "\n".join(f"{test} slow 0.3" for test in ALL) + "\nRing.Finds fail"
        )
    rng = random.Random(7)
    kills, seen = 0, {name: set[str]() for name in names}
    for round_ in range(40):
        process = subprocess.Popen(
            _grade_command(course),
            cwd=ROOT,
            stdout=subprocess.DEVNULL,
            # Restore SIGINT, which is ignored if the tests run in the background.
            preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL),
        )
        # Python can lose a SIGINT that arrives while it is still importing the grader.
        while not any(course.out.glob("results/*.json")) and process.poll() is None:
            time.sleep(0.01)
        signum = signal.SIGKILL if round_ % 3 else signal.SIGINT
        try:
            process.wait(rng.uniform(0.3, 0.6 + round_))
        except subprocess.TimeoutExpired:
            process.send_signal(signum)
            process.wait()
            kills += 1
        for name in names:  # results must always be valid and must never lose a verdict
            result = load(course.out / "results" / f"{name}.json")
            now = {t.name for t in result.tests} if result else set()
            assert seen[name] <= now
            seen[name] = now
        if process.returncode == 0:
            break
    assert kills >= 2 and process.returncode == 0
    assert all(course.result(name).score == 60 for name in names)
    time.sleep(0.1)
    assert not _running(bytes(course.root)), "a judge outlived the grader"


INTERRUPTED_FINALIZER = """
import signal, sys, time
from grader.cli import main
from grader.tests.support.fake_backend import FakeBackend

class Garbage:
    def __del__(self):
        signal.raise_signal(signal.SIGTERM)

class Interrupted(FakeBackend):
    def detect_sandbox(self, *_):
        Garbage()
        time.sleep(60)
        sys.exit("the signal was lost")

sys.exit(main(backend=Interrupted()))
"""


def test_a_signal_during_a_finalizer_stops_grading(course: Course) -> None:
    course.add_submission("ada")
    python, _, _, *arguments = _grade_command(course)
    command = [python, "-c", INTERRUPTED_FINALIZER, *arguments]
    process = subprocess.run(command, cwd=ROOT, capture_output=True, text=True)
    assert process.returncode == 130 and "grader: interrupted" in process.stderr


@pytest.mark.parametrize("kill_server", [True, False])
@pytest.mark.usefixtures("workers")
def test_grading_continues_after_a_worker_is_killed(
    course: Course, kill_server: bool
) -> None:
    """Kills the fork server if `kill_server` is True, and otherwise the job process."""
    for name in ("ada", "bob"):
        course.add_submission(name, "Ring.Finds slow 2")
    command = [*_grade_command(course), "--jobs=1"]
    with subprocess.Popen(command, cwd=ROOT, stdout=subprocess.DEVNULL) as grading:
        words = f"grader.run.worker\0{grading.pid}\0".encode()
        while len(found := _running(words)) < 2:
            assert grading.poll() is None
            time.sleep(0.01)
        (killed,) = (pid for pid in found if (os.getsid(pid) == pid) == kill_server)
        os.kill(killed, signal.SIGKILL)
    assert grading.returncode == 0
    assert not _running(words)
    assert [course.result(name).score for name in ("ada", "bob")] == [70, 70]


def _running(words: bytes) -> list[int]:
    """Returns the PIDs of the processes whose command line contains `words`."""
    return [pid for pid, line in command_lines().items() if words in line]


def test_the_command_line_from_grade_to_diff(course: Course) -> None:
    course.add_submission("ada", "Ring.Finds fail")

    def call(*words: str) -> str:
        process = subprocess.run(
            course.cli(*words), cwd=ROOT, capture_output=True, text=True, timeout=200
        )
        assert process.returncode == 0, process.stderr
        return process.stdout

    out = f"--out={course.out}"
    output = call("grade", str(course.submissions), out, *course.flags())
    assert (
        "1 submitted, 1 graded." in output
        and "60/70" in output
        and "Median time" in output
    )
    assert " passed" not in output
    assert (course.out / "overview.html").is_file()
    course.add_submission("ada", "")
    call("grade", str(course.submissions), out, "--no-report", *course.flags())
    assert "ada: 60 -> 70  (+10)" in call("diff", out)
    assert "Ring.Finds: 0 -> 10" in call("diff", str(course.out))
    assert "ada,,,ada,,70" in call("collect", out, "--to", "-")
    for kind in ("gradescope", "csv", "junit"):
        call("export", kind, out)
    assert "ada,,,ada,,70" in call("export", "csv", out, "--to", "-")
    assert "<testsuite " in call("export", "junit", out, "--to", "-")
    results = course.out / "gradescope/ada/results.json"
    assert json.loads(results.read_text())["score"] == 70
    assert "each counted once" in call("check", f"--judges={course.root / 'judge'}")
    call("report", out)
