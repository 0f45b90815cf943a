"""Tests `make measure-lab5`, and the store that lab 5's package borrows from lab 4."""

import json
import os
import re
import shutil
import signal
import subprocess
from contextlib import suppress
from pathlib import Path

import pytest

from handouts.tests.course_packages import solution, unpack
from labs.course.lab_loader import lab_of
from labs.course.starter import starter_of
from labs.course.syllabus import chosen, parse
from labs.experiments import lab5_measure
from labs.experiments.lab5_measure_cluster import running
from labs.experiments.lab5_measure_page import P99, overload_warning
from labs.experiments.program import FiguresError
from tests.support import ROOT, TIMEOUT_S, minimal_environment, wait_until

pytestmark = pytest.mark.xdist_group("measure")  # the tests share one package
LAB = chosen(lab_of("lab5"), parse("core", "A,B,D"))  # client.c is provided
thorough = pytest.mark.thorough(only=True)
SCENARIO = "SCENARIO=tests/scenarios/lab5-paused-replica.scenario"
LAB3_COORDINATOR = starter_of(lab_of("lab3"), "coordinator.c") + "struct edited;\n"


@pytest.fixture(scope="module")
def package(tmp_path_factory):
    package = unpack(LAB, tmp_path_factory.mktemp("measure"))
    (package.home.parent / "tmp").mkdir()
    return package


@pytest.fixture(autouse=True)
def solved(package):
    shutil.rmtree(package.home / "starter")
    package.install_solution()


def start(package, *words):
    return subprocess.Popen(
        ["make", *words],
        cwd=package.home,
        env=minimal_environment(TMPDIR=str(package.home.parent / "tmp")),
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        start_new_session=True,
        # Restore SIGINT, which is ignored if the tests run as a background job.
        preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL),
    )


def make(package, *words):
    process = start(package, *words)
    output = process.communicate(timeout=600)[0]
    return process.returncode, output


def process_states(package):
    """Returns the state letters of the processes whose working directory is the
    package."""
    states = []
    for process in Path("/proc").glob("[0-9]*"):
        with suppress(OSError):
            if (process / "cwd").readlink() == package.home:
                states.append((process / "stat").read_text().rpartition(") ")[2][0])
    return states


def assert_nothing_is_left(package):
    wait_until(lambda: not process_states(package), 20)
    assert not list((package.home.parent / "tmp").iterdir())


def results_of(package):
    return json.loads(package.read("build/measure/lab5/measurements.json"))


def test_the_store_falls_back_to_the_reference_solution(package):
    assert not [name for name in package.files if name.endswith("/coordinator.c")]
    own = package.home / "starter/vclock.c"
    own.write_text(solution("vclock.c"))
    status, output = make(package, "scenario", SCENARIO, "REAL=1")
    assert status == 0 and "from your own vclock.c and the reference's" in output, (
        output
    )
    own.unlink()
    status, output = make(package, "scenario", SCENARIO)
    assert status == 0 and "built from the reference solution." in output, output


def test_starters_and_a_lab3_coordinator_are_replaced(package):
    """A folder from `make start` has the starters of all labs."""
    for lab in (chosen(lab_of(name), parse("core", None)) for name in ("lab3", "lab4")):
        for name in lab.files:
            for path in (f"starter/{name}", f"labs/starter/{name[:-2]}"):
                (package.home / path).write_text(starter_of(lab, name))
    try:
        status, output = make(package, "scenario", SCENARIO)
        assert status == 0 and "lab 4's, built from the reference s" in output, output
        (package.home / "starter/detector.c").write_text(solution("detector.c"))
        (package.home / "starter/coordinator.c").write_text(LAB3_COORDINATOR)
        status, output = make(package, "scenario", SCENARIO)
        assert status == 0 and "your own detector.c and the ref" in output, output
        assert "cluster program dynamo" in output
        _, output = make(package, "scenario", SCENARIO, "PROGRAM=vclock")
        assert "lab 3's, built from your own coordinator.c and" in output, output
        assert "is not implemented" in output
    finally:
        for path in (package.home / "labs/starter").iterdir():
            if f"labs/starter/{path.name}" not in package.files:
                path.unlink()


@pytest.mark.parametrize("program", ["vclock", "dvv"])
def test_lab3_programs_still_run(package, program):
    steps = "put k v\nget k\nexpect v\n"
    (package.home / "plain.scenario").write_text(steps)
    (package.home / "saved.scenario").write_text(f"cluster program {program}\n{steps}")
    for words in (["SCENARIO=saved"], ["SCENARIO=plain", f"PROGRAM={program}"]):
        status, output = make(package, "scenario", *words)
        assert status == 0 and f"cluster program {program} " in output, output


def test_the_debugger_opens_the_store(package):
    process = start(package, "step", "PORT=0")
    try:
        assert process.stdout is not None
        link = next(line for line in process.stdout if line.startswith("Open "))
        assert "http://" in link
    finally:
        os.killpg(process.pid, signal.SIGINT)
    process.communicate(timeout=60)
    assert_nothing_is_left(package)


