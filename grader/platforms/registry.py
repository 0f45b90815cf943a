"""Lists the course platforms that the grader knows."""

from grader.platforms import (
    blackboard,
    brightspace,
    canvas,
    github_classroom,
    gradescope,
    ilias,
    moodle,
    sakai,
)
from grader.platforms.interface import Platform
from grader.results.result import Result
from grader.rosters.roster import Roster

SYNCED = moodle.Moodle()  # the platform that the sync command uses
# A roster belongs to the first platform that recognizes it. If a download matches
# several platforms equally well, it belongs to the last one.
PLATFORMS: tuple[Platform, ...] = (
    canvas.Canvas(),
    ilias.Ilias(),
    sakai.Sakai(),
    SYNCED,
    brightspace.Brightspace(),
    blackboard.Blackboard(),
    github_classroom.GitHubClassroom(),
    gradescope.Gradescope(),
)
UNKNOWN: Platform = canvas.CanvasLike()


def named(name: str) -> Platform:
    return next((each for each in PLATFORMS if each.name == name), UNKNOWN)


def of_roster(roster: Roster | None) -> Platform:
    return named(roster.platform) if roster else UNKNOWN


def of_result(result: Result) -> Platform:
    return next((each for each in PLATFORMS if each.is_origin(result)), UNKNOWN)
