"""Tests the XML and JSON reports that GTEST_OUTPUT requests, and the judge's --help."""

import json
import os
import re
import shutil
from collections.abc import Iterator
from pathlib import Path
from xml.etree import ElementTree

import pytest

from labs.course.lab_loader import lab_of
from tests.kit.judge import bad_ring
from tests.kit.judge.bad_ring import EFFICIENCY, JUDGE, LAB, LEAVE
from tests.support import ROOT, minimal_environment, run

BODIES = {
    "none": "",
    "garbles": r"""
    fputs("caf\xc3\xa9 \x01\x1b[31m \xff \xef\xbf\xbf ]]> <&\"\n", stderr);
    abort();""",
    "loops": """
    for (volatile int i = 0;; i = 1)
        continue;""",
}
WRONG = "LoadImbalance.CountsNodesBeyondThreshold"
UNWRITTEN = "RingLookup.FindsFirstTokenAtOrAfterPosition"
RUN_JUDGES = "sh", ROOT / "labs/framework/scripts/run-judges.sh", ""


@pytest.fixture(scope="module")
def source(judge_built: None, tmp_path_factory: pytest.TempPathFactory) -> Path:
    folder = tmp_path_factory.mktemp("report")
    built = bad_ring.compile_host(folder, bad_ring.source(BODIES), rules=False)
    assert built.returncode == 0, built.stderr
    return folder


@pytest.fixture
def flags(source: Path, tmp_path: Path):
    def for_fault(fault: str, *tests: str, lab: Path = LAB) -> list[str]:
        program, number = (source / "out/host").read_bytes(), list(BODIES).index(fault)
        host = bad_ring.committing(program, number + 1, tmp_path / "host")
        filter_ = "--gtest_filter=" + ":".join(tests)
        return [f"--host={host}", f"--lab={lab}", f"--steps={tmp_path}", filter_]

    return for_fault


def read_report(path: Path) -> dict[str, tuple[str, str]]:
    """Maps each test to its status ("passed", "failure" or "skipped") and message."""
    tests = {}
    for case in ElementTree.parse(path).iter("testcase"):
        name = f"{case.get('classname')}.{case.get('name')}"
        assert name not in tests
        tests[name] = "passed", ""
        for result in (*case.iter("failure"), *case.iter("skipped")):
            tests[name] = result.tag, result.text or ""
    return tests


@pytest.mark.parametrize("jobs", [0, 1, 3])
def test_each_test_has_its_verdict_and_report(flags, tmp_path: Path, jobs: int) -> None:
    report = tmp_path / "report.xml"
    tests = flags("none", EFFICIENCY, WRONG, "RingPosition.*", UNWRITTEN)
    run(JUDGE, *tests, f"--jobs={jobs}", f"--gtest_output=xml:{report}", status=1)
    found = read_report(report)
    assert found.pop(EFFICIENCY) == ("passed", "")
    verdict, message = found.pop(UNWRITTEN)
    assert verdict == "failure" and "Not written yet: ring_" in message
    failures = {name: text for name, (tag, text) in found.items() if tag == "failure"}
    assert WRONG in failures and len(failures) > 1
    for name, text in failures.items():
        assert "Expected" in text and f"make test-lab1 T={name} " in text


def test_an_unwritten_side_trip_is_skipped(flags, tmp_path: Path) -> None:
    lab, report = tmp_path / "lab.toml", tmp_path / "report.xml"
    part = lab_of("lab1").part_name(lab_of("lab1").by_name[UNWRITTEN].part)
    lab.write_text(f'side_trips = ["{part}"]\n' + LAB.read_text())
    tests = flags("none", EFFICIENCY, UNWRITTEN, lab=lab)
    run(JUDGE, *tests, "--jobs=2", f"--gtest_output=xml:{report}")
    assert read_report(report)[UNWRITTEN][0] == "skipped"


def test_a_test_that_awaits_a_function_is_skipped(flags, tmp_path: Path) -> None:
    """No lab 1 test waits for an unimplemented function, so this test simulates one by
    editing a verdict from an earlier judge."""
    report, verdicts = tmp_path / "report.xml", tmp_path / "verdicts"
    environment = os.environ | {"JUDGE_RUN": str(tmp_path)}
    run(JUDGE, *flags("none", EFFICIENCY), env=environment)
    verdicts.write_text(verdicts.read_text().replace('"awaited":""', '"awaited":"f"'))
    second = JUDGE, *flags("none", WRONG), f"--gtest_output=xml:{report}"
    run(*second, env=environment, status=1)
    verdict, message = read_report(report)[EFFICIENCY]
    assert verdict == "skipped" and "until you write f" in message


def test_the_tests_after_a_hang_are_skipped(flags, tmp_path: Path) -> None:
    lab = bad_ring.copy_lab(tmp_path / "lab.toml", hang_s=1)
    report = tmp_path / "report.xml"
    tests = flags("loops", LEAVE, WRONG, lab=lab)
    run(JUDGE, *tests, "--jobs=1", f"--gtest_output=xml:{report}", status=1)
    found = read_report(report)
    assert (found[LEAVE][0], found[WRONG][0]) == ("failure", "skipped")


