"""Checks the hours, topics and weights of the courses in grader/docs/courses.md."""

import re
from pathlib import Path

import pytest

from handouts import build, effort
from handouts.tools import directives, home_page
from labs.course import course_file, starter, syllabus
from labs.course.lab import ROOT, Lab
from labs.course.lab_loader import lab_of

GUIDE = (ROOT / "grader/docs/courses.md").read_text("utf-8")
# The lines of code in each course when its hours were first announced. Instructors have
# planned their terms around these, so no course may grow by more than a tenth.
ANNOUNCED_LINES = {
    "two-weeks": 1051,
    "six-weeks": 2151,
    "ten-weeks": 3026,
    "long-project": 6405,
}
MAX_GROWTH = 0.10
WRITTEN_SHARE = 0.02  # the share of the growth that is reserved for written answers
OPEN_TASKS = {("lab4", "H"), ("lab5", "I")}

each_course = pytest.mark.parametrize("name", ANNOUNCED_LINES)
each_track = pytest.mark.parametrize("track", syllabus.TRACKS)


def section(name: str) -> str:
    return GUIDE.split(f" --course {name}\n")[1].partition("\n## ")[0]


def selections(name: str) -> list[tuple[str, str, str]]:
    """Returns the ID, track and parts of each lab in a course."""
    labs = course_file.recommended()[name].labs.items()
    return [(lab, each.track, ",".join(each.parts)) for lab, each in labs]


def customized(lab_id: str, track: str, parts: str = "") -> Lab:
    return syllabus.chosen(lab_of(lab_id), syllabus.parse(track, parts))


def parts_of(name: str) -> set[tuple[str, str]]:
    labs = [customized(*selection) for selection in selections(name)]
    return {(lab.id, part.id) for lab in labs for part in lab.parts}


def test_every_recommended_course_is_checked() -> None:
    assert course_file.recommended().keys() == ANNOUNCED_LINES.keys()


def is_close(stated: str, estimated: str) -> bool:
    """Compares with a tolerance of one hour, so that small edits to a handout do not
    require updating the documented estimates."""
    old, new = (re.findall(r"\d+", text) for text in (stated, estimated))
    return all(abs(int(old[end]) - int(new[end])) <= 1 for end in (0, -1))


@each_course
def test_effort_handouts_and_guide_agree(
    name: str, capsys: pytest.CaptureFixture[str]
) -> None:
    for lab_id, track, parts in selections(name):
        flags = [f"--lab={lab_id}", f"--track={track}", f"--parts={parts}"]
        assert effort.main(flags) == 0
        printed = re.search(r"(?m)^All +\d+ lines, (.*)$", capsys.readouterr().out)
        assert printed
        assert printed[1] in directives.expand(customized(lab_id, track, parts))
    labs = [customized(*selection) for selection in selections(name)]
    (stated,) = re.findall(r"\d+ to \d+ hours", section(name))
    assert is_close(stated, effort.hours_of(labs))


def test_the_hours_of_the_four_week_unit(tmp_path: Path) -> None:
    text, settings = GUIDE.split("a four-week unit\n")[1].split("```")[:2]
    (path := tmp_path / course_file.NAME).write_text(settings.removeprefix("toml"))
    (stated,) = re.findall(r"\d+ to \d+ hours", text)
    assert is_close(stated, effort.hours_of(course_file.load(path).chosen_labs()))


def test_the_readme_states_the_hours_of_self_study() -> None:
    readme, labs = (ROOT / "README.md").read_text("utf-8"), build.self_study_labs()
    (total,) = re.findall(r"\d+ to \d+ hours", readme)
    assert is_close(total, home_page.short_path_hours(labs))
    column = re.findall(r"(?m)^\| \[\d .*\| (.*) \|$", readme)
    for stated, lab in zip(column, labs, strict=True):
        assert is_close(stated, directives.hours_of(lab, ""))


@each_course
def test_a_course_grows_by_at_most_a_tenth(name: str) -> None:
    labs = [customized(*selection) for selection in selections(name)]
    lines = sum(sum(starter.effort(lab).values()) for lab in labs)
    assert lines / ANNOUNCED_LINES[name] + WRITTEN_SHARE - 1 <= MAX_GROWTH


@each_course
def test_a_course_has_an_open_task(name: str) -> None:
    assert parts_of(name) & OPEN_TASKS


@each_track
def test_the_outage_task_is_worth_about_a_tenth(track: str) -> None:
    assert 8 <= customized("lab4", track).points_of(part="H") <= 12


@pytest.mark.parametrize("track, points", [("core", 43), ("full", 33)])
def test_the_points_of_the_shop(track: str, points: int) -> None:
    assert customized("lab5", track).points_of(part="I") == pytest.approx(points, abs=1)


@each_course
def test_the_shop_replaces_the_race(name: str) -> None:
    assert ("lab5", "I") in parts_of(name) and ("lab5", "H") not in parts_of(name)


@pytest.mark.parametrize("name", ["six-weeks", "ten-weeks"])
def test_students_write_the_central_ideas(name: str) -> None:
    """A lab's files include only those in which students have code to write."""
    labs = [customized(*selection) for selection in selections(name)]
    files = {file for lab in labs for file in lab.files}
    assert {"dvv.c", "cart.c", "handoff.c", "antientropy.c"} <= files
