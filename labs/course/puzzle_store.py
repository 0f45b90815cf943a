"""Compiles a puzzle's flawed store into one object file.

  python3 -m labs.course.puzzle_store labs/LAB/puzzles/NAME.toml OUT.o

Students get this object while they are still writing the same code. It therefore
contains only the code that the puzzle's program can reach, with anonymous symbols.
"""

import subprocess
import sys
import tempfile
from pathlib import Path

from labs.course import puzzles
from labs.course.errors import UserError
from labs.course.lab import C_STANDARD, ROOT
from labs.course.lab_loader import load_lab
from labs.course.merged_source import whole
from labs.course.mutant_edits import apply_edits, library_files
from labs.course.mutants import load_mutant
from labs.course.puzzles import Puzzle

FRAMEWORK = ROOT / "labs/framework"
EXPORTS = ("lab_programs", "lab_calls")
TABLES = """\
#include "dynamo/program.h"
const struct program *const lab_programs[] = {&%s_program, 0};
const struct call *const lab_calls[] = {0};
"""
FLAGS = """-DNDEBUG -O1 -fno-ident -fno-common -ffunction-sections -fdata-sections
    -r -nostdlib -Wl,--gc-sections""".split()
# Merges the sections, which are named after their functions and variables.
LINKER_SCRIPT = """SECTIONS {
    .text 0 : { *(.text*) }
    .rodata 0 : { *(.rodata*) }
    .data 0 : { *(.data*) }
    .bss 0 : { *(.bss*) }
}"""


def sources(puzzle: Puzzle) -> dict[str, str]:
    lab = load_lab(puzzle.lab_file)
    texts = {name: whole(name) for name in lab.sources}
    texts |= {name: (FRAMEWORK / name).read_text("utf-8") for name in library_files()}
    for path in sorted(lab.home.glob("*.c")):
        if not path.name.startswith(("calls", "figures", "programs")):
            texts[f"lab/{path.name}"] = path.read_text("utf-8")
    if puzzle.mutant:
        mutant = load_mutant(lab.id, puzzle.mutant)
        texts |= apply_edits(mutant.origin, mutant.edits, lab)
    words = puzzle.cluster.split()
    program = words[words.index("program") + 1]
    texts["tables.c"] = TABLES % ("failure" if program == "dynamo" else program)
    return texts


def compile_store(puzzle: Puzzle, out: Path) -> None:
    texts = {name.replace("/", "-"): text for name, text in sources(puzzle).items()}
    home = puzzle.lab_file.resolve().parent
    includes = (
        ROOT / "labs/include",
        ROOT / "labs",
        FRAMEWORK,
        FRAMEWORK / "lib",
        home,
    )
    link = ["gcc", f"@{C_STANDARD}", *FLAGS, "-Tmerge.ld", "-o", "store.o", *texts]
    link += [f"-I{folder}" for folder in includes]
    link += [f"-Wl,--undefined={name}" for name in EXPORTS]
    hide = ["objcopy", f"--redefine-syms={FRAMEWORK}/host/compile/heap.syms", "store.o"]
    hide += [f"--keep-global-symbol={name}" for name in EXPORTS]
    strip = ["objcopy", "--strip-unneeded", "store.o"]
    with tempfile.TemporaryDirectory() as scratch:
        for name, text in (texts | {"merge.ld": LINKER_SCRIPT}).items():
            Path(scratch, name).write_text(text, "utf-8")
        for command in (link, hide, strip):
            subprocess.run(command, cwd=scratch, check=True)
        _rename_local_symbols(Path(scratch, "store.o"), out)


def _rename_local_symbols(source: Path, out: Path) -> None:
    """Renames local symbols to s0, s1, etc. Stripping alone would keep the names of
    those that relocations refer to."""
    table = subprocess.check_output(["readelf", "-sW", str(source)], text=True)
    names = dict.fromkeys(
        row[-1]
        for row in map(str.split, table.splitlines())
        if row[3:5] in (["FUNC", "LOCAL"], ["OBJECT", "LOCAL"])
    )
    options = [f"--redefine-sym={name}=s{i}" for i, name in enumerate(names)]
    subprocess.run(["objcopy", *options, str(source), str(out)], check=True)


if __name__ == "__main__":
    try:
        compile_store(puzzles.load(Path(sys.argv[1])), Path(sys.argv[2]))
    except (UserError, subprocess.CalledProcessError) as error:
        sys.exit(f"{sys.argv[1]}: {error}")
