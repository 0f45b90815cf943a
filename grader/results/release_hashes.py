"""Records the hashes of the released sources, against which edits are detected.

To make a release, run: python3 -m grader.results.release_hashes
"""

import json

from grader.results import version
from labs.course.lab_loader import all_labs


def current() -> dict[str, object]:
    labs = {lab.id: version.source_hashes(lab) for lab in all_labs()}
    return {"kit": version.kit_hash(), **labs}


if __name__ == "__main__":
    version.RELEASE_HASHES.write_text(json.dumps(current(), indent=1) + "\n", "ascii")
