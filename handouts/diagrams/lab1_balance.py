"""Redraws Figure 8 of the Dynamo paper, which compares the partitioning strategies."""

from labs.experiments.lab1_data import PAPER, SIZES
from labs.framework import svg
from labs.framework.svg import BLUE, GREEN, ORANGE

LEFT, RIGHT, TOP, BOTTOM = 50, 520, 40, 240
MIN_EFFICIENCY = 0.5
STYLES = {1: (BLUE, "7 4"), 2: (ORANGE, "2 3"), 3: (GREEN, None)}  # colour, dashes


def x_of(size: int) -> float:
    return LEFT + (RIGHT - LEFT) * SIZES.index(size) / (len(SIZES) - 1)


def y_of(efficiency: float) -> float:
    return TOP + (BOTTOM - TOP) * (1 - efficiency) / (1 - MIN_EFFICIENCY)


def figures() -> dict[str, str]:
    x_label = "entries of membership metadata per node (log scale)"
    elements = [
        svg.text(14, TOP - 20, "efficiency (mean load / maximum load)", "start"),
        svg.text((LEFT + RIGHT) / 2, BOTTOM + 44, x_label),
        *(svg.text(x_of(size), BOTTOM + 20, f"{size:,}") for size in SIZES),
    ]
    for tick in (0.5, 0.6, 0.7, 0.8, 0.9, 1.0):
        y = y_of(tick)
        elements.append(svg.line((LEFT, y), (RIGHT, y), "#ddd"))
        elements.append(svg.text(LEFT - 14, y + 4, str(tick), "end"))
    for strategy, (colour, dashes) in STYLES.items():
        points = list(zip(map(x_of, SIZES), map(y_of, PAPER[strategy])))
        curve = "M" + "L".join(map(svg.xy, points))
        x, y = points[-1]
        elements += [
            svg.path(curve, colour, stroke_width=2, stroke_dasharray=dashes),
            *(svg.circle(point, 3, colour) for point in points),
            svg.text(x + 10, y + 4, f"strategy {strategy}", "start", fill=colour),
        ]
    title = "Load-balancing efficiency of the three strategies"
    return {"lab1-balance": svg.document(title, 604, 294, 12, elements)}
