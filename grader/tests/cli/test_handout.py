"""Tests which labs handout releases, and that a release is atomic."""

import errno
import itertools
import os
import shutil
import signal
import stat
import subprocess
import sys
from pathlib import Path

import pytest

from grader.cli import handout, installed
from grader.cli.parser import main
from grader.tests.support.course_folder import edit
from grader.tests.support.fake_packages import PAGE, fake_packages
from grader.tests.support.small_disk import with_mounts
from labs.course import site_draft, site_files
from labs.course.lab import ROOT
from tests.support import make, write_files
from tests.thorough import sampled

SITE = Path("handout")
UNDISTURBED = 77  # the exit status of a run that ended before its fault
OWN_FILES = {".git/HEAD": b"main", "CNAME": b"labs.test", "lab4.html": b"Coming soon"}


@pytest.fixture(autouse=True)
def few_sources(monkeypatch):
    monkeypatch.setattr(handout, "sources", lambda _: [])


def contents(folder=Path()):
    """Omits the hidden files that a kill leaves behind while a file is replaced."""
    files = [path for path in folder.rglob("*") if path.is_file()]
    kept = [path for path in files if len(path.suffix) != 33]
    return {str(path.relative_to(folder)): path.read_bytes() for path in kept}


def released():
    return sorted(path.name[7:11] for path in SITE.glob("dynamo-*"))


def frozen():
    return sorted(path.parent.name for path in Path().glob("grades/*/frozen.toml"))


def test_only_named_labs_are_released(run, fall):
    advice = run("handout", status=2).split()
    assert not SITE.exists() and frozen() == []
    run(*advice[advice.index("handout") :])
    run("handout", "--lab=lab3")
    (SITE / "lab1.pdf").unlink()
    run("handout")
    assert released() == frozen() == ["lab1", "lab3"] and (SITE / "lab1.pdf").exists()
    run("handout", "--lab=all")
    assert released() == frozen() == [f"lab{n}" for n in range(1, 6)]


@pytest.mark.parametrize("labs", ["", "all", "lab1,lab2,lab3,lab4,lab5"])
def test_make_passes_on_exactly_the_listed_labs(labs):
    output = make(ROOT, "-n", "handout", "COURSE=fall", *[f"LAB={labs}"] * bool(labs))
    assert (f"--lab='{labs}'" in output) if labs else ("--lab" not in output)


@pytest.mark.parametrize("deleted", [(0, 1, 2), (0,), (2,)])
def test_deleting_a_labs_files_withdraws_it(run, fall, deleted):
    write_files(SITE, OWN_FILES)
    run("handout", "--lab=lab1,lab2")
    for index in deleted:
        (SITE / site_files.names("lab2")[index]).unlink()
    run("handout")
    assert not list(SITE.glob("*lab2*")) and released() == ["lab1"]
    assert OWN_FILES.items() <= contents(SITE).items()
    assert frozen() == ["lab1", "lab2"]


def test_a_page_from_an_interrupted_run_of_2_7_is_no_release(run, fall):
    write_files(SITE, {"lab2.html": PAGE.encode(), "lab2.pdf": b""})
    assert "Removed lab2.html, lab2.pdf" in run("handout", "--lab=lab1")
    assert not list(SITE.glob("*lab2*")) and frozen() == ["lab1"]


def test_the_site_may_be_a_link_and_follows_the_umask(run, fall):
    SITE.symlink_to(write_files(fall.parent / "www", OWN_FILES))
    previous = os.umask(0o027)
    try:
        run("handout", "--lab=lab1")
    finally:
        os.umask(previous)
    assert SITE.is_symlink() and OWN_FILES.items() <= contents(SITE).items()
    names = "reference", "lab1.html", "../fall/grades/lab1/frozen.toml"
    modes = [stat.S_IMODE((SITE / name).stat().st_mode) for name in names]
    assert modes == [0o750, 0o640, 0o600]


def test_an_unreleased_lab_can_change_without_being_released(run, fall):
    run("handout", "--lab=lab1", "--out=../preview")
    edit(fall / "course.toml", '= "tokens,metrics"', '= "all"')
    advice = run("package-gradescope", "--lab=lab1", status=2)
    assert f"delete {fall}/grades/lab1/frozen.toml" in advice


def test_a_second_run_does_not_disturb_the_first(run, fall, tmp_path):
    with site_draft.drafting(write_files(SITE, OWN_FILES), tmp_path):
        assert "another command" in run("handout", "--lab=lab1", status=2)


def test_an_error_of_the_build_is_the_only_message(run, fall, monkeypatch):
    def fail(labs, draft, *_):
        fake_packages(labs, draft)
        draft.fail("pandoc is missing")

    before = contents()
    monkeypatch.setattr(installed, "packages", fail)
    assert run("handout", "--lab=all", status=2) == "grader: pandoc is missing\n"
    assert contents() == before


@pytest.fixture
def without_arm(run, monkeypatch):
    def build(labs, draft, *_):
        fake_packages(labs, draft)
        return "aarch64"

    monkeypatch.setattr(installed, "packages", build)


@pytest.mark.parametrize(
    ("tables", "loss"),
    [
        ('lab2 = {track="full"}', "reference for ring.c."),
        ('lab1 = {}\nlab2 = {parts="A,B"}', "reference for masking.c, staleness.c."),
        ('lab1 = {}\nlab2 = {track="full", puzzles=2}', "lab2 has graded puzzles"),
        ('lab5 = {track="full"}', "reference store of lab4."),
    ],
)
def test_missing_binaries_that_cost_points_stop_a_release(
    run, fall, without_arm, tables, loss
):
    (fall / "course.toml").write_text(f'name = "CS1"\nterm = "Fall"\n{tables}')
    before = contents()
    output = run("handout", "--lab=all", status=2)
    assert loss in output and "Macs" in output and "Debian 14" in output
    assert contents() == before
    assert loss in run("handout", "--lab=all", "--force")
    assert released() == frozen() != []


