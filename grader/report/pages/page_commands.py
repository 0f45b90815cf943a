"""Builds the commands that the instructor's pages show for one lab.

They are relative to the working folder, so they do not depend on where the page was
generated.
"""

from grader.common.working_folder import WorkingFolder
from grader.scores import class_results
from grader.scores.entries import LabResults


def command(lab_results: LabResults, name: str, *options: str) -> str:
    course, out = lab_results.course, lab_results.folder.resolve()
    line = class_results.command(course, lab_results.lab, out, name, *options)
    return WorkingFolder.of(course).relative(line)


def test_command(lab_results: LabResults, student: str) -> str:
    """Returns the command that reruns all of a student's tests."""
    course, out = lab_results.course, lab_results.folder.resolve()
    line = class_results.test_command(course, lab_results.lab, out, student)
    return WorkingFolder.of(course).relative(line)
