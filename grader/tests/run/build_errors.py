"""Edits that keep one of a lab's files from building, at each stage of the build."""

import re

from grader.intake.source_text import functions
from labs.course.lab import ROOT

# Each entry holds templates for the main file and, optionally, a split file. TEXT
# stands for the original source, and SYMBOL for a name that the file must define.
# USES_HELPER redefines that name as a function that calls helper().
EDITS = {
    "syntax error": ["TEXT oops"],
    "missing return": ["TEXT int unfinished(int n) { if (n) return n; }"],
    "misnamed header": ['#include "util.h"\nTEXT'],
    "inline assembly": ['TEXT void pause_cpu(void) { __asm__("nop"); }'],
    "constructor": ["TEXT __attribute__((constructor)) static void early(void) {}"],
    "huge global": ["TEXT char huge[32 << 20];"],
    "unwritten helper": ["USES_HELPER"],
    "missing definition": ["#define SYMBOL misspelled\nTEXT"],
    "no functions": ["typedef int unfinished;"],
    "syntax error in a split file": ["USES_HELPER", "int helper(void) { return 0 }"],
    "assembly in a split file": [
        "USES_HELPER",
        'int helper(void) { __asm__("nop"); return 0; }',
    ],
}
_USES_HELPER = """\
#define SYMBOL former
TEXT
#undef SYMBOL
int helper(void);
int SYMBOL(void) { return helper(); }
"""


def _required_symbol(name: str, text: str) -> str:
    """Returns a symbol that is declared in the file's header and defined in `text`."""
    if program := re.search(r"(?m)^const struct program (\w+) =", text):
        return program[1]
    header = (ROOT / "labs/include/dynamo" / name).with_suffix(".h").read_bytes()
    return min(f for f in functions(text.encode()) if b" %s(" % f in header).decode()


def broken(name: str, text: str, error: str) -> dict[str, str]:
    """Returns the files that replace `name`, whose correct contents are `text`."""
    main, *split = EDITS[error]
    main = main.replace("USES_HELPER", _USES_HELPER)
    main = main.replace("SYMBOL", _required_symbol(name, text))
    main = main.replace("TEXT", text)
    return {name: f"{main}\n"} | {f"{name[:-2]}_extra.c": each for each in split}
