"""Runs a lab's graded tests under pytest.

    /usr/bin/python3 -m pytest -p grader.pytest_plugin labs/lab1-ring/lab.toml \
        --submission=DIR [-k EXPRESSION] [-m hidden] [-x] [-n 2] [--junitxml=FILE]

Collecting a lab.toml yields an item named "build" and one item per graded test. Test
items have the names from lab.toml, the marker public or hidden, and a keyword such as
part_A. With --result=FILE, verdicts are stored as they arrive, and a later run of the
same grading resumes from that file. With xdist, each worker builds the submission in
its own sandbox slot, and only the controller writes the result.

This module is the public name of the plugin. run/pytest_hooks.py implements it.
"""

pytest_plugins = ["grader.run.pytest_hooks"]
