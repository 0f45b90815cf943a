"""The grade command, which grades a download."""

import argparse
import shlex
from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path

from grader import migrations
from grader.cli import (
    arguments,
    class_setup,
    installed,
    kit_check,
    one_student,
    output,
    rules_guard,
    rules_switch,
    stored_options,
)
from grader.cli.class_setup import Setup
from grader.cli.constants import FAILED, POINTS, QUESTIONS
from grader.cli.download_check import Download
from grader.common.errors import GraderError, NoSandbox
from grader.common.paths import COMMAND
from grader.common.students import Source
from grader.common.text import format_names
from grader.decisions import adjustments
from grader.intake.downloads import without_other_labs
from grader.intake.find_submissions import FoundSubmissions, find_submissions
from grader.intake.repositories import with_known_authors
from grader.intake.single_submission import is_loose_file
from grader.platforms import registry
from grader.results import shard_log, unfinished, version
from grader.results.folders import out_folder, work_folder
from grader.results.reader import results_in
from grader.rosters import matching, stored_roster, teams
from grader.run import scheduler, sharding
from grader.run.plan import Plan
from grader.run.progress import Tally, summary
from grader.scores import class_results
from grader.scores.running_score import scorer
from labs.course.lab import Lab

EXAMPLE = "lab1"  # the lab whose examples are graded if no folder is given


def grade(args: argparse.Namespace) -> int:
    if args.resume_shards and not args.share:
        raise GraderError("--resume-shards requires --share")
    is_example = not args.submissions
    if is_example:
        _use_examples(args)
    options = arguments.options(args)
    share = sharding.parse(args.share) if args.share else None
    targets = arguments.folders(arguments.labs(args), args)
    platforms = registry.PLATFORMS
    has_roster = args.roster or any(stored_roster.load(*t, platforms) for t in targets)
    author = args.only[0] if len(args.only) == 1 else ""
    found = find_submissions(
        Path(args.submissions), platforms, bool(has_roster), author
    )
    with work_folder() as work:
        download = Download(found.sources, args, work)
        is_file = _is_by_hand(found) and is_loose_file(found.sources[0].path)
        if found.is_single and not (args.force or is_file) and download.lab() is None:
            raise GraderError(
                f"{args.submissions} does not look like one student's submission; if "
                "it contains a whole class, unpack it and pass the folder"
            )
        setups = _setups(download, args, is_file)
    labs = [setup.lab for setup in setups]
    out = class_results.folder(args.course, labs, args.out).resolve()
    # The gradebook also has the stored grades of labs that this kit cannot run.
    shown = [
        (setup.lab, setup.out)
        for setup in setups
        if setup.lab.has_current_rules or (setup.out / "results").is_dir()
    ]
    setups = [setup for setup in setups if setup.lab.has_current_rules]
    targets = [(setup.lab, setup.out) for setup in setups]
    if not is_example:
        for lab, path in targets:
            kit_check.before_grading(args.course, lab, path, args.again)
        rules_switch.check(args, setups, found.sources, _inputs(found.sources, args))
    stored = (result for _, path in targets for result in results_in(path))
    found = replace(found, sources=with_known_authors(found.sources, stored))
    if share is not None and args.resume_shards:
        counts = [shard_log.shard_count(path) for _, path in targets]
        share = replace(share, of=max(share.of, *counts))
    arguments.remember(args, setups, [source.student for source in found.sources])
    print(f"Submissions: {found.description}", flush=True)
    queues = list(_sources(found, targets, args))
    for (_, path), sources in zip(targets, queues) if share is None else ():
        with out_folder(path):
            unfinished.add(path, sources, Path(args.submissions))
    named = bool(args.only) or found.is_single
    installed.build(args.course, labs, options)
    tallies = []
    for (lab, path), sources in zip(targets, queues):
        plan = Plan(
            lab=lab,
            submissions=Path(args.submissions),
            out=path,
            options=arguments.lab_options(args, lab, path),
            jobs=args.jobs,
            skip_absent=len(labs) > 1,
            shared=share is not None,
            pytest_args=tuple(args.pytest_args),
            backend=args.backend,
            course=args.course,
            named=named,
            inputs=_inputs(found.sources, args),
            keeps_grades=not is_example,
            has_new_options=_has_grading_options(args),
            contested=one_student.contested(sources, lab, path) if named else {},
        )
        if share is not None:
            tallies.append(_grade_shard(plan, sources, share, args))
        else:
            tallies.append(run(plan, sources, args))
            if not named:
                shard_log.clear(path)
    status = FAILED if any(tally.ungraded for tally in tallies) else 0
    if share is not None:
        words = ["collect", *class_results.flags(args.course, labs, out)]
        print(f"When all shards have finished, run: {shlex.join([*COMMAND, *words])}")
        return status
    if not any(map(_has_grade, tallies, setups)):
        status = FAILED
    warnings = []
    if names := sorted(set.intersection(*(set(tally.absent) for tally in tallies))):
        warnings.append(
            f"No grade for {format_names(names)}: no files were submitted for any lab"
        )
    for (_, path), sources in () if named else zip(targets, queues):
        location = Path(args.submissions)
        for each in platforms:
            warnings += each.record_download(path, location, sources, args.again)
    output.finish_grading(args, shown, out, warnings)
    return status


