"""Finds references to parts, tests, files, functions and links that a package does not
contain. Each check yields one message per problem.

A sentence that names another lab ("Lab 2's register.c is not linked") may mention that
lab's parts and files.
"""

import fnmatch
import posixpath
import re
import shutil
from collections.abc import Callable, Iterator
from functools import cache
from pathlib import Path

from handouts.tests.course_packages import Package, solution
from handouts.tests.documents import Document, from_html, from_markdown
from labs.course.lab_loader import all_labs
from labs.course.starter import starter_of
from tests.support import run

PARTS = re.compile(r"\b[Pp]arts? ([A-Z])\b|PART=(\w+)")
TEST = re.compile(r"(?<![\w./])[A-Z][a-z]\w+\.(?:[A-Z][a-z]\w*\*?|\*)")
FILE = re.compile(
    r"(?<![\w./*$…-])(?:\.?[\w*-]+/)*[\w*][\w*.-]*"
    r"\.(?:cc?|h|def|md|html|pdf|py|sh|awk|js|txt|toml|csv|nemesis|scenario)\b(?!\.\w)"
)
FOLDER = re.compile(r"(?!\d)(?:\.?[\w-]+/)+[\w-]*")
PLACEHOLDER = re.compile(r"[A-Z]{3,}|^Suite\.|^\.\.\.$|^file$|^folder$")
SUITES = {test.name.partition(".")[0] for lab in all_labs() for test in lab.tests}
SYSTEM_HEADERS = ["/usr/include", run("gcc", "-print-file-name=include").strip()]
# Alternative names for each file in phrases like "your dots". The file's stem is always
# recognized too.
NOUNS = {
    "dvv.c": "dots|dotted version vectors",
    "staleness.c": "prediction",
    "handoff.c": "hinted handoff",
    "antientropy.c": "anti-entropy",
    "merkle.c": "Merkle trees",
}


def sentences(package: Package, document: Document) -> Iterator[str]:
    """Yields the sentences that do not mention another lab."""
    for paragraph in document.paragraphs:
        for sentence in re.split(r"(?<=[.?!])\s+(?=[A-Z(])", paragraph):
            labs = {f"lab{n}" for n in re.findall(r"\b[Ll]ab (\d)", sentence)}
            if labs <= {package.lab.id}:
                yield sentence


def parts(package: Package, document: Document) -> Iterator[str]:
    """Parts must be in the package, and go by their names instead of their letters."""
    present = {part.name for part in package.lab.parts} | {"name"}  # as in make help
    for sentence in sentences(package, document):
        for match in PARTS.finditer(sentence):
            if (match[1] or match[2]) not in present:
                yield f"mentions '{match[0]}' in: {sentence[:120]}"


def tests(package: Package, document: Document) -> Iterator[str]:
    text = "\n".join(document.paragraphs)
    patterns = {*TEST.findall(text), *re.findall(r"\bT='?([\w.*]+[\w*])", text)}
    patterns |= {f"{code}.*" for code in document.code if code in SUITES}
    present = [*package.graded_tests, *package.searches]
    for pattern in patterns:
        if not PLACEHOLDER.search(pattern):
            if not fnmatch.filter(present, pattern):
                yield f"mentions the test {pattern}"


@cache
def file_exists(package: Package, name: str) -> bool:
    lab = package.lab
    stem = re.sub(r"(_[\w*]+)?\*?\.[ch]$", "", name.removeprefix("starter/"))
    scripts = (path for path in package.files if path.endswith(".py"))
    return (
        bool(fnmatch.filter([f"/{path}" for path in package.files], f"*/{name}"))
        or f"{stem}.c" in lab.files  # also matches files split off from that .c file
        or name.removeprefix("starter/") in lab.needs  # shipped in compiled form
        or name.removeprefix("starter/") == f"answers-{lab.id}.md"  # with several labs
        # checked after running the command that creates it
        or name.startswith("build/")
        # written by a script
        or any(f'"{name}"' in package.read(path) for path in scripts)
        or any(Path(folder, name).is_file() for folder in SYSTEM_HEADERS)
    )


def saved_scenarios(document: Document) -> set[str]:
    """Returns the files that the document's sessions create with `save`."""
    names = re.findall(r"(?m)^> save (\S+)$", "\n".join(document.lines))
    return {name.removesuffix(".scenario") + ".scenario" for name in names}


