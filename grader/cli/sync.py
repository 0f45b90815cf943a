"""The sync command, which grades through a platform's web services."""

import argparse
import fcntl
import io
import sys
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, redirect_stderr
from pathlib import Path

from grader.cli import (
    arguments,
    class_setup,
    grade,
    installed,
    kit_check,
    output,
    rules_guard,
)
from grader.cli.class_setup import Setup
from grader.cli.constants import EXIT_ERROR, FAILED
from grader.cli.download_check import Download
from grader.common.errors import GraderError, NoSandbox
from grader.common.students import Source
from grader.common.text import counted
from grader.exports import checkoff_advice, checkoff_column
from grader.exports.freshness import REPORTS, Freshness, is_news
from grader.platforms import registry
from grader.platforms.remote import RemoteLab
from grader.report import attention, outdated
from grader.report.pages.delivered_pages import DeliveredPages
from grader.results.folders import work_folder
from grader.rosters import roster_check, stored_roster, teams
from grader.run.plan import Plan
from grader.scores import class_results
from grader.scores.class_results import CourseResults
from labs.course.file_url import page_link
from labs.course.lab import Lab

OVERVIEW = "overview.html"
# With fewer submissions, one student's mistake could trigger the check for a wrong lab
# or track.
MIN_CHECKED = 5
STORED = """confirm_marks drop_test forget hidden_scores pass_test restore_test
    zero_refused""".split()


def sync(args: argparse.Namespace) -> int:
    course, labs = args.course, _linked_labs(args)
    if args.preview and any(vars(args)[name] for name in STORED):
        raise GraderError(
            "--preview cannot be combined with an option that the lab stores, because "
            "the next run from cron would apply it; remove one of the two"
        )
    if args.login:
        registry.SYNCED.log_in([course.assignments[lab.id] for lab in labs])
    status = 0
    for lab in labs:
        try:
            with _locked(course.results(lab.id)):
                status = max(status, _sync_lab(lab, args))
        except GraderError as error:
            print(f"grader: {lab.id}: {error}", file=sys.stderr)
            status = EXIT_ERROR
    return status


@contextmanager
def _locked(out: Path) -> Iterator[None]:
    """Waits for any other run of sync for the same lab."""
    out.mkdir(parents=True, exist_ok=True)
    with open(out / ".lock-sync", "ab") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            if sys.stdout.isatty():
                print("Waiting for another run of sync to finish.")
            fcntl.flock(lock, fcntl.LOCK_EX)
        yield


def _linked_labs(args: argparse.Namespace) -> list[Lab]:
    course, selected = args.course, arguments.labs(args)
    if course.is_implicit:
        raise GraderError("run sync in a course folder, or name one with --course")
    labs = [lab for lab in selected if lab.id in course.assignments]
    if not labs or args.lab and labs != selected:
        lacking = next(lab for lab in selected if lab not in labs)
        raise GraderError(
            f"[{lacking.id}] in {course.path} names no assignment; add a line with its "
            'address, such as: assignment = "https://SITE/mod/assign/view.php?id=123"'
        )
    if args.accept and len(labs) > 1:
        raise GraderError("--accept requires a single lab; select one with --lab")
    return labs


def _require_sandbox(args: argparse.Namespace) -> None:
    options = arguments.options(args)
    installed.build_sandbox(args.course, options)
    advice = "sync always needs a sandbox, because student code could read your token."
    try:
        level = args.backend.detect_sandbox(options.confine, options.sandbox)
    except NoSandbox as error:
        raise GraderError(f"{error} {advice}") from None
    if level.name == "none":
        raise GraderError(f"{advice} Use a machine on which bubblewrap works.")