def test_each_loss_is_accepted_once(run, fall, without_arm):
    assert "must compile the tests." in run("handout", "--lab=lab1")
    run("handout", "--lab=lab2", "--force")
    assert "need another machine" in run("handout")
    edit(fall / "course.toml", "[lab2]", "[lab2]\npuzzles = 2")
    assert "graded puzzles" in run("handout", "--update=points", status=2)


def test_without_a_course_earlier_labs_count_as_assigned(run, without_arm):
    assert "own working files" in run("handout", "--lab=lab2")
    run("handout", "--lab=lab2", "--parts=B", "--force")
    assert "reference for quorum.c." in run("handout", "--lab=lab3", status=2)


def kill():
    os.kill(os.getpid(), signal.SIGKILL)


def interrupt():
    raise KeyboardInterrupt


def fill_disk():
    raise OSError(errno.ENOSPC, os.strerror(errno.ENOSPC))


def disturbed(fault, step, *words):
    """Runs handout in a child process, with a fault before its n-th change to the
    course. Returns the exit status."""
    if pid := os.fork():
        return os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1])
    steps, course = itertools.count(), os.getcwd()

    def hook(event, arguments):
        if event in ("os.rename", "os.link", "shutil.copyfile"):
            if str(arguments[1]).startswith(course) and next(steps) == step:
                fault()

    try:
        sys.addaudithook(hook)
        status = main(["handout", *words])
        os._exit(UNDISTURBED if next(steps) <= step else status)
    finally:
        os._exit(99)


@pytest.mark.parametrize("stride", sampled([1, 4], 4))
@pytest.mark.parametrize("fault", [kill, interrupt, fill_disk])
def test_a_release_is_atomic(run, fall, tmp_path, monkeypatch, fault, stride):
    """Updates lab 1's points and releases lab 2, with a fault at every n-th step."""
    numbers = itertools.count()

    def after(folder, *words):
        monkeypatch.chdir(shutil.copytree(folder, tmp_path / str(next(numbers))))
        if words:
            run("handout", *words)
        return contents()

    write_files(SITE, OWN_FILES)
    run("handout", "--lab=lab1")
    edit(fall / "grades/lab1/frozen.toml", '" = ', '" = 77 # ')
    run("handout")
    words = "--lab=lab1,lab2", "--update=points"
    before, complete = after(fall), after(fall, *words)
    for step in itertools.count(stride - 1, stride):
        after(fall)
        if disturbed(fault, step, *words) == UNDISTURBED:
            break
        folder, left = Path.cwd(), contents()
        if fault is not kill:
            left = {k: v for k, v in left.items() if k in before or k[-4:] != ".bak"}
            # If a hard link fails, the file is copied instead, and the run succeeds.
            assert left == before or contents() == complete
        elif not (SITE / site_draft.PENDING / "journal.json.done").exists():
            visible = {k: v for k, v in left.items() if site_draft.PENDING not in k}
            assert all(v in (before.get(k), complete[k]) for k, v in visible.items())
            assert after(folder, "--lab=lab1") == before
        else:  # the kill came after the commit, but before the report
            assert "Built lab1 lab2." in run("handout", "--lab=lab1", "--update=points")
        assert after(folder, *words) == complete
    assert step > 20


COMMAND = """
import sys
from grader.cli import handout, installed, main
from grader.tests.support.fake_packages import fake_packages
installed.packages, handout.sources = fake_packages, lambda _: []
print("status", main(["handout", *sys.argv[1:]]), flush=True)
"""
ON_A_MOUNT_POINT = """
mkdir handout && mount -t tmpfs -o size=256k none handout && echo own >handout/CNAME
"$1" -c "$2" --lab=lab1
cp -a handout ../before && cat /dev/zero >handout/filler 2>/dev/null
"$1" -c "$2" --lab=all
rm handout/filler && mount -o remount,ro handout
"$1" -c "$2" --lab=all
diff -r handout ../before && ls grades
"""


def test_a_full_or_read_only_mount_point(fall):
    output = with_mounts(ON_A_MOUNT_POINT, sys.executable, COMMAND, cwd=fall)
    _, first, full, second, read_only, third, *grades = output.splitlines()
    assert (first, second, third) == ("status 0", "status 2", "status 2")
    assert f"{fall}/handout: No space left on device" in full
    assert f"{fall}/handout is read-only" in read_only and grades == ["lab1"]


IN_ANOTHER_KIT = """
import pathlib, sys
from grader.cli import installed, main
installed.ROOT = pathlib.Path(sys.argv[1])  # so as not to wait for other tests' builds
sys.exit(main(["handout", "--lab=all"]))
"""


def test_ctrl_c_hides_the_tracebacks_of_the_build(fall, tmp_path):
    script = f"#!{sys.executable}\nimport time\nprint('go', flush=True)\ntime.sleep(60)"
    (write_files(tmp_path / "bin", {"make": script.encode()}) / "make").chmod(0o755)
    variables = {
        "PYTHONPATH": str(ROOT),
        "PATH": f"{tmp_path}/bin:{os.environ['PATH']}",
    }
    with subprocess.Popen(
        [sys.executable, "-c", IN_ANOTHER_KIT, tmp_path],
        env=os.environ | variables,
        stderr=subprocess.PIPE,
        text=True,
        start_new_session=True,
        preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL),
    ) as process:
        assert process.stderr and "go\n" in process.stderr
        os.killpg(process.pid, signal.SIGINT)
        assert process.stderr.read().strip().startswith("grader: interrupted")
    assert process.returncode == 130 and not SITE.exists() and frozen() == []
