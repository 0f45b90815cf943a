"""Generates store.mk, the part of an export's build that depends on the modules."""

import re
import subprocess
import textwrap
from collections import Counter
from pathlib import Path

from labs.framework.export.modules import Modules
from labs.framework.export.stores import FRAMEWORK

AS_TESTED = """
# The modules were tested without optimisation. These options keep that behaviour.
{flags}
"""
PRECOMPILED = """
# These modules are available only as object files.
MODULES += $(patsubst %,build/reference/%.o,{names})
build/reference/%.o: reference/$(shell uname -m)/%.o
\t@mkdir -p $(@D) && {copy} $< $@
reference/%.o:
\t$(error $@ is missing, so this architecture is not supported)
"""


def _symbols(path: Path, option: str) -> set[str]:
    output = subprocess.check_output(["nm", "-gP", option, path], text=True)
    return set(re.findall(r"(?m)^(\w+) ", output))


def _target(source: str) -> str:
    return f"build/{source.removesuffix('.c')}.o"


def _continued(*words: str) -> str:
    lines = textwrap.wrap(" ".join(words), 84, break_on_hyphens=False)
    return " \\\n    ".join(lines)


def needs_libbsd(modules: Modules) -> bool:
    """Hosts provide strlcpy and strlcat, which glibc lacks before version 2.38."""
    return any(
        _symbols(path, "--undefined-only") & {"strlcpy", "strlcat"}
        for path in modules.compiled.values()
    )


def uses_library(modules: Modules) -> bool:
    """Returns whether the library provides the coordinator's entry points."""
    return not any(
        "coordinator_open" in _symbols(path, "--defined-only")
        for path in modules.compiled.values()
    )


def _renames(modules: Modules, kit: dict[str, bytes]) -> list[str]:
    """Hosts treat every helper function as private, even if it is not static (see
    object-rules.awk). Returns rules that rename the helpers whose names would clash."""
    defined = {s: _symbols(o, "--defined-only") for s, o in modules.compiled.items()}
    counts = Counter(name for names in defined.values() for name in names)
    others = [*kit.values(), *(v for k, v in modules.files.items() if k.endswith(".o"))]
    taken = set(re.findall(r"\w+", b" ".join(others).decode("ascii", "replace")))
    rules = []
    for source, path in modules.compiled.items():
        options = Path(f"{path}.names").read_text("utf-8")
        public = set(re.findall(r"--keep-global-symbol=(\S+)", options))
        owners = dict.fromkeys(defined[source] - public, path.stem)
        owners.update(re.findall(r"--redefine-sym=(\w+)=\w+\.(\S+)", options))
        flags = [
            f"-D{name}={name}_in_{re.sub('[.-]', '_', owner)}"
            for name, owner in sorted(owners.items())
            if owner != "forbidden" and (name in taken or counts[name] > 1)
        ]
        if flags:
            rules.append(f"{_target(source)}: FLAGS += {' '.join(flags)}\n")
    return rules


def build_files(modules: Modules, kit: dict[str, bytes]) -> dict[str, bytes]:
    files = {}
    text = "# The modules that the node is linked from.\n"
    text += _continued("MODULES =", *map(_target, modules.compiled)) + "\n"
    if renames := _renames(modules, kit):
        text += "\n# Other files also use these names.\n" + "".join(renames)
    text += AS_TESTED.format(flags=_continued("AS_TESTED =", *modules.flags))
    if needs_libbsd(modules):
        text += "\n# For strlcpy and strlcat.\nLIBS += -lbsd\n"
    names = " ".join(modules.precompiled)
    if any(b"__asan_init" in data for data in modules.files.values()):
        pairs = (FRAMEWORK / "host/compile/heap.syms").read_bytes()
        files["reference/symbols"] = re.sub(rb"(\w+) (\w+)", rb"\2 \1", pairs)
        copy = "objcopy --redefine-syms=reference/symbols"
        text += PRECOMPILED.format(names=names, copy=copy)
        text += "# They were compiled with AddressSanitizer.\n"
        text += "LIBS += -fsanitize=address -no-pie\n"
    elif names:
        text += PRECOMPILED.format(names=names, copy="cp")
    return files | {"store.mk": text.encode()}
