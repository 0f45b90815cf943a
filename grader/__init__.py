"""The grader reads submissions, builds and tests them in a sandbox, stores one result
per submission, and produces gradebooks and reports from the results.

The packages are listed from the bottom layer up. test_layers.py enforces the
order.

common         shared types and helpers
sandbox        runs compilers and student code in isolation
results        the format, version and storage of results
intake         finds submissions and reads their files
decisions      reads the staff's adjustments, marks and waivers
migrations     converts what earlier releases stored into today's types
run            schedules, builds and judges submissions
rosters        reads rosters, and matches submissions to students
scores         combines results, the roster and decisions into a class's scores
exports        writes gradebooks and the files that course platforms import
platforms      everything that is specific to one course platform
similarity     finds similar submissions
report         writes HTML pages, and finds the students who need attention
checkoffs      generates check-off sheets and answer keys
cli            the command line
pytest_plugin  runs the graded tests of one submission under pytest
tests          the grader's own tests

docs/ holds the reference pages of the manual in README.md, and answers/ holds the
written questions with their model answers.
"""

import re
from pathlib import Path

_HEADER = Path(__file__).parents[1] / "labs/framework/base/version.h"
__version__: str = re.findall(r'KIT_VERSION "(.+)"', _HEADER.read_text("utf-8"))[0]
