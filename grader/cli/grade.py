"""The grade command, which grades a download."""

from __future__ import annotations

import argparse
import shlex
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path

from grader.cli import arguments, installed, output
from grader.cli.arguments import FAILED
from grader.common.paths import COMMAND, PRODUCTS
from grader.common.students import Source
from grader.common.text import format_names
from grader.grades import adjustments, class_results, matching, settings, stored_roster
from grader.grading import reference_files, scheduler, sharding
from grader.grading.progress import Tally, summary
from grader.intake.find_submissions import find_submissions
from grader.intake.migrate_names import with_stored_names
from grader.results import shard_log, version
from labs.course.lab import Lab

EXAMPLE = "lab1"  # the lab whose examples are graded if no folder is given


def grade(args: argparse.Namespace) -> int:
    if not args.submissions:
        _use_examples(args)
    labs, options = arguments.labs(args), arguments.options(args)
    out = class_results.folder(labs, args.out).resolve()
    targets = [(lab, path.resolve()) for lab, path in arguments.folders(labs, args)]
    reference_files.check_names(labs, options.with_reference)
    share = sharding.parse(args.share) if args.share else None
    if share is not None and args.resume_shards:
        counts = [shard_log.shard_count(path) for _, path in targets]
        share = replace(share, of=max(share.of, *counts))
    has_roster = args.roster or any(stored_roster.load(*each) for each in targets)
    found = find_submissions(Path(args.submissions), any_zip=bool(has_roster))
    arguments.remember(args, targets, [source.student for source in found.sources])
    print(f"Submissions: {found.description}", flush=True)
    selected = _select(found.sources, targets, args.only)
    installed.build(labs)
    tallies = []
    for lab, path in targets:
        plan = scheduler.Plan(
            lab=lab,
            submissions=Path(args.submissions),
            out=path,
            options=options,
            jobs=args.jobs,
            skip_absent=len(labs) > 1,
            shared=share is not None,
            pytest_args=tuple(args.pytest_args),
            backend=args.backend,
        )
        sources = with_stored_names(path, found.sources)
        sources = [sources[i] for i in selected]
        if share is not None:
            tallies.append(_grade_shard(plan, sources, share, args))
        else:
            tallies.append(run(plan, sources, args))
            if not args.only:
                shard_log.clear(path)
    status = FAILED if any(tally.ungraded for tally in tallies) else 0
    if share is not None:
        words = ["collect", *class_results.flags(labs, out)]
        print(f"When all shards have finished, run: {shlex.join([*COMMAND, *words])}")
        return status
    warnings = []
    if names := sorted(set.intersection(*(set(tally.absent) for tally in tallies))):
        warnings.append(
            f"No grade for {format_names(names)}: no files were submitted for any lab"
        )
    output.finish_grading(args, labs, out, warnings)
    return status


def run(plan: scheduler.Plan, sources: list[Source], args: argparse.Namespace) -> Tally:
    """Grades the sources and prints a summary."""
    scheduler.check_tools(plan.lab, plan.options)
    settings.save_numbers(plan.lab, plan.out)
    tally = scheduler.grade(plan, sources)
    print(*summary(tally, args.zero_refused), sep="\n")
    return tally


def _select(
    sources: Sequence[Source], targets: Sequence[tuple[Lab, Path]], only: Sequence[str]
) -> list[int]:
    """Returns the positions of the sources that --only selects, or of all sources. Also
    reports errors in the adjustments files before grading starts."""
    students = [source.student for source in sources]
    assignments = [
        matching.Assignment(
            students, stored_roster.load(lab, out), adjustments.load(out)
        )
        for lab, out in targets
    ]
    if not only:
        return list(range(len(sources)))
    return sorted(matching.select(assignments[0], only))


def _grade_shard(
    plan: scheduler.Plan,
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

    folder, few = PRODUCTS / "examples", not args.lab
    args.lab = args.lab or [EXAMPLE]
    args.submissions = folder / "all"
    args.out = args.out or str(folder / "grades")
    collection.assemble(
        arguments.labs(args),
        args.submissions,
        mutants=2 if few else collection.MUTANTS,
        attacks=1 if few else None,
    )
