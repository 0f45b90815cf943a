"""Chooses the number of parallel jobs in the same way as the Makefile."""

import subprocess
from functools import cache

from labs.course.lab import ROOT


@cache
def default_jobs() -> int:
    script = ROOT / "labs/framework/scripts/default-jobs.sh"
    return int(subprocess.check_output(["/bin/sh", script]))