def files(package: Package, document: Document) -> Iterator[str]:
    saved = saved_scenarios(document)
    for sentence in sentences(package, document):
        for name in set(FILE.findall(re.sub(r"file://\S+", "", sentence))) - saved:
            if not PLACEHOLDER.search(name) and not file_exists(package, name):
                yield f"mentions the file {name}"
    for code in filter(FOLDER.fullmatch, document.code):
        folder = f"/{code.rstrip('/')}/"
        if not code.startswith("build/"):
            if not any(folder in f"/{path}/" for path in package.files):
                yield f"mentions the folder {code}"


def programs(package: Package, document: Document) -> Iterator[str]:
    """Checks the names of the kit's programs and archives, and the programs that shell
    blocks run."""
    known = {f"dynamo-{package.lab.id}"}
    known |= set(re.findall(r"\bdynamo-\w+", package.read("Makefile")))
    for name in re.findall(r"\bdynamo-\w+", "\n".join(document.paragraphs)):
        if name not in known:
            yield f"mentions {name}"
    debian = package.read("labs/packages.txt")
    for line in document.shell:
        program = (line.split() or ["#"])[0]
        if program in ("#", "cd") or program.startswith("build/"):
            continue
        listed = re.search(rf"(?m)^{re.escape(program.split('-')[0])}\b", debian)
        if not (shutil.which(program) or listed or file_exists(package, program)):
            yield f"runs {program}"


@cache
def identifiers(package: Package) -> frozenset[str]:
    sources = (".c", ".h", ".cc", ".def", ".js", ".sed", ".txt")
    texts = [package.read(name) for name in package.files if name.endswith(sources)]
    return frozenset(re.findall(r"\w+", "\n".join(texts)))


def definitions(text: str) -> dict[str, str]:
    found = re.findall(r"(?ms)^\w[^\n(;]*[ *](\w+)\([^;{]*?^(\{.*?^\})", text)
    return dict(found)


@cache
def provided_functions(package: Package) -> frozenset[str]:
    """Returns the functions that are provided to students, either in a starter file or
    in compiled form."""
    lab = package.lab
    provided = {name for file in lab.given for name in definitions(solution(file))}
    unimplemented = set()
    for file in lab.files:
        complete = definitions(solution(file))
        for name, body in definitions(starter_of(lab, file)).items():
            (provided if body == complete.get(name) else unimplemented).add(name)
    return frozenset(provided - unimplemented)


def functions(package: Package, document: Document) -> Iterator[str]:
    for code in document.code:
        if re.fullmatch(r"[a-z]+(_[a-z0-9]+)+", code):
            if code not in identifiers(package):
                yield f"mentions {code}, which is in no source file"
    for name in document.to_write:
        if name in provided_functions(package):
            yield f"tells students to write {name}, which is provided"


def ownership(package: Package, document: Document) -> Iterator[str]:
    """Checks that provided code is not described as the student's."""
    nouns = [name for name in provided_functions(package) if "_" in name]
    for file in package.lab.given:
        nouns += [rf"{file.removesuffix('.c')}s?(?:\.c)?", NOUNS.get(file, file)]
    phrase = re.compile(rf"\b[Yy]our (?:own )?(?:{'|'.join(nouns)})\b(?!\.h)")
    for sentence in sentences(package, document) if nouns else ():
        for match in phrase.findall(sentence):
            yield f"refers to provided code as '{match}'"


@cache
def anchors(package: Package, name: str) -> set[str]:
    read = from_markdown if name.endswith(".md") else from_html
    return read(name, package.read(name)).anchors


def links(package: Package, document: Document) -> Iterator[str]:
    folder = posixpath.dirname(document.name)
    targets = [
        posixpath.normpath(posixpath.join(folder, link))
        if not link.startswith("#")
        else document.name + link
        for link in document.links
        if not re.match(r"\w+:", link)
    ]
    # Failure reports print such links as plain text.
    targets += re.findall(r"handouts/\w+\.html#[\w-]+", "\n".join(document.paragraphs))
    if document.name == (handout := f"handouts/{package.lab.id}.html"):
        targets += [f"{handout}#{anchor}" for anchor in package.searches.values()]
    for target in targets:
        path, _, anchor = target.partition("#")
        if not (package.home / path).exists():
            yield f"links to {target}, but there is no such file"
        elif anchor and anchor not in anchors(package, path):
            yield f"links to {target}, but there is no such anchor"


CHECKS: list[Callable[[Package, Document], Iterator[str]]] = [
    parts,
    tests,
    files,
    programs,
    functions,
    ownership,
    links,
]


def problems(package: Package, document: Document) -> set[str]:
    return {
        f"{document.name} {problem}"
        for check in CHECKS
        for problem in check(package, document)
    }
