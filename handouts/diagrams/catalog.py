"""Generates the handouts' diagrams."""

from functools import cache

from handouts.diagrams import (
    lab1_balance,
    lab1_ring,
    lab2_quorums,
    lab2_runs,
    lab3_versions,
    lab4_failures,
    lab5_tail,
)


@cache
def generated() -> dict[str, str]:
    """Returns the SVG documents, keyed by the paths that handouts use for them."""
    documents = {
        **lab1_balance.figures(),
        **lab1_ring.figures(),
        **lab2_quorums.figures(),
        **lab2_runs.figures(),
        **lab3_versions.figures(),
        **lab4_failures.figures(),
        **lab5_tail.figures(),
    }
    return {f"figures/{name}.svg": text for name, text in documents.items()}
