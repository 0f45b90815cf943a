"""Substitutes reference files for a student's missing files of earlier labs.

A lab's host also contains files of earlier labs, listed under `needs` in lab.toml. The
student's own versions are used if they were submitted and they build. Otherwise
precompiled reference versions are used. They are not provided as source, because a
submission could #include the source and leak it.

For a submission from an earlier package, the same applies to the files of added parts.
"""

from collections.abc import Callable, Collection, Mapping, Sequence
from functools import partial
from pathlib import Path

from grader.common.errors import GraderError
from grader.common.paths import reference_object
from grader.common.submission import Submission
from grader.run.build import PROVIDED_FOLDER, Built
from grader.results.result import Need
from grader.results.statuses import BuildStatus
from labs.course.lab import Lab
from labs.course.starter import provided_files

REQUESTED = "the instructor requested it"
PROVIDED = "this course provides the file"
DOES_NOT_BUILD = "your version does not build with this lab's files"
REFUSED = (BuildStatus.COMPILE_ERROR, BuildStatus.REFUSED)

# A function that builds a host, given the names to compile and all file contents.
Build = Callable[[Sequence[str], Mapping[str, bytes]], Built]


def wanted(lab: Lab, arguments: Sequence[str]) -> dict[str, str]:
    """Returns the files that must come from the reference solution, each mapped to the
    reason. `arguments` holds the values of --with-reference, in the form FILE or
    FILE=REASON."""
    found = dict.fromkeys(lab.given, PROVIDED)
    for argument in arguments:
        name, _, why = argument.partition("=")
        if name in lab.needs:
            found[name] = why or REQUESTED
    return found


def check_names(labs: Sequence[Lab], names: Sequence[str]) -> None:
    known = sorted({name for lab in labs for name in lab.needs})
    for name in names:
        if name.partition("=")[0] not in known:
            raise GraderError(
                f"--with-reference {name}: none of the selected labs uses this file "
                f"from an earlier lab; valid files: {', '.join(known) or 'none'}"
            )


def check(lab: Lab, reference: Path) -> None:
    for name in lab.replaceable_files:
        built = reference_object(reference, name)
        if not built.is_file():
            raise GraderError(f"{built} is missing; build it with 'make reference'")


def build_inputs(
    lab: Lab, submission: Submission, reference: Path, replaced: Collection[str]
) -> tuple[list[str], dict[str, bytes]]:
    """Returns the arguments for a Build in which the `replaced` files come from the
    reference solution."""
    provided = {
        f"{PROVIDED_FOLDER}/{name}": data for name, data in provided_files(lab).items()
    }
    if submission.added_files_optional:
        lab = lab.for_earlier_package()
    names, files = [], {**submission.files, **provided}
    for name in lab.sources:
        if name in replaced:
            built = reference_object(reference, name)
            names.append(built.name)
            files[built.name] = built.read_bytes()
        else:
            names.append(name)
            if name in lab.needs:
                files[name] = submission.earlier[name]
    return names, files


def build_with_reference(
    lab: Lab, submission: Submission, reference: Path, build: Build
) -> tuple[Built, list[Need]]:
    """Builds a submission, falling back on reference files if necessary. Returns the
    build to grade and the origin of each file from an earlier lab."""
    inputs = partial(build_inputs, lab, submission, reference)
    if submission.added_files_optional:
        lab = lab.for_earlier_package()

    def with_reference(from_reference: Mapping[str, str]) -> Built:
        return build(*inputs(from_reference))

    first = with_reference(submission.reference)
    own = list(submission.earlier)
    if first.status not in REFUSED or not own or first.uncompiled in lab.files:
        return first, _needs(lab, submission.reference, {})
    # A mistake in an earlier lab must not cost points in every later lab, so check
    # whether the reference files fix the build.
    replaced = submission.reference | {name: DOES_NOT_BUILD for name in own}
    last = with_reference(replaced)
    if last.status in REFUSED:
        return first, _needs(lab, submission.reference, {})
    if len(own) > 1 and last.status == BuildStatus.OK:
        for name in own:
            fewer = {key: why for key, why in replaced.items() if key != name}
            built = with_reference(fewer)
            if built.status == BuildStatus.INFRA_ERROR:
                return built, _needs(lab, submission.reference, {})
            if built.status == BuildStatus.OK:
                replaced = fewer
        last = with_reference(replaced)
    if last.status == BuildStatus.INFRA_ERROR:
        return last, _needs(lab, submission.reference, {})
    logs = {name: first.log for name in own}
    return last, _needs(lab, replaced, logs)


def unwritten_parts(lab: Lab, needs: Sequence[Need]) -> dict[str, str]:
    """Returns the added parts whose tests would run reference code, each with the file
    that the reference replaces. A part may use the files of the added parts before it.
    """
    replaced = {need.file for need in needs if need.whose == "reference"}
    found, missing = {}, []
    for part in lab.added_parts:
        missing += [n for n in part.added_files if n in replaced and n in lab.files]
        if missing:
            found[part.id] = missing[-1]
    return found


def _needs(
    lab: Lab, replaced: Mapping[str, str], logs: Mapping[str, str]
) -> list[Need]:
    """Describes the origin of each file from an earlier lab. `logs` maps the student's
    own files to the log of the failed build."""
    return [
        Need(name, "reference", replaced[name], logs.get(name, ""))
        if name in replaced
        else Need(name, "own")
        for name in lab.needs
    ]
