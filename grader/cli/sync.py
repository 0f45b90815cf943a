"""The sync command, which grades through a platform's web services."""

import argparse
import fcntl
import io
import sys
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, redirect_stderr
from dataclasses import replace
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
from grader.common.working_folder import WorkingFolder
from grader.exports import checkoff_advice, checkoff_column, sync_state
from grader.exports.freshness import REPORTS, Freshness, is_news
from grader.platforms import registry
from grader.platforms.remote import RemoteLab, Request
from grader.report import attention, decision_list, outdated
from grader.report.pages import sync_status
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
ACTIONS = "login", "preview", "start", "publish", "accept", "force"


def sync(args: argparse.Namespace) -> int:
    course, labs = args.course, _linked_labs(args)
    if args.preview and any(vars(args)[name] for name in STORED):
        raise GraderError(
            "--preview cannot be combined with an option that the lab stores, because "
            "the next run from cron would apply it; remove one of the two"
        )
    if args.login:
        addresses = [course.assignments[lab.id] for lab in labs]
        registry.SYNCED.log_in(addresses, _command(args, labs[0], "--login"))
    status = 0
    for lab in labs:
        with _locked(course.results(lab.id)):
            status = max(status, _run(lab, args))
    return status


def _command(args: argparse.Namespace, lab: Lab, *options: str) -> str:
    out = args.course.results(lab.id)
    return class_results.command(args.course, lab, out, "sync", *options)


def _run(lab: Lab, args: argparse.Namespace) -> int:
    """Syncs one lab, and reports any error or open items. When run from cron (no
    terminal and no options), reports the items only if they have changed."""
    out, relative = args.course.results(lab.id), WorkingFolder.of(args.course).relative
    state, login = sync_state.load(out), _command(args, lab, "--login")
    request = Request(state, login, args.preview, args.start, args.publish, args.accept)
    try:
        status, items = _sync_lab(lab, args, request)
        state.items = shown = [str(relative(each)) for each in items]
        lines = [f"{lab.id}: {each}" for each in items or ["nothing is open."]]
    except GraderError as error:
        state.failed, state.error = time.time(), relative(str(error))
        status, shown, lines = EXIT_ERROR, [state.error], [f"grader: {lab.id}: {error}"]
    has_options = any(vars(args)[name] for name in (*STORED, *ACTIONS))
    repeats = status == EXIT_ERROR or sys.stdout.isatty() or has_options
    if shown != state.printed or shown and repeats:
        print(*lines, sep="\n", file=sys.stderr, flush=True)
    if not args.preview:
        state.printed = shown
    state.runs += 1
    state.save(out)
    sync_status.update(out)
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
    if (args.accept or args.publish) and len(labs) > 1:
        option = "--accept" if args.accept else "--publish"
        raise GraderError(f"{option} requires a single lab; select one with --lab")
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
    folder: Path,
    args: argparse.Namespace,
) -> None:
    lab, out = setup.lab, setup.out
    _require_sandbox(args)
    if not (remote.is_started or args.force) and len(sources) >= MIN_CHECKED:
        Download(sources, args, folder.parent).check([setup])
    kit_check.before_grading(args.course, lab, out, again=False)
    installed.build(args.course, [lab], arguments.options(args))
    plan = Plan(
        lab=lab,
        submissions=folder,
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


def _sync_lab(
    kit: Lab, args: argparse.Namespace, request: Request
) -> tuple[int, list[str]]:
    """Returns the exit status and the open items."""
    setup = class_setup.resolve(kit, args.course.results(kit.id), args)
    lab, out, platforms = setup.lab, setup.out, registry.PLATFORMS
    rules_guard.check(args.course, lab, out)
    with registry.SYNCED.connect(args.course, lab, platforms, request) as remote:
        results, advice = _grade_new_work(setup, remote, args)
        entries = [(row, row.entries[0]) for row in results.everybody]
        pages = DeliveredPages(setup.options.hidden_scores == "visible")
        outcome = remote.deliver(
            results[0], entries, pages, outdated.minority(results[0])
        )
    held = class_results.held_by_sync(out)
    results = CourseResults([replace(results[0], held_by_sync=held)])
    warnings = _update_pages(results, advice, args)
    items = [*decision_list.items(results, outcome), *warnings]
    students = counted(outcome.updates, "student")
    options = ["--start"] * (not remote.is_owner) + ["--publish"] * args.publish
    command = _command(args, lab, *options)
    if remote.is_preview:
        print(f"This preview wrote nothing. To update {students}, run: {command}")
        items += [] if remote.is_owner else [_how_to_start(remote, command)]
    else:
        request.state.succeeded = time.time()
        if outcome.updates or args.start or args.publish:
            print(
                f"{lab.id}: updated {students}. Overview: {page_link(out / OVERVIEW)}"
            )
    return FAILED if outcome.has_failures else 0, items


def _how_to_start(remote: RemoteLab, command: str) -> str:
    if not remote.is_started:
        return f"If {remote.title} is the right assignment, run: {command}"
    return (
        "This copy of the course folder only previews, because --start ran in another "
        f"copy or with an earlier release. To take over {remote.title}, stop any other "
        f"copy's sync, pull its changes, and run: {command}"
    )


def _grade_new_work(
    setup: Setup, remote: RemoteLab, args: argparse.Namespace
) -> tuple[CourseResults, list[str]]:
    """Returns all of the lab's results, and warnings about its check-off."""
    lab, out = setup.lab, setup.out
    if not remote.roster.students:
        raise GraderError(f"{remote.title} has no participants; enrol the students")
    if remote.is_preview or args.start:
        print(f"{lab.id} is graded in {remote.title}.", flush=True)
    if remote.is_new and not args.same_class:
        roster_check.check(remote.roster, [(lab, out)], [], registry.PLATFORMS)
    arguments.remember(args, [setup])
    remote.save_roster()
    with work_folder() as work:
        (folder := work / "submissions").mkdir(mode=0o700)
        if sources := remote.download(folder):
            _grade(setup, remote, sources, folder, args)
        remote.record_graded(sources)
    with redirect_stderr(sys.stdout):  # cron must not mail every changed score
        stored = arguments.read(args, [(lab, out)])
    outdated.check_export(stored, mixed_versions=True)  # those students are held
    column = remote.roster.header.index(remote.roster.format.only_column)
    results = CourseResults([checkoff_column.decided(stored[0], remote.roster, column)])
    advice = checkoff_advice.export_warnings(results[0], remote.roster, column)
    return results, list(advice)


def _update_pages(
    results: CourseResults, advice: Sequence[str], args: argparse.Namespace
) -> list[str]:
    """Writes the pages if they have changed. Returns the lines of the warnings."""
    out, fresh = results[0].folder, Freshness(results)
    with redirect_stderr(io.StringIO()) as notes:
        output.warn([*advice, *output.stale_warnings(args, results)])
    listed = repr([each.listing() for each in attention.findings(results)])
    if is_news(out, "the overview", listed):
        (out / OVERVIEW).unlink(missing_ok=True)  # in case this run is killed
    if not ((out / OVERVIEW).exists() and fresh.is_current(out / REPORTS)):
        with redirect_stderr(io.StringIO()):  # its warnings are among the open items
            output.refresh(fresh, out, [], create=True)
    return notes.getvalue().splitlines()
