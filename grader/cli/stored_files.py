"""The commands that use the stored files of submissions: regrade, test and extract."""

import argparse
import tempfile
from dataclasses import replace
from pathlib import Path

from grader import migrations
from grader.cli import (
    arguments,
    class_setup,
    installed,
    kit_check,
    output,
    rules_guard,
    rules_switch,
)
from grader.cli.class_setup import Setup
from grader.cli.constants import FAILED, RULES, TESTS
from grader.cli.grade import run
from grader.cli.rerun_output import RerunPrinter
from grader.common.errors import GraderError
from grader.common.students import Source
from grader.common.text import counted, format_names, one_line, visible
from grader.intake.find_submissions import find_by_file_name, find_submissions
from grader.report import outdated
from grader.platforms import registry
from grader.results import file_store, input_paths
from grader.results import result as results
from grader.results import seeds, unfinished
from grader.results.reader import results_in, with_tests
from grader.results.result import Result
from grader.results.statuses import Status
from grader.rosters.directory import Directory
from grader.run import scheduler
from grader.run.plan import Plan
from grader.scores import class_results
from grader.scores.entries import LabResults
from grader.scores.running_score import scorer
from grader.scores.stored_answers import attachments_of
from labs.course.questions import FILE_NAME

# In an extracted folder, this file lists the sources that make must take from the
# reference solution (see labs/framework/make/hosts.mk).
REFERENCE_LIST = ".reference-files"
DISCARD = f" To discard the corrections, add --update {TESTS} (make: UPDATE={TESTS})."


def _stored_source(out: Path, result: Result) -> Source:
    return Source(result.student, out, stored=result.stored)


# ---- regrade ----


def regrade(args: argparse.Namespace) -> int:
    options = arguments.options(args)
    # Check first, because reading the class stores the options and new points.
    setups = [
        class_setup.resolve(lab, out, args) for lab, out in arguments.graded(args)
    ]
    targets = [(setup.lab, setup.out) for setup in setups]
    rules_guard.check_all(args.course, targets, named=bool(args.lab))
    for lab, path in targets if TESTS not in args.update else ():
        kit_check.keep_corrections(lab, results_in(path), DISCARD)
    graded = [setup for setup in setups if (setup.out / "results").is_dir()]
    ungraded = _ungraded_labs_to_switch(args) if RULES in args.update else []
    rules_switch.check(args, graded + ungraded)
    for setup in ungraded:
        setup.save()
    if ungraded and not graded:
        return 0
    out, course_results = arguments.stored(args)
    runnable = [each for each in course_results if each.lab.has_current_rules]
    installed.build(args.course, [r.lab for r in runnable if r.results], options)
    found = map(_with_unfinished_reports, output.find_outdated(args, runnable))
    complete = [_regrade_lab(old, args) for old in found if old.results]
    if not complete:
        print("All grades are up to date.")
    output.finish_grading(args, [(r.lab, r.folder) for r in course_results], out)
    return 0 if all(complete) else FAILED


def _ungraded_labs_to_switch(args: argparse.Namespace) -> list[Setup]:
    """Returns the labs that were handed out with earlier rules but have no results."""
    setups = [
        class_setup.resolve(lab, out, args)
        for lab, out in arguments.folders(arguments.labs(args), args)
        if not (out / "results").is_dir()
    ]
    return [setup for setup in setups if setup.switches_rules]


def _with_unfinished_reports(old: outdated.Outdated) -> outdated.Outdated:
    out, listed = old.lab_results.folder, {each.student.file for each in old.results}
    more = [
        result
        for result in old.lab_results.results
        if result.status == Status.GRADED and result.student.file not in listed
        if unfinished.report_marker(out, result.student.file).exists()
    ]
    return replace(old, results=[*old.results, *more])


def _regrade_lab(old: outdated.Outdated, args: argparse.Namespace) -> bool:
    """Regrades a lab's outdated results, and returns whether all were regraded."""
    out = old.lab_results.folder.resolve()
    newer = {r.student.file: attempt for r, attempt in old.lab_results.pairs if attempt}
    previous = {result.student.file: result for result in old.results}
    for file, attempt in newer.items():
        # Finish an interrupted resubmission rather than regrade the files it replaces.
        if file in previous and attempt.stored:
            previous[file] = attempt
    batches = _batches(out, previous)
    regraded: set[str] = set()
    for location, sources in batches.items():
        plan = Plan(
            lab=old.lab,
            submissions=location,
            out=out,
            options=arguments.lab_options(args, old.lab, out),
            jobs=args.jobs,
            backend=args.backend,
            course=args.course,
            previous=previous,
        )
        finished = run(plan, sources, args).results.items()
        regraded |= {file for file, result in finished if result.complete}
    for file, attempt in newer.items():
        if file in regraded and attempt.status == Status.REFUSED:
            results.keep_refusal(out, attempt)
    located = {source.student.file for each in batches.values() for source in each}
    if lost := [r.student.name for file, r in previous.items() if file not in located]:
        print(
            f"Not regraded, because their files cannot be found: {format_names(lost)}. "
            "Download this lab's submissions again, grade them, and repeat the regrade."
        )
    return regraded == previous.keys()