def _sources(
    found: FoundSubmissions,
    targets: Sequence[tuple[Lab, Path]],
    args: argparse.Namespace,
) -> Iterator[list[Source]]:
    """Yields the submissions to grade for each lab."""
    selected = _select(found.sources, targets, args)
    for lab, out in targets:
        sources = [
            without_other_labs(each, lab.id, registry.named(each.receipt.platform))
            for each in found.sources
        ]
        sources = migrations.with_stored_names(out, sources, registry.PLATFORMS)
        if _is_by_hand(found):
            alone = len(targets) == 1
            sources = [one_student.as_attempt(sources[0], args.course, lab, out, alone)]
        roster = stored_roster.load(lab, out, registry.PLATFORMS)
        for platform in registry.PLATFORMS:
            sources = platform.with_known_names(sources, out, roster)
        yield teams.with_teams([sources[i] for i in selected], roster, out)


def _inputs(sources: Sequence[Source], args: argparse.Namespace) -> tuple[Path, ...]:
    """Lists each submission too, because it may be a link that leaves the download."""
    paths = [source.path for source in sources]
    paths += [upload.path for source in sources for upload in source.uploads]
    return tuple(dict.fromkeys((Path(args.submissions), *paths)))


def _has_grading_options(args: argparse.Namespace) -> bool:
    forgotten = {"total-s", "with-reference"}.intersection(args.forget)
    given = args.total_s, args.with_reference
    return any((*given, forgotten, POINTS in args.update))


def _is_by_hand(found: FoundSubmissions) -> bool:
    return found.is_single and not found.sources[0].receipt.platform


def _has_grade(tally: Tally, setup: Setup) -> bool:
    return bool(tally.scores or tally.refused and setup.options.zero_refused)


def _setups(download: Download, args: argparse.Namespace, is_file: bool) -> list[Setup]:
    """Returns the labs to grade, after checking that the download is for them. A
    single file is not checked, because later labs also use the files of earlier ones.
    """
    if not args.lab and (is_file or not args.course.is_implicit):
        lab = download.lab()
        if lab is None:
            raise GraderError(
                f"cannot tell which lab {args.submissions} is for; check that it is "
                "the right download, and name the lab with --lab"
            )
        args.lab = [lab.id]
    folders = arguments.folders(arguments.labs(args), args)
    setups = [class_setup.resolve(kit, out.resolve(), args) for kit, out in folders]
    targets = [(setup.lab, setup.out) for setup in setups]
    rules_guard.check_all(args.course, targets, named=bool(args.lab))
    if not (args.force or is_file):
        download.check(setups)
    return setups


