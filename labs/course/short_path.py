"""Finds a self-learner's side trips: the parts that the finale does not need."""

from __future__ import annotations

import re
from functools import cache

from labs.course.lab import Lab, Part, all_labs
from labs.course.starter import to_write

_FUNCTION = re.compile(r"(?m)^(?!static)\w[\w *]*?(\w+)\(")
_HEADER = re.compile(r'#include "dynamo/(\w+)\.h"')


@cache
def side_trips(lab: Lab) -> tuple[Part, ...]:
    """A part is needed if it introduces a file that the store or the shop uses, or if
    another such file calls one of its functions."""
    finale = next((each for each in all_labs(lab.root) if each.store_lab), None)
    if not lab.self_study or finale is None or finale.store_lab is None:
        return ()
    store = finale.store_lab
    node = "".join(
        path.read_text("utf-8")
        for path in store.home.glob("*.[ch]")
        if not path.name.startswith("calls")
    )
    files = {f"{name}.c" for name in _HEADER.findall(node)} & set(store.files)
    files |= {*store.needs, *finale.needs, "shop.c"}
    texts = {name: (lab.root / "solution" / name).read_text("utf-8") for name in files}
    needed = set()
    for name in lab.files:
        callers = node + "".join(texts[other] for other in files - {name})
        for index, (part, text) in enumerate(to_write(lab, name).items()):
            is_called = any(f"{each}(" in callers for each in _FUNCTION.findall(text))
            if is_called or (index == 0 and name in files):
                needed.add(part)
    # If the finale uses none of a lab's code, all of that lab's parts are required.
    return tuple(part for part in lab.parts if needed and part.id not in needed)