def _batches(out: Path, previous: dict[str, Result]) -> dict[Path, list[Source]]:
    """Locates the files of each result. If they are not stored, as with results from
    earlier releases, the original download is used. The scheduler then verifies that it
    still contains the same files."""
    batches: dict[Path, list[Source]] = {}
    downloads: dict[Path, set[str]] = {}
    for file, result in previous.items():
        if file_store.has_files(out, result):
            batches.setdefault(out, []).append(_stored_source(out, result))
        elif result.folder:
            downloads.setdefault(Path(result.folder), set()).add(file)
    for location, files in downloads.items():
        try:
            found = find_submissions(location, registry.PLATFORMS, any_zip=True).sources
        except GraderError:
            continue
        found = migrations.with_stored_names(out, found, registry.PLATFORMS)
        found = [*find_by_file_name(location), *found]
        by_file = {source.student.file: source for source in found}
        if own := [by_file[file] for file in sorted(files & by_file.keys())]:
            batches[location] = own
    return batches


# ---- test and extract ----


def _find(args: argparse.Namespace) -> tuple[LabResults, Result]:
    """Returns the lab and the result of the student named on the command line."""
    _, course_results = arguments.stored(args)
    lab_results = arguments.one_lab(course_results, args.command)
    rows = class_results.everybody(course_results)
    directory = Directory(
        [[row.student, *(result.student for result in row.results)] for row in rows]
    )
    found = [rows[i] for i in directory.find(args.student)]
    if not found:
        raise GraderError(
            f"there is no student {args.student!r}; "
            + directory.suggestion(args.student)
        )
    files = {result.student.file for row in found for result in row.results}
    if len(files) > 1:
        names = format_names(row.name for row in found)
        raise GraderError(
            f"{args.student!r} matches {names}; use a login, ID or email address"
        )
    name = one_line(found[0].name)
    result = next((r for r in lab_results.results if r.student.file in files), None)
    if result is None:
        raise GraderError(f"{name} has no submission for {lab_results.lab.id}")
    if result.status == Status.REFUSED:
        raise GraderError(
            f"no files are stored for {name}, because the submission was refused: "
            f"{one_line(result.note, 300)}"
        )
    if not result.stored:
        raise GraderError(
            f"no files are stored for {name}; grade the download again to store them"
        )
    return lab_results, result


def _test_command(lab_results: LabResults, result: Result) -> str:
    course, lab, out = lab_results.course, lab_results.lab, lab_results.folder
    return class_results.test_command(course, lab, out, result.student.file)


def extract(args: argparse.Namespace) -> int:
    lab_results, result = _find(args)
    files = file_store.files_of(lab_results.folder, result)
    if result.answers:
        files[FILE_NAME] = file_store.load(lab_results.folder, result.answers)
    files |= attachments_of(lab_results.folder, result)
    names = visible(", ".join(files))
    # The kit's lab also has the files that the class was neither assigned nor given.
    kit = next(each for each in arguments.labs(args) if each.id == result.lab)
    replaced = {name for name in kit.files if name not in result.stored}
    replaced |= {need.file for need in result.needs if need.requires_reference}
    if replaced:
        files[REFERENCE_LIST] = "".join(f"{n}\n" for n in sorted(replaced)).encode()
    target = Path(args.to or lab_results.folder / "extracted" / result.student.file)
    existing = list(target.iterdir()) if target.exists() else []
    if any(not p.is_file() or files.get(p.name) != p.read_bytes() for p in existing):
        raise GraderError(
            f"{target} contains other files; delete it, or choose a folder with --to"
        )
    for name, data in files.items():
        output.write(target / Path(name).name, data)
    print(f"{output.relative(target)}: {names}")
    if lab_results.lab.has_current_rules:
        command = _test_command(lab_results, result)
        print(f"To test the submitted files in the sandbox, run: {command}")
    return 0


def test(args: argparse.Namespace) -> int:
    """Tests a student's stored files in a temporary results folder, so that the grade
    does not change."""
    for kit, out in arguments.graded(args):
        rules_guard.check(args.course, class_setup.resolve(kit, out, args).lab, out)
    lab_results, result = _find(args)
    lab, out, result = lab_results.lab, lab_results.folder, with_tests(result)
    file_store.files_of(out, result)  # reports a missing or damaged file
    kit_check.keep_corrections(lab, [result])
    options = arguments.lab_options(args, lab, out)
    seed = arguments.options(args).seed or seeds.explicit_seed(result)
    installed.build(args.course, [lab], options)
    secret = seeds.of_class(args.course, lab, out, options.judges)
    with tempfile.TemporaryDirectory(prefix="dynamo-test-") as folder:
        seeds.save(Path(folder), replace(secret, grading=seeds.grading_seed_of(result)))
        plan = Plan(
            lab=lab,
            submissions=out,
            out=Path(folder),
            options=replace(options, seed=seed, again=True, park_after=10_000),
            pytest_args=tuple(args.pytest_args),
            backend=args.backend,
            course=args.course,
            previous={result.student.file: result},
            exceptions=migrations.reference_exceptions(out),
            inputs=tuple(input_paths.load(out)),
            is_replay=True,
            score=scorer(args.course, lab, out, registry.PLATFORMS, [result.student]),
        )
        tally = scheduler.grade(plan, [_stored_source(out.resolve(), result)])
    outcome = tally.results[result.student.file]
    failed = [each for each in outcome.tests if not each.passed]
    command = _test_command(lab_results, result)
    RerunPrinter(lab_results, result, options, command).show(outcome)
    print(
        f"\n{counted(len(outcome.tests) - len(failed), 'test')} passed, {len(failed)} "
        "failed. The grade is unchanged."
    )
    if (outcome.grader, outcome.lab_version) != (result.grader, result.lab_version):
        why = outdated.difference(lab, result, outcome.provenance)
        print(f"That grade was computed with {why}, so its verdicts may differ.")
    return FAILED if failed or not outcome.tests else 0
