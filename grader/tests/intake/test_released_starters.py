"""Checks the table of the starters' hashes."""

import hashlib
import itertools
from dataclasses import replace

from grader.intake.select_files import released_starters
from grader.intake.source_text import canonical_form
from labs.course import short_path, starter
from labs.course.lab import ROOT, TRACKS
from labs.course.lab_loader import all_labs


def test_every_current_starter_is_listed() -> None:
    """A later lab recognizes an earlier lab's starter only by its hash. If the hash
    were missing, the later lab would be built with the starter's stubs instead of the
    reference solution. An instructor's own lab needs no hash, because the grader also
    compares files with starter/."""
    listed = list(released_starters())
    for lab in all_labs():
        for name in () if lab.id in short_path.PATH else lab.files:
            text = canonical_form((ROOT / "starter" / name).read_bytes())
            listed.append(f"{name} {hashlib.sha256(text).hexdigest()[:16]}")
    current = set()
    for lab, track in itertools.product(all_labs(), TRACKS):
        for name in lab.files:
            own = [part for part in lab.parts if part.id in starter.to_write(lab, name)]
            for size in range(1, len(own) + 1):
                for parts in itertools.combinations(own, size):
                    variant = replace(lab, track=track, parts=parts)
                    text = canonical_form(starter.starter_of(variant, name).encode())
                    if starter.to_write(variant, name):
                        current.add(f"{name} {hashlib.sha256(text).hexdigest()[:16]}")
    missing = "\n".join(sorted(current.difference(listed)))
    assert not missing, f"Add these lines as starter/README.md describes:\n{missing}"
