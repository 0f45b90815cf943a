"""Renders the home page's sample run with the current trace viewer.

`make start` writes the home page before it compiles anything, so trace-tool is not
available. Its analysis of the trace is checked in as LINKS.
"""

import json
import re
from html import escape

from labs.course.lab import ROOT

NAME = "sample-run.html"
TRACE = ROOT / "handouts/diagrams/lab2-no-write-back.jsonl"
LINKS = ROOT / "handouts/examples/sample-run.json"
VIEWER = ROOT / "labs/framework/trace/viewer"


def for_script(json_text: str) -> str:
    return re.sub("[<>&]", lambda match: f"\\u{ord(match[0]):04x}", json_text)


def render() -> str:
    links = LINKS.read_text("utf-8").strip()
    values = {path.name: path.read_text("utf-8") for path in VIEWER.glob("[a-z]*")}
    values |= {
        "title": escape(json.loads(links)["test"]),
        "handout": "",  # the handout may be unreleased
        "trace": for_script(json.dumps(TRACE.read_text("utf-8"))),
        "links": for_script(links),
    }
    return re.sub(r"\{\{(.+?)\}\}", lambda match: values[match[1]], values["page.html"])
