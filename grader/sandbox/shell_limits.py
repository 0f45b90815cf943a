"""Keeps the shell's resource limits from changing a grade.

Judges have their own check (labs/framework/judge/calls/shell_limits.h). This one runs
first, because a compiler that hits a limit would look like the student's mistake.
"""

import resource

from grader.common.errors import GraderError

# Each limit's name, its unit in bash's ulimit, and its minimum (None for unlimited).
_REQUIRED = (
    (resource.RLIMIT_AS, "virtual memory (ulimit -v)", 1024, None),
    (resource.RLIMIT_DATA, "data size (ulimit -d)", 1024, None),
    (resource.RLIMIT_STACK, "stack size (ulimit -s)", 1024, 8192),
    (resource.RLIMIT_FSIZE, "file size (ulimit -f)", 1024, 65536),
    (resource.RLIMIT_CPU, "CPU time (ulimit -t)", 1, 120),
    (resource.RLIMIT_NOFILE, "open files (ulimit -n)", 1, 256),
    (resource.RLIMIT_NPROC, "processes (ulimit -u)", 1, 64),
)


def raise_soft_limits() -> None:
    """Raises GraderError if a hard limit is too low for grading."""
    for kind, name, unit, minimum in _REQUIRED:
        hard = resource.getrlimit(kind)[1]
        if hard != resource.RLIM_INFINITY and (not minimum or hard < minimum * unit):
            raise GraderError(
                f"the hard limit on {name} must be "
                + (f"at least {minimum}" if minimum else "unlimited")
                + "; ask your administrator to raise it, or use another machine"
            )
        if kind != resource.RLIMIT_STACK:  # the sandbox sets the stack size
            resource.setrlimit(kind, (hard, hard))
