"""Scripted judges for the kit's real labs, which make grading them fast."""

import shutil
from pathlib import Path

from labs.course.lab import SUITES
from labs.course.lab_loader import all_labs


def write_tools(folder: Path, confine: Path, kit: Path) -> None:
    """Writes judges that know exactly the tests in the lab.toml files of `kit`."""
    for name in ("kit", "judges", "reference"):
        (folder / name).mkdir(parents=True, exist_ok=True)
    shutil.copy(confine, folder / "confine")
    for lab in all_labs(kit):
        for name in lab.files:
            (folder / "reference" / name).with_suffix(".o").touch()
        for suite in SUITES:
            judge = folder / f"judges/{lab.id}-{suite}"
            shutil.copy(Path(__file__).with_name("fake_judge.py"), judge)
            names = "\n".join(test.name for test in lab.of(suite))
            judge.with_suffix(".tests").write_text(names)


def tool_flags(folder: Path, command: str) -> list[str]:
    """Returns the options that make a command use the tools in `folder`."""
    count = {"grade": 4, "sync": 4, "regrade": 4, "collect": 3, "report": 3}.get(
        command, 0
    )
    names = ("kit", "judges", "reference", "confine")[:count]
    return [f"--{name}={folder / name}" for name in names]
