"""Adds prebuilt judges to packages, so that users need not compile the C++ tests.

A package stores the judges in labs/judges/MACHINE, where MACHINE is the output of
`uname -m`, under the same names as in build/judge. It also lists the checksums of their
sources. The Makefile uses the prebuilt judges if the checksums match and the
architecture is supported, and otherwise builds the judges from source.
"""

from collections.abc import Iterable, Mapping
from hashlib import sha256
from pathlib import Path

from labs.course import puzzles
from labs.course.errors import UserError
from labs.course.lab import Lab
from labs.course.lab_loader import store_of

FOLDER = "labs/judges"
SOURCES = f"{FOLDER}/sources"
# The folders of labs/framework/ that contain the judges' C++ sources.
CXX_FOLDERS = """cluster cluster/soak cluster/stage consistency
    judge/api judge/calls judge/cases judge/support launcher launcher/interpreter
    runner runner/linking runner/output scenario shop shop/program simulator
    simulator/engine simulator/generator simulator/messages simulator/monitors
    simulator/node_hosts simulator/replay simulator/single_node simulator/test_support
    simulator/tracing trace""".split()
_JUDGE_SOURCE_PREFIXES = (
    "tests/",
    "labs/include/",
    *(f"labs/framework/{n}/" for n in "base env runtime store wire".split()),
    *(f"labs/framework/{n}/" for n in CXX_FOLDERS),
    "labs/framework/host/markers.h",
    "labs/framework/host/heap.h",
    "labs/framework/host/libc_extras.c",
    "labs/framework/host/md5_count.",
)


def judges(lab: Lab, suites: Iterable[str]) -> list[str]:
    return [f"{lab.id}-{suite}" for suite in suites if lab.of(suite)]


def tools(lab: Lab) -> list[str]:
    """Returns the programs and objects that students need besides the judges."""
    tests = lab.root / "tests" / lab.slug
    names = ["trace-tool", "dynamo-cluster"]
    names += map(puzzles.store_object, puzzles.paths(lab))
    if (tests / "hunts_test.cc").is_file():
        names.append(f"{lab.id}-hunts")
    if (tests / "invariants.cc").is_file():
        names.append(f"{lab.id}-cluster")
    if lab.has_nodes:
        names += ["runner/main.o", f"{lab.id}-direct.o"]
    if (lab.home / "shop.mk").is_file() and lab.store:
        names.append(f"{lab.id}-shop.o")
        names += [f"reference/{Path(name).stem}.o" for name in store_of(lab).sources]
    if any(tests.glob("*figures*.cc")):
        names.append(f"{lab.slug}/unit_figures.o")
    return names


def is_static(program: bytes) -> bool:
    """A dynamically linked program needs the same shared libraries at the same paths.
    It names its loader in its first page."""
    return b"/ld-linux" not in program[:4096]


def are_portable(lab: Lab, build: Path) -> bool:
    """Returns whether the lab's judge in `build` is statically linked."""
    return all(map(is_static, read(judges(lab, ["public"]), build, "").values()))


def read(names: Iterable[str], build: Path, machine: str) -> dict[str, bytes]:
    """Returns the prebuilt files for one architecture, keyed by their package paths."""
    found = {}
    for name in names:
        try:
            data = (build / "judge" / name).read_bytes()
        except FileNotFoundError as error:
            raise UserError(f"{error.filename} is missing; run make ready") from None
        found[f"{FOLDER}/{machine}/{name}"] = data
    return found


def sums_of_sources(content: Mapping[str, bytes]) -> bytes:
    """Returns the checksums of the judges' sources, formatted for `sha256sum -c`."""
    return "".join(
        f"{sha256(data).hexdigest()}  {name}\n"
        for name, data in sorted(content.items())
        if name.startswith(_JUDGE_SOURCE_PREFIXES)
        and name.endswith((".cc", ".c", ".h", ".def"))
    ).encode()
