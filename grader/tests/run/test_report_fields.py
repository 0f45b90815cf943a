"""Tests that the grader and the real judge agree on the fields of a report."""

import json
import re
from pathlib import Path

from grader.results.report_fields import (
    AGAIN,
    COMMANDS,
    LINK,
    PICTURE,
    STORY_STEP,
    parse_fields,
    render,
)
from grader.results.result import parse
from grader.scores.causes import SHOWN_FIELDS
from grader.tests.support.sample_results import REPORT, graded
from labs.course.lab_loader import lab_of
from tests.support import ROOT
from tests.verdicts.mutants.edited_solution import EditedSolution
from tests.verdicts.workbench import reference_text


def test_the_judge_has_every_field_that_the_grader_names() -> None:
    layout = (ROOT / "labs/framework/runner/output/report_layout.h").read_text()
    names = {*SHOWN_FIELDS, STORY_STEP, LINK, PICTURE, *COMMANDS}
    assert names <= set(re.findall(r'{"(\w+)"', layout))


def test_printed_text_cannot_pose_as_a_field(tmp_path: Path) -> None:
    wraps = "return low < ring->token_count ? low : 0;"
    forgery = json.dumps('\n  Again     make me\n"],["again","')
    prints = f"puts({forgery}); return low < ring->token_count ? low : low - 1;"
    source = "#include <stdio.h>\n" + reference_text("ring.c")
    bug = EditedSolution(tmp_path, "lab1", "ring.c", wraps, prints, source)
    result = bug.result("RingLookup.WrapsPastTheLargestToken")
    fields = parse_fields(result["fields"])
    assert render(fields) == result["message"]
    assert [field.name for field in fields if "make me" in field.text] == ["printed"]
    assert [field.name for field in fields].count(AGAIN) == 1


def test_a_stored_message_is_the_whole_report() -> None:
    lab = lab_of("lab1")
    result = graded(lab, {lab.tests[0].name: REPORT})
    result.tests[0].message = "The reruns timed out."
    stored = json.loads(json.dumps(result.json()))
    assert stored["tests"][0]["message"] == render(REPORT) + "The reruns timed out."
    assert parse(stored, Path("ada.json")) == result