def test_arbitrary_output_leaves_both_formats_valid(flags, tmp_path: Path) -> None:
    for kind in ("xml", "json"):
        output = f"--gtest_output={kind}:{tmp_path}/report.{kind}"
        run(JUDGE, *flags("garbles", LEAVE), "--jobs=2", output, status=1)
    rest = r' \x01\x1b[31m \xff \xef\xbf\xbf ]]> <&"'
    assert "café" + rest in read_report(tmp_path / "report.xml")[LEAVE][1]
    (suite,) = json.loads((tmp_path / "report.json").read_bytes())["testsuites"]
    assert r"caf\xc3\xa9" + rest in suite["testsuite"][0]["failures"][0]["failure"]


def test_listings_and_explorers_write_no_report(flags, tmp_path: Path) -> None:
    environment = os.environ | {"GTEST_OUTPUT": f"xml:{tmp_path}/reports/"}
    assert "RingLeave." in run(JUDGE, "--gtest_list_tests", env=environment)
    explorer = JUDGE, *flags("none", EFFICIENCY), "--explore", "--cases=0"
    assert "none " in run("sh", "-c", '"$@" 3>&1', "sh", *explorer, env=environment)
    assert not (tmp_path / "reports").exists()


def test_a_dead_judge_leaves_no_partial_report(flags, tmp_path: Path) -> None:
    dead, report = tmp_path / "dead", tmp_path / "report.xml"
    dead.write_text("#!/bin/sh\nexit 3\n")
    dead.chmod(0o755)
    environment = os.environ | {"RUN_REPORT": f"xml:{report}"}
    command = *RUN_JUDGES, dead, JUDGE, "--", *flags("none", EFFICIENCY)
    assert "1 passed" in run(*command, env=environment, status=3)
    assert not report.exists()


def test_an_unwritable_report_fails_the_run(flags, tmp_path: Path) -> None:
    environment = os.environ | {"RUN_REPORT": f"xml:{tmp_path}/host/report.xml"}
    command = *RUN_JUDGES, JUDGE, "--", *flags("none", EFFICIENCY)
    assert "Cannot write the test report" in run(*command, env=environment, status=3)


@pytest.fixture
def make(judge_built: None, tmp_path: Path) -> Iterator[object]:
    def with_output(output: str, *words: str) -> str:
        environment = minimal_environment(GTEST_OUTPUT=output)
        return run("make", *words, f"SRC={tmp_path}", env=environment, status=2)

    yield with_output
    hosts = ROOT / "build/hosts" / str(tmp_path).replace("/", "_")
    shutil.rmtree(hosts, ignore_errors=True)


def test_make_writes_one_current_report_for_both_suites(make, tmp_path: Path) -> None:
    ring, report = tmp_path / "ring.c", tmp_path / "reports/lab1.xml"
    starter = (ROOT / "starter/ring.c").read_text()
    ring.write_text(starter.replace("DYN_ETODO", "DYN_EINVAL"))
    for output in (f"{report.parent}/", report.parent, report):
        make(f"xml:{output}", "test-lab1", "JOBS=2")
        assert list(report.parent.iterdir()) == [report]
        found = read_report(report)
        assert found.keys() == lab_of("lab1").by_name.keys()
        assert all(tag == "failure" and "Seen" in text for tag, text in found.values())
    ring.write_text("not C")
    make(f"xml:{report}", "test-lab1")
    assert not report.exists()


def test_make_rejects_unusable_values(make, tmp_path: Path) -> None:
    assert "unknown format. Use xml:FILE" in make("junit", "test-lab1")
    assert "Use a folder" in make(f"xml:{tmp_path}/a.xml", "test-lab1", "test-lab2")


def test_make_test_writes_the_reports_of_the_labs(judge_built, tmp_path: Path) -> None:
    """Only the public judge has a test that matches the filter."""
    environment = minimal_environment(GTEST_FILTER="RingPosition.*")
    command = "make", "test", f"GTEST_OUTPUT=xml:{tmp_path}/", "--old-file=ready-basic"
    run(*command, "STEPS=lab1", env=environment)
    assert {name.split(".")[0] for name in read_report(tmp_path / "lab1.xml")} == {
        "RingPosition"
    }
    assert "needs a lab's step" in run(*command, "STEPS=points", status=2)


def test_a_format_alone_selects_the_default_file(tmp_path: Path) -> None:
    script = ROOT / "labs/framework/scripts/report-file.sh"
    assert run("sh", script, "xml", "lab1", cwd=tmp_path) == "xml:test_detail.xml\n"


def test_help_describes_every_option(judge_built: None) -> None:
    parser = (ROOT / "labs/framework/judge/support/options.cc").read_text()
    options = set(re.findall(r'flag == "(--[a-z-]+)"', parser))
    usage = run(JUDGE, "--help").partition("Usage:")[2]
    assert set(re.findall(r"--(?!gtest)[a-z-]+", usage)) == options