def run(plan: Plan, sources: list[Source], args: argparse.Namespace) -> Tally:
    """Grades the sources and prints a summary."""
    students = [each.student for each in sources]
    score = scorer(plan.course, plan.lab, plan.out, registry.PLATFORMS, students)
    if plan.lab.needs and "with-reference" not in args.forget:
        plan = replace(plan, exceptions=migrations.reference_exceptions(plan.out))
    if names := [each.name for each in students if each.file in plan.exceptions]:
        print(f"An earlier --with-reference still applies to: {format_names(names)}.")
    plan = replace(
        plan,
        score=score,
        inputs=(*plan.inputs, *([Path(args.roster)] if args.roster else [])),
        test_command=partial(
            class_results.test_command, plan.course, plan.lab, plan.out
        ),
    )
    with out_folder(plan.out, plan.shared):
        migrations.rename_results(plan.out, students, registry.PLATFORMS)
    tally = scheduler.grade(plan, sources)
    zero_refused = stored_options.in_effect(plan.lab, plan.out, args).zero_refused
    print(*summary(tally, zero_refused), sep="\n")
    return tally


def _select(
    sources: Sequence[Source],
    targets: Sequence[tuple[Lab, Path]],
    args: argparse.Namespace,
) -> list[int]:
    """Returns the positions of the sources that --only selects, or of all sources. Also
    reports errors in the adjustments files before grading starts."""
    students = [source.student for source in sources]
    assignments = [
        matching.Assignment(
            students,
            stored_roster.load(lab, out, registry.PLATFORMS),
            adjustments.load(args.course, out),
        )
        for lab, out in targets
    ]
    if not args.only:
        return list(range(len(sources)))
    return sorted(matching.select(assignments[0], args.only))


def _grade_shard(
    plan: Plan,
    sources: list[Source],
    share: sharding.Share,
    args: argparse.Namespace,
) -> Tally:
    versions = version.grader_version() + version.lab_version(plan.lab, plan.options)
    fingerprint = sharding.fingerprint(plan.submissions, versions)
    shard_log.record(plan.out, share.part, share.of, fingerprint, finished=False)
    if own := share.select(sources):
        tally = run(plan, own, args)
    else:
        print("This shard is empty because there are more shards than submissions.")
        tally = Tally()
    shard_log.record(plan.out, share.part, share.of, fingerprint, not tally.ungraded)
    return tally


def _use_examples(args: argparse.Namespace) -> None:
    """Creates example submissions and updates `args` to grade them.

    Uses a few examples from lab 1 by default, or all examples of the selected labs. The
    results are stored next to the examples to keep them separate from real grades.
    """
    from grader.cli import examples as collection

    if not args.course.is_implicit:
        raise GraderError("name the download to grade, such as submissions.zip")
    folder, few = args.course.folder / "examples", not args.lab
    args.lab = args.lab or [EXAMPLE]
    args.submissions = folder / "all"
    args.out = args.out or str(folder / "grades")
    args.force, args.update = True, [POINTS, QUESTIONS]
    args.forget = list(stored_options.FIELDS)
    targets = arguments.folders(arguments.labs(args), args)
    labs = [class_setup.resolve(lab, out, args).lab for lab, out in targets]
    options = arguments.options(args)
    installed.build_sandbox(args.course, options)
    try:
        level = args.backend.detect_sandbox(options.confine, options.sandbox).name
    except NoSandbox:
        level = args.sandbox = "none"  # the other examples are the kit's own code
    if level == "none":
        print("The hostile examples are omitted, because they need a sandbox.")
    if few:
        collection.assemble_class(labs[0], args.submissions, level != "none")
    else:
        collection.assemble(
            labs, args.submissions, attacks=None if level != "none" else 0
        )
