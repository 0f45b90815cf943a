"""Reads the results of a step of prove.py from the report next to its log."""

import ast
import contextlib
import json
import re
import textwrap
from collections import Counter
from dataclasses import dataclass
from pathlib import Path
from xml.etree import ElementTree

PASSED, FAILED, SKIPPED = "passed", "failed", "skipped"


@dataclass(frozen=True)
class Result:
    test: str
    verdict: str
    seconds: float
    skip_reason: str = ""


def count(results: list[Result], verdict: str) -> int:
    return sum(result.verdict == verdict for result in results)


def _skip_reason(skipped: ElementTree.Element) -> str:
    """Returns the reason in a JUnit <skipped> element as a single line."""
    reason = skipped.get("message", "")
    if reason == "collection skipped":  # pytest skipped a whole module
        with contextlib.suppress(ValueError, SyntaxError):
            _file, _line, reason = ast.literal_eval(skipped.text or "")
    # pytest may prefix the reason with "Skipped:", and GoogleTest with the location.
    reason = re.sub(r"^(Skipped: |\S+:\d+\s)", "", reason)
    return " ".join(reason.split()) or "no reason given"


def _junit_result(case: ElementTree.Element) -> Result:
    suite = case.get("classname", "").rpartition(".")[2]
    test, seconds = f"{suite}.{case.get('name')}", float(case.get("time", 0))
    if case.findall("failure") or case.findall("error"):
        return Result(test, FAILED, seconds)
    if (skipped := case.find("skipped")) is not None:
        return Result(test, SKIPPED, seconds, _skip_reason(skipped))
    return Result(test, PASSED, seconds)


def by_junit(log: Path) -> list[Result]:
    """Reads the JUnit report of pytest or GoogleTest."""
    report = log.with_suffix(".xml")
    cases = ElementTree.parse(report).iter("testcase") if report.exists() else []
    return list(map(_junit_result, cases))


def by_results(log: Path) -> list[Result]:
    """Reads a results file in the judge's JSON Lines format."""
    path = log.with_suffix(".jsonl")
    lines = path.read_text("utf-8").splitlines() if path.exists() else []
    return [
        Result(
            line["test"],
            PASSED if line["verdict"] == PASSED else FAILED,
            line.get("ms", 0) / 1000,
        )
        for line in map(json.loads, lines)
    ]


def skip_summary(results: list[Result]) -> list[str]:
    """Returns one line per skip reason, with the number of tests skipped."""
    reasons = Counter(each.skip_reason for each in results if each.verdict == SKIPPED)
    return [
        textwrap.fill(
            reason,
            width=100,
            initial_indent=f"{number:21} skipped: ",
            subsequent_indent=" " * 31,
            break_long_words=False,
            break_on_hyphens=False,
        )
        for reason, number in sorted(reasons.items())
    ]
