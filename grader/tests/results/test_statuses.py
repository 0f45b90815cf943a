"""Tests that the result enums keep their values and older results stay readable."""

import copy
import csv
import io
import json
import pickle
import re

import jinja2
import pytest

from grader.common.string_enum import StringEnum
from grader.results import result as results
from grader.results.statuses import BuildStatus, Kind, Status, Verdict
from grader.tests.support.course import Course, call
from grader.tests.support.golden import GOLDEN
from labs.course.lab import ROOT

RESULT = GOLDEN / "result.json"


@pytest.mark.parametrize(
    "member, text",
    [
        (Status.INFRA_ERROR, "infra-error"),
        (Kind.NONE, ""),
        (Kind.lenient("retired"), "retired"),
    ],
)
def test_a_member_is_written_as_its_value(member: StringEnum, text: str) -> None:
    assert str(member) == f"{member}" == "%s" % member == text
    assert f"{member:>12}" == f"{text:>12}"
    assert json.dumps({member: member}) == json.dumps({text: text})
    assert jinja2.Template("{{ x }}", autoescape=True).render(x=member) == text
    table = io.StringIO()
    csv.writer(table).writerow([member, 1])
    assert table.getvalue() == f"{text},1\r\n"
    for clone in (pickle.loads(pickle.dumps(member)), copy.deepcopy(member)):
        assert (type(clone), clone) == (type(member), text)
    assert bool(member) == bool(text)


def test_only_lenient_accepts_unknown_values() -> None:
    assert Verdict.lenient("passed") is Verdict.PASSED
    assert Verdict.lenient("found") not in list(Verdict)
    with pytest.raises(ValueError):
        Verdict("found")


def test_every_violation_kind_of_the_judge_is_defined() -> None:
    header = (ROOT / "labs/framework/judge/support/violation.h").read_text()
    body = header.partition("enum class ViolationKind {")[2].partition("};")[0]
    names = re.findall(r"(?m)^ +(\w+),", body)
    assert names and {name.upper() for name in names} <= set(Kind.__members__)


def test_a_result_with_unknown_values_is_preserved(course: Course) -> None:
    table = json.loads(RESULT.read_text())
    table["status"], table["build"]["status"] = "withdrawn", "cached"
    table["complete"] = False
    table["tests"][1].update(verdict="skipped", kind="assertion")
    result = results.parse(table, RESULT)
    assert result.build is not None and isinstance(result.build.status, BuildStatus)
    assert json.loads(json.dumps(result.json())) == table
    (course.out / "results").mkdir(parents=True)
    (course.out / "results/ada.json").write_text(json.dumps(table))
    assert call(course, "report") == 0
    assert "<td>withdrawn" in (course.out / "overview.html").read_text()
