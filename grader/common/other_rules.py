"""Messages for a class whose build or scoring rules this kit does not support."""

from labs.course.lab import EDITION, Lab

# The release to offer for each edition. 2.7.0 also supports all earlier editions.
_RELEASES = {7: "2.7.0 (commit fb369724)", 8: "3.0.0 (commit 62fb66c2)"}
CURRENT = "the current rules, which compile student code as C23 instead of C11"


def release(lab: Lab) -> str:
    """Names the release that can grade a lab by its own rules."""
    found = (name for edition, name in _RELEASES.items() if lab.edition <= edition)
    return next((f"version {name}" for name in found), "a later version")


def problem(lab: Lab) -> str:
    return (
        f"{lab.id} was handed out with build and scoring rules that this kit does not "
        "have"
    )


def choices(lab: Lab, regrade: str) -> str:
    """`regrade` is the command that switches the class to the current rules."""
    keep = f"You can still export its grades. To keep its rules, use {release(lab)}."
    if lab.edition > EDITION:
        return keep
    return f"{keep} To keep its points but switch to {CURRENT}, run: {regrade}"


def regrade_note(lab: Lab) -> str:
    return (
        f"That switches the class to {CURRENT}. To keep its own rules, regrade it with "
        f"{release(lab)} instead."
    )


def refusal(lab: Lab, regrade: str) -> str:
    return f"{problem(lab)}, so nothing was changed. {choices(lab, regrade)}"


def refusal_of_file(lab: Lab) -> str:
    """Like refusal(), for the lab.toml of a package."""
    return (
        f"{problem(lab)}, so nothing was run. Use {release(lab)}, or the kit's own "
        f"lab.toml instead of {lab.path}"
    )
