"""The checkoffs command."""

from __future__ import annotations

import argparse

from grader.common.errors import GraderError


def checkoffs(args: argparse.Namespace) -> int:
    raise GraderError("the checkoffs command is not implemented yet")
