"""Converts the record of an exported cell to a new maximum, as Moodle's option "Rescale
existing grades" does with the cell itself."""

from collections.abc import Callable

from grader.common.text import number, parse_number
from grader.exports.cell_basis import Basis
from grader.exports.written_cells import KeptCell, WrittenCells
from grader.results.score import scaled


def _rescaled(cell: str, basis: Basis | None, maximum: float) -> str:
    """Returns Moodle's new value for a cell that was exported with the maximum in
    `basis`."""
    points, old = parse_number(cell), parse_number(basis.scale) if basis else None
    return number(scaled(points, old, maximum)) if points and old else cell


def convert(
    written: WrittenCells, key: str, maximum: float, shows: Callable[[str], bool]
) -> None:
    """Converts a student's records, unless the cell still has its old value. `shows`
    returns whether the worksheet has the given value in that cell."""
    bases, kept = written.bases.get(key, {}), written.kept.get(key)
    history = written.values.get(key, [])
    if all(parse_number(each.scale) in (None, 0, maximum) for each in bases.values()):
        return
    known = [(cell, bases.get(cell)) for cell in history]
    known += [(kept.value, bases.get(kept.latest))] if kept else []
    if any(shows(c) and not shows(_rescaled(c, basis, maximum)) for c, basis in known):
        return

    def converted(cell: str) -> str:
        basis, new = bases.get(cell), _rescaled(cell, bases.get(cell), maximum)
        if basis is None or not parse_number(basis.scale):
            return cell
        if basis.grade.total and not shows(new):
            # Start from the score, because rounding twice would look like a change.
            points = scaled(basis.grade.total, basis.grade.total_max, maximum)
            new = number(min(points, maximum))
        written.bases[key][new] = basis._replace(value=new, scale=number(maximum))
        return new

    written.bases[key] = {
        c: each for c, each in bases.items() if not parse_number(each.scale)
    }
    if history:
        written.values[key] = list(dict.fromkeys(map(converted, history)))
    if kept:
        cell = _rescaled(kept.value, bases.get(kept.latest), maximum)
        written.kept[key] = KeptCell(
            cell, converted(kept.graded), converted(kept.latest)
        )
