"""Messages for a class whose build or scoring rules this kit does not support."""

from labs.course.lab import Lab

LAST_VERSION = "2.7.0"  # the last release that supports all earlier rules
REGRADE_NOTE = (
    "That switches the class to the current build and scoring rules. To keep its own "
    f"rules, regrade it with version {LAST_VERSION} instead."
)


def problem(lab: Lab) -> str:
    return (
        f"{lab.id} was handed out with build and scoring rules that this kit does not "
        "have"
    )


def choices(regrade: str) -> str:
    """`regrade` is the command that switches the class to the current rules."""
    return (
        "You can still export its grades. To keep its rules, use version "
        f"{LAST_VERSION}. To keep its points but switch to the current rules, run: "
        + regrade
    )


def refusal(lab: Lab, regrade: str) -> str:
    return f"{problem(lab)}, so nothing was changed. {choices(regrade)}"


def refusal_of_file(lab: Lab) -> str:
    """Like refusal(), for the lab.toml of a package."""
    return (
        f"{problem(lab)}, so nothing was run. Use version {LAST_VERSION}, or the kit's "
        f"own lab.toml instead of {lab.path}"
    )
