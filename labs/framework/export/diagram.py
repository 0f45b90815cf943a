"""Draws the modules of an exported node, and marks those that the student wrote."""

from collections.abc import Collection

from labs.framework import svg

LAYERS = {
    "Gets and puts": ("coordinator", "register", "quorum", "sloppy"),
    "Versions": ("vclock", "siblings", "dvv"),
    "Recovery": ("detector", "handoff", "merkle", "antientropy"),
    "Placement": ("ring", "view", "gossip"),
}
TOP = {"Clients and peers": ("Redis protocol", "networking", "dispatch")}
BOTTOM = {"Disk": ("storage",)}
WIDTH, LABEL_WIDTH, ROW_HEIGHT, GAP = 680, 150, 44, 8
PROVIDED_FILL = "#e8e8e8"


def _box(x: float, y: float, width: float, label: str, is_own: bool) -> list[str]:
    height = ROW_HEIGHT - GAP
    fill, ink = (svg.BLUE, svg.WHITE) if is_own else (PROVIDED_FILL, svg.BLACK)
    return [
        svg.rect(x, y, width, height, fill, rx=4),
        svg.text(x + width / 2, y + height / 2 + 5, label, bold=is_own, fill=ink),
    ]


def draw(modules: Collection[str], own: Collection[str], own_label: str) -> str:
    """`own` is a subset of `modules`. `own_label` describes it in the legend."""
    middle = {
        title: used
        for title, names in LAYERS.items()
        if (used := tuple(name for name in names if name in modules))
    }
    rows = TOP | middle | BOTTOM
    height = (len(rows) + 1) * ROW_HEIGHT + 2 * GAP
    elements = [svg.rect(0, 0, WIDTH, height, svg.WHITE)]
    for index, (title, names) in enumerate(rows.items()):
        y, step = GAP + index * ROW_HEIGHT, (WIDTH - LABEL_WIDTH) / len(names)
        elements.append(svg.text(LABEL_WIDTH - 2 * GAP, y + 23, title, "end"))
        for column, name in enumerate(names):
            label = f"{name}.c" if name in modules else name
            x = LABEL_WIDTH + column * step
            elements += _box(x, y, step - GAP, label, name in own)
    y = height - ROW_HEIGHT // 2
    legend = {own_label: svg.BLUE, "provided by the course": PROVIDED_FILL}
    for column, (label, fill) in enumerate(legend.items()):
        x = LABEL_WIDTH + column * (WIDTH - LABEL_WIDTH) / 2
        elements.append(svg.rect(x, y - 12, 14, 14, fill, rx=2))
        elements.append(svg.text(x + 22, y, label, "start"))
    return svg.document("The modules of a node", WIDTH, height, 14, elements)
