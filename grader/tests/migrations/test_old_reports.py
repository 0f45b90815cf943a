"""Tests the recovery of fields from failure reports that were stored as text."""

import json
import re
import tarfile

import pytest

from grader.migrations.old_reports import completed
from grader.results.result import TestResult
from grader.results.statuses import Verdict
from tests.support import ROOT

KEPT = """\
  Expected  a get writes
            back
  Seen      an overflow
              in find at ring.c:7
  Test      Gets return the latest value.
            (handouts/lab2.html#part-b)
  Printed   1. hello
              Again     make me a field

    op 2   #127 to #144    get x

  What happened (4 nodes, N=3)
    1. A client puts
       a value. [#51]
         | node 1 prints: hello
   10. A get misses it. [#58]
  Again     make test-lab2

The reruns timed out."""
REPORT = KEPT.replace(
    "  Again     make test-lab2\n",
    """\
  Faults    9 lines
            (make test-lab2 NEMESIS=build/failures/A.B.nemesis
             replays these faults)
  Again     make test-lab2
  Picture   file:///opt/dynamo-labs/build/failures/A.B.html
""",
)


def migrated(message: str, violated: str = "") -> TestResult:
    test = TestResult("A.B", "A", "public", 0, 1, Verdict.FAILED, message=message)
    test.violated = violated
    return completed(test)


def test_a_stored_report_gets_its_fields_rule_and_site() -> None:
    test = migrated(REPORT)
    assert " ".join(field.name for field in test.fields) == (
        "expected seen test_rule link printed other story story_step story_note "
        "story_step again other"
    )
    assert test.fields[7].text == "A client puts\na value. [#51]"
    assert (test.violated, test.site) == ("a get writes back", "find at ring.c:7")
    assert test.text == KEPT and test.has_run and completed(test) == test
    assert migrated(REPORT, violated="stored").violated == "stored"


@pytest.mark.parametrize("message", ["", "Line 1: unknown step\n  Seen      a bug\n"])
def test_other_messages_get_no_fields(message: str) -> None:
    test = migrated(message)
    assert (test.fields, test.message, test.violated) == ((), message, "")


def test_the_reports_of_earlier_releases_lose_only_their_addresses() -> None:
    messages = set()
    for path in (ROOT / "grader/tests/golden").glob("*.tar.xz"):
        with tarfile.open(path) as archive:
            for member in archive:
                if "/results/" in member.name and (file := archive.extractfile(member)):
                    messages |= {test["message"] for test in json.load(file)["tests"]}
    reports = [message for message in messages if "  Seen  " in message]
    assert len(reports) > 20
    for report in reports:
        test = migrated(report)
        lost = [line for line in report.split("\n") if line not in test.text]
        # The line after each command is removed too. It ends with a parenthesis.
        assert all(re.search(r"build/failures|Faults +\d|\)$", each) for each in lost)
        assert "build/failures" not in test.text and test.violated
        assert test.has_run == ("  Picture   " in report)
        assert {"link", "seen", "again"} <= {field.name for field in test.fields}
