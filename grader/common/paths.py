"""Output locations and the paths of built programs.

The installed dynamo-labs command writes its output to the directory in which it was
invoked, because the installation does not belong to the user. In a checkout of the
project, all output goes to build/.
"""

import os
from pathlib import Path

from labs.course.lab import ROOT, Lab

FOLDER = os.environ.get("DYNAMO_LABS_CALLER")  # set by grader/packaging/dynamo-labs
INSTALLED = FOLDER is not None
PRODUCTS = Path(FOLDER) if FOLDER is not None else ROOT / "build"
COMMAND = ["dynamo-labs"] if INSTALLED else ["python3", "-m", "grader"]


def shown(product: str) -> str:
    """Returns the path of an output folder as it should appear in help texts."""
    return product if INSTALLED else f"build/{product}"


def judge_path(judges: Path, lab: Lab, suite: str) -> Path:
    return judges / f"{lab.id}-{suite}"


def object_name(name: str) -> str:
    return Path(name).with_suffix(".o").name


def reference_object(reference: Path, name: str) -> Path:
    """Returns the path of the compiled reference version of a source file."""
    return reference / object_name(name)