def _grade(
    setup: Setup,
    remote: RemoteLab,
    sources: list[Source],
    archive: Path,
    args: argparse.Namespace,
) -> None:
    lab, out = setup.lab, setup.out
    _require_sandbox(args)
    if not (remote.is_started or args.force) and len(sources) >= MIN_CHECKED:
        Download(sources, args, archive.parent).check([setup])
    kit_check.before_grading(args.course, lab, out, again=False)
    installed.build(args.course, [lab], arguments.options(args))
    plan = Plan(
        lab=lab,
        submissions=archive,
        out=out,
        options=arguments.lab_options(args, lab, out),
        course=args.course,
        jobs=args.jobs,
        backend=args.backend,
        inputs=(remote.token_file,),
        keeps_grades=True,
        is_live=True,
    )
    roster = stored_roster.load(lab, out, registry.PLATFORMS)
    grade.run(plan, teams.with_teams(sources, roster, out), args)


def _sync_lab(kit: Lab, args: argparse.Namespace) -> int:
    course, platforms = args.course, registry.PLATFORMS
    setup = class_setup.resolve(kit, course.results(kit.id), args)
    lab, out = setup.lab, setup.out
    rules_guard.check(course, lab, out)
    remote = registry.SYNCED.connect(course, lab, platforms)
    if not remote.roster.students:
        raise GraderError(f"{remote.title} has no participants; enrol the students")
    is_preview = args.preview or remote.is_new or not (remote.is_started or args.start)
    if is_preview or args.start:
        print(f"{lab.id} is graded in {remote.title}.", flush=True)
    if remote.is_new and not args.same_class:
        roster_check.check(remote.roster, [(lab, out)], [], platforms)
    arguments.remember(args, [setup])
    remote.save_roster(args.accept)
    with work_folder() as work:
        if sources := remote.download(work / "submissions.zip"):
            _grade(setup, remote, sources, work / "submissions.zip", args)
        remote.record_graded(sources)
    with redirect_stderr(sys.stdout):  # cron must not mail every changed score
        stored = arguments.read(args, [(lab, out)])
    outdated.check_export(stored, mixed_versions=True)  # those students are held
    column = remote.roster.header.index(remote.roster.format.only_column)
    results = CourseResults([checkoff_column.decided(stored[0], remote.roster, column)])
    advice = list(checkoff_advice.export_warnings(results[0], remote.roster, column))
    entries = [(row, row.entries[0]) for row in results.everybody]
    pages = DeliveredPages(setup.options.hidden_scores == "visible")
    other_versions = outdated.minority(results[0])
    outcome = remote.deliver(results[0], entries, pages, other_versions, is_preview)
    _update_pages(results, advice, args)
    for finding in outcome.reported if is_preview else ():
        print(f"{lab.id}: {finding.listing()}")
    for finding in outcome.news:
        print(f"{lab.id}: {finding.listing()}", file=sys.stderr)
    if not args.preview:
        remote.record_reported()
    students = counted(outcome.updates, "student")
    if is_preview:
        start = () if remote.is_started else ("--start",)
        command = class_results.command(course, lab, out, "sync", *start)
        text = f"This preview wrote nothing. To update {students}, run: {command}"
        print(
            text, file=sys.stderr if remote.is_new else sys.stdout
        )  # cron mails it once
    elif outcome.updates or args.start:
        print(f"{lab.id}: updated {students}. Overview: {page_link(out / OVERVIEW)}")
    return FAILED if outcome.has_failures else 0


def _update_pages(
    results: CourseResults, advice: Sequence[str], args: argparse.Namespace
) -> None:
    """Prints the warnings and writes the pages, but only if they have changed."""
    out, fresh = results[0].folder, Freshness(results)
    with redirect_stderr(io.StringIO()) as notes:
        warnings = [*advice, *output.stale_warnings(args, results)]
        output.warn(warnings)
    if is_news(out, "warnings", notes.getvalue()):
        sys.stderr.write(notes.getvalue())
    listed = repr([warnings, *(each.listing() for each in attention.findings(results))])
    if is_news(out, "the overview", listed):
        (out / OVERVIEW).unlink(missing_ok=True)  # in case this run is killed
    if not ((out / OVERVIEW).exists() and fresh.is_current(out / REPORTS)):
        output.refresh(fresh, out, warnings, create=True)
