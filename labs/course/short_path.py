"""Lists the required self-study parts. All others are optional "side trips"."""

from __future__ import annotations

from labs.course.lab import Lab, Part

# The parts that the final store and the shop are built from. The register is here too,
# because it teaches the protocol that lab 3's coordinator builds on.
PATH = {
    "lab1": ("tokens",),
    "lab2": ("voting", "register"),
    "lab3": ("clocks", "siblings", "coordinator", "dvv", "carts"),
    "lab4": ("detector", "sloppy", "handoff", "merkle", "antientropy"),
    "lab5": ("shop",),
}


def side_trips(lab: Lab) -> tuple[Part, ...]:
    """Returns the parts that a self-learner may skip. There are none in a taught class,
    or in a lab that an instructor added."""
    if not lab.self_study or lab.id not in PATH:
        return ()
    return tuple(part for part in lab.parts if part.name not in PATH[lab.id])
