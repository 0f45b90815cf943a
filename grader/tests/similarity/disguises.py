"""Creates honest solutions and disguised copies for the similarity tests."""

import re
from collections.abc import Callable

from labs.course.lab import ROOT

FUNCTION = re.compile(r"^\w[^;{}#]*?\b(\w+)\([^;{}#]*\)\n{\n.*?^}\n", re.M | re.S)
KEYWORDS = """if else for while do return break continue goto switch case default static
const struct sizeof void int char double long short unsigned signed enum union typedef
include define""".split()


def functions(text: str) -> dict[str, str]:
    return {match[1]: match[0] for match in FUNCTION.finditer(text)}


def written_into(starter: str, solution: str, count: int | None = None) -> str:
    """Returns the starter with its first `count` stubs, or all of them, replaced by the
    solution's functions. The helpers that those functions call are added."""
    given, theirs = functions(starter), functions(solution)
    stubs = [
        name
        for name, body in given.items()
        if name in theirs and re.search(r"DYN_ETODO|\(void\)", body)
    ]
    todo, done = stubs[:count], set()
    while todo:
        name = todo.pop()
        if name not in done:
            done.add(name)
            if name in stubs:
                starter = starter.replace(given[name], theirs[name])
            else:
                starter += theirs[name]
            words = re.findall(r"\w+", theirs[name])
            todo += [word for word in words if word in theirs and word not in given]
    return starter


def alternative(name: str, file: str) -> str:
    return (ROOT / "tests/solutions/alternatives" / name / file).read_text()


def reformatted(text: str) -> str:
    text = re.sub(r"(?s)/\*.*?\*/", "/* my own work */", text)
    return text.replace("    ", "\t").replace(")\n{", ") {")


def renamed(text: str) -> str:
    return re.sub(
        r"\b[a-z]\w*", lambda m: m[0] if m[0] in KEYWORDS else f"x{m[0][::-1]}", text
    )


def reordered(text: str) -> str:
    return FUNCTION.sub("", text) + "".join(reversed(functions(text).values()))


def padded(text: str) -> str:
    """Rewrites the while loops, and starts every block with useless statements."""
    text = re.sub(r"(?m)^( +)while \((.*)\)( {)?$", r"\1for (; \2;)\3", text)
    return re.sub(r"(?m)^({| +(if|for) .*\) {)$", r"\1 int n = 0; n++; (void)n;", text)


DISGUISES: dict[str, Callable[[str], str]] = {
    "reformatted": reformatted,
    "renamed": renamed,
    "reordered": lambda text: renamed(reordered(text)),
    "padded": lambda text: reformatted(renamed(padded(reordered(text)))),
}
