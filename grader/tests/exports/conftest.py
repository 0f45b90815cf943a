"""Fixtures for the tests of exports."""

from typing import Any

import pytest

from grader.cli import arguments
from grader.tests.exports.stored_class import Class
from grader.tests.support.course import Course


@pytest.fixture
def class_(course: Course, capsys: Any, monkeypatch: pytest.MonkeyPatch) -> Class:
    found = Class(course, capsys)

    def labs(args):
        return [lab for lab in found.labs if not args.lab or lab.id in args.lab]

    monkeypatch.setattr(arguments, "labs", labs)
    return found
