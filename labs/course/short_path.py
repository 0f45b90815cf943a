"""Describes self-study: the required parts, and the shop's optional cost targets. All
other parts are optional "side trips"."""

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

# In milliseconds per request. tests/solutions/shops/ladder.toml has a design for each.
COST_TARGETS = (5.0, 3.0, 2.0)
# The titles of the written questions that reveal how to reach a target.
SPOILERS = ("What the cost does not measure",)


def cost_targets(lab: Lab) -> tuple[float, ...]:
    """Students in a course get no targets, because they compete for the lowest cost."""
    return COST_TARGETS if lab.self_study and "shop.c" in lab.files else ()


def side_trips(lab: Lab) -> tuple[Part, ...]:
    """Returns the parts that a self-learner may skip. There are none in a taught class,
    or in a lab that an instructor added."""
    if not lab.self_study or lab.id not in PATH:
        return ()
    return tuple(part for part in lab.parts if part.name not in PATH[lab.id])
