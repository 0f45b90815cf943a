"""The grader reads submissions, builds and tests them in a sandbox, stores one result
per submission, and produces gradebooks and reports from the results.

The packages are listed from the bottom layer up. test_layers.py enforces the
order.

common         shared types and helpers
sandbox        runs compilers and student code in isolation
results        the format, version and storage of results
intake         finds submissions and reads their files
run            schedules, builds and judges submissions
report         turns stored results into gradebooks, pages and exports
checkoffs      generates check-off sheets and answer keys
cli            the command line
pytest_plugin  runs the graded tests of one submission under pytest
tests          the grader's own tests
"""

from pathlib import Path

__version__ = (Path(__file__).parents[1] / "labs/framework/VERSION").read_text().strip()
