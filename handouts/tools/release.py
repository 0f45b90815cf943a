"""Reports which of a website's packages students must update."""

import re
import tarfile
import zlib
from collections.abc import Sequence
from dataclasses import dataclass
from hashlib import sha256
from pathlib import Path

from handouts.tools import compatibility
from labs.course.lab import Lab
from labs.course.lab_loader import all_labs
from labs.course.site_draft import Draft

# Besides the sources, these files affect a student's task or results: the points, the
# puzzles, the written questions, the build rules and the reference objects.
SETTINGS = re.compile(r"labs/(.*\.toml|framework/host/compile/.*)")
DATA = re.compile(r"labs/(.*/answers\.md\.in|(.*/)?reference/.*\.o)")


@dataclass(frozen=True)
class Summary:
    version: str  # as printed by `make version`
    manifest: bytes  # see compatibility.py
    checksums: dict[str, str]  # of other files that affect results, without comments


def archive_of(lab: Lab, folder: Path) -> Path:
    return folder / f"dynamo-{lab.id}.tar.gz"


def _checksum(name: str, data: bytes) -> str | None:
    """Returns None for documents, tools, judges and the sources in the manifest."""
    if compatibility.is_source(name):
        is_own = name.startswith(compatibility.NOT_SHARED)
        return compatibility.code_checksum(data) if is_own else None
    if SETTINGS.fullmatch(name):
        return sha256(re.sub(rb"(?m)^\s*(#( .*)?)?\n", b"", data)).hexdigest()
    return sha256(data).hexdigest() if DATA.fullmatch(name) else None


def summarize(lab: Lab, folder: Path) -> Summary:
    """Reads a lab's package. A damaged package is compatible with no other."""
    try:
        with tarfile.open(archive_of(lab, folder)) as tar:
            files = {
                entry.name.partition("/")[2]: file.read()
                for entry in tar
                if (file := tar.extractfile(entry))
            }
        return Summary(
            sha256(files[f"labs/{lab.slug}/checksums"]).hexdigest()[:8],
            files[f"labs/{lab.slug}/{compatibility.MANIFEST}"],
            {name: each for name in files if (each := _checksum(name, files[name]))},
        )
    except (OSError, EOFError, KeyError, tarfile.TarError, zlib.error):
        return Summary("unknown", b"", {})


def must_update(old: Summary, new: Summary) -> bool:
    return compatibility.breaks(new.manifest, old.manifest) or any(
        old.checksums[name] != new.checksums[name]
        for name in old.checksums.keys() & new.checksums.keys()
    )


def _report_updates(before: dict[str, Summary], built: dict[str, Summary]) -> list[str]:
    replaced = [lab for lab in sorted(built) if lab in before]
    required = [lab for lab in replaced if must_update(before[lab], built[lab])]
    lines = []
    for lab, new in sorted(built.items()):
        if lab not in before:
            change = "new"
        elif before[lab].version == new.version:
            change = "unchanged"
        else:
            change = f"replaces {before[lab].version}"
            if lab not in required:
                change += "; optional, because the lab's code and tests are the same"
        lines.append(f"{lab}: package {new.version} ({change})")
    if required:
        lines.append(
            "Students must download these packages again, and add each one with "
            f"make add-lab: {', '.join(required)}."
        )
    elif replaced:
        lines.append("Students do not need to download any package again.")
    return lines


def _report_conflicts(site: dict[str, Summary], built: dict[str, Summary]) -> list[str]:
    """Checks that all packages on the website work together, in any order."""
    return [
        f"Warning: the package of {lab} is out of date, and cannot share a student's "
        f"folder with the new ones. Run handout again for {lab}, with the same track "
        "and parts as before."
        for lab, old in site.items()
        if any(
            compatibility.breaks(new.manifest, old.manifest)
            or compatibility.breaks(old.manifest, new.manifest)
            for new in built.values()
        )
    ]


def report(labs: Sequence[Lab], draft: Draft) -> None:
    """Compares the labs' packages in the draft with those on the website."""
    names = {lab: archive_of(lab, draft.site).name for lab in all_labs()}
    released = [lab for lab, name in names.items() if (draft.site / name).exists()]
    kept = [lab for lab in released if draft.path(names[lab]).exists()]
    before = {lab.id: summarize(lab, draft.site) for lab in kept}
    built = {lab.id: summarize(lab, draft.new) for lab in labs}
    for line in _report_updates(before, built):
        draft.report(line)
    for line in _report_conflicts(before | built, built):
        draft.report(line)