def test_all_experiments_are_drawn(package):
    status, output = make(package, "measure-lab5", "SECONDS=1")
    assert status == 0 and "skipped" not in output, output
    assert_nothing_is_left(package)
    page = package.read("build/measure/lab5/index.html")
    assert page.count("<svg") == 3 and "of an independent record" in page
    assert "uses the provided client.c." in page and "Table 2: ratio" in page
    # One second yields too few samples for the 99.9th percentile.
    assert "SECONDS=120" in output
    assert re.search(r"\(Table 2: 99.9th\)</th>(<td>[\d.]+</td>){3}<td>68.9", page)
    results = results_of(package)
    assert results["open"]["latency"]["count"] == results["open"]["requests"]
    assert results["hedging"]["quorum_stale"] == 0


@pytest.mark.parametrize("capacity, rates", [(300, [1000, 250]), (0, [1000, 250, 100])])
def test_an_overloaded_store_is_measured_at_a_lower_rate(monkeypatch, capacity, rates):
    tried = []

    def measure_at(rate, *_):
        tried.append(rate)
        if rate > capacity:
            raise lab5_measure.Overloaded("The store timed out.")
        return {"rate": rate}

    monkeypatch.setattr(lab5_measure, "choose_rate", lambda _: 1000)
    monkeypatch.setattr(lab5_measure, "measure_at", measure_at)
    if capacity:
        assert lab5_measure.measure(None, {}) == {"rate": rates[-1]}
    else:
        with pytest.raises(FiguresError, match="Close other programs"):
            lab5_measure.measure(None, {})
    assert tried == rates


def test_a_timeout_in_a_real_cluster_counts_as_overload(package, monkeypatch):
    program = Path("build/hosts/starter/lab5-measure")
    assert make(package, program)[0] == 0
    launcher = [f"{ROOT}/build/judge/dynamo-cluster", "--lab=labs/lab5-tail/lab.toml"]
    launcher += ["--host=lab4=build/hosts/solution/lab4/host"]
    monkeypatch.chdir(ROOT)
    with pytest.raises(lab5_measure.Overloaded, match="UNAVAILABLE"):
        with running(launcher) as cluster, cluster.paused(1), cluster.paused(2):
            with lab5_measure.Run(
                package.home / program, "closed", *cluster.ports
            ) as run:
                run.result(TIMEOUT_S)


@thorough
def test_unfinished_files_are_reported(package):
    for name in ("load.c", "hedge.c"):
        (package.home / "starter" / name).write_text(starter_of(LAB, name))
    status, output = make(package, "measure-lab5", "SECONDS=1")
    assert status == 0 and "skipped: hedge_begin is not implemented yet." in output, (
        output
    )
    page = package.read("build/measure/lab5/index.html")
    assert page.count("<svg") == 2 and "hedge_begin is not implemented yet." in page
    assert "of an independent record" not in page  # the starter load.c is buggy


@thorough
def test_histogram_stubs_are_reported_instead_of_their_callers(package):
    (package.home / "starter/histogram.c").write_text(starter_of(LAB, "histogram.c"))
    status, output = make(package, "measure-lab5")
    assert status != 0, output
    assert "histogram_open is not implemented yet, so no experiment can run." in output
    assert make(package, "build/hosts/starter/lab5-figures")[0] == 0
    command = [package.home / "build/hosts/starter/lab5-figures", "--only=repair"]
    message = subprocess.run(command, capture_output=True, text=True).stderr
    assert message.startswith("figures: histogram_open is not implemented yet")


def test_an_interrupt_during_a_pause_leaves_nothing(package):
    process = start(package, "measure-lab5", "SECONDS=9")
    try:
        wait_until(lambda: "T" in process_states(package) or process.poll(), 600)
    finally:
        os.killpg(process.pid, signal.SIGINT)
    output = process.communicate(timeout=60)[0]
    assert process.returncode != 0 and "Traceback" not in output, output
    assert_nothing_is_left(package)


def test_the_pause_stays_out_of_the_service_time_p99_on_a_slow_machine():
    (opened,) = [each for each in lab5_measure.EXPERIMENTS if each.name == "open"]
    requests = lab5_measure.RATE_MIN * opened.share * lab5_measure.DEFAULT_SECONDS
    assert opened.connections < 0.005 * requests


@pytest.mark.parametrize("quorum_ms, warns", [(70, False), (400, True)])
def test_an_overload_of_one_kind_of_read_is_reported(quorum_ms, warns):
    result = {
        "pauses": [(0, 60_000)],
        "single": {"percentiles": [(P99, 50_000)]},
        "quorum": {"percentiles": [(P99, 1000 * quorum_ms)]},
    }
    assert bool(overload_warning(result, {"single": 3, "quorum": 3})) == warns
