"""The options and hooks of the pytest plugin. See grader/pytest_plugin.py for usage."""

import shlex
import signal
import tempfile
from collections.abc import Generator
from pathlib import Path
from typing import Any

import pytest

from grader import migrations
from grader.common import options, other_rules
from grader.common.errors import GraderError
from grader.common.paths import COMMAND
from grader.common.students import Source, person
from grader.common.text import one_line
from grader.common.toolchain import require_recent_compiler
from grader.run.backend import Backend
from grader.run.job import Job, unpacked
from grader.run.pytest_items import RUN, LabFile, LabItem, remaining_tests
from grader.run.recorder import Recorder
from grader.run.reference_files import wanted
from grader.run.submission_run import SubmissionRun
from grader.intake.archives import archive_stem
from grader.intake.read_submission import read_submission
from grader.results import result as results
from grader.results import seeds, version
from grader.sandbox.slot import SlotConfig
from labs.course.lab import Lab

EXIT_OTHER_RULES = 2  # the same status as for the grader's commands

# Keys of Config.stash. Another plugin may set JOB in its pytest_configure hook. If the
# job comes from command-line options, that plugin may set BACKEND instead.
JOB = pytest.StashKey[Job]()
BACKEND = pytest.StashKey[Backend]()
RECORDER = pytest.StashKey[Recorder]()


def pytest_addoption(parser: pytest.Parser) -> None:
    group = parser.getgroup("graded labs")
    add = group.addoption
    add(
        "--submission",
        metavar="PATH",
        help="the submission to grade: a folder, .zip or .tar.gz",
    )
    add(
        "--student",
        metavar="NAME",
        help="the student's name (default: taken from PATH)",
    )
    add(
        "--result",
        type=Path,
        metavar="FILE",
        help="store the result in this file, and resume from it if it exists "
        "(default: do not store the result)",
    )
    options.declare(add)


def pytest_configure(config: pytest.Config) -> None:
    for line in (
        "public: shown to students",
        "hidden: for instructors only",
        "graded(part, points): a graded test",
    ):
        config.addinivalue_line("markers", line)
    if not hasattr(config, "workerinput"):
        # The scheduler stops jobs with SIGTERM. Treat it like Ctrl-C.
        signal.signal(signal.SIGTERM, signal.default_int_handler)


def pytest_sessionstart(session: pytest.Session) -> None:
    """Creates the run here because xdist's controller does not collect tests."""
    config = session.config
    worker = getattr(config, "workerinput", None)
    try:
        if worker is not None:
            if "job" in worker:
                number = int(worker["workerid"].lstrip("gw") or 0)
                config.stash[JOB] = unpacked(worker["job"]).for_worker(number)
        elif JOB not in config.stash and config.getoption("--submission"):
            lab = _named_lab(config)
            if lab is None:
                return  # the error is reported during collection
            _require_current_rules(lab, config.option.result)
            config.stash[JOB] = _job_from_options(config, lab)
        if JOB in config.stash:
            _start_run(session, config.stash[JOB], is_worker=worker is not None)
    except GraderError as error:
        raise pytest.UsageError(str(error)) from None


def _start_run(session: pytest.Session, job: Job, is_worker: bool) -> None:
    config, attempt = session.config, None
    if job.result is not None:
        attempt = results.attempt(job.result, job.fresh, job.options.again)
    run = config.stash[RUN] = SubmissionRun(
        job,
        attempt.result if attempt is not None else job.fresh,
        lambda: remaining_tests(session),
        one_by_one=is_worker,
    )
    if not is_worker:
        recorder = config.stash[RECORDER] = Recorder(run, attempt, session)
        recorder.start()
        config.pluginmanager.register(recorder)


@pytest.hookimpl(optionalhook=True)
def pytest_configure_node(node: Any) -> None:
    """Passes the job from the xdist controller to a worker."""
    job = node.config.stash.get(JOB, None)
    if job is not None:
        node.workerinput["job"] = job.packed()


def _named_lab(config: pytest.Config) -> Lab | None:
    paths = {
        Path(config.invocation_params.dir, argument.split("::")[0]).resolve()
        for argument in config.args
    }
    found = [path for path in paths if path.name == "lab.toml"]
    return migrations.load_lab(found[0]) if len(found) == 1 else None


def _require_current_rules(lab: Lab, result: Path | None) -> None:
    """Exits if the lab.toml, or the class that `result` belongs to, needs build or
    scoring rules that this kit does not support."""
    if result is not None and result.parent.name == "results":
        out = result.parent.parent
        if not (stored := migrations.stored_lab(lab, out)).has_current_rules:
            words = "regrade", "--lab", str(lab.path), "--out", str(out)
            command = shlex.join([*COMMAND, *words, "--update", "rules"])
            pytest.exit(other_rules.refusal(stored, command), EXIT_OTHER_RULES)
    if not lab.has_current_rules:
        pytest.exit(other_rules.refusal_of_file(lab), EXIT_OTHER_RULES)


def _job_from_options(config: pytest.Config, lab: Lab) -> Job:
    """Creates the job described by pytest's command-line options."""
    args = config.option
    settings = options.parse_options(vars(args))
    backend = config.stash.get(BACKEND, Backend())
    path = Path(args.submission)
    name = archive_stem(path.name) if path.is_file() else None
    student = person(args.student or name or path.name)
    problem = None if path.exists() else f"{path.name} does not exist."
    require_recent_compiler()
    lab_version = version.lab_version(lab, settings)
    level = backend.detect_sandbox(settings.confine, settings.sandbox)
    slot_config = SlotConfig(settings.confine, level, 0, _work_folder(config))
    try:
        source = Source(student, path, problem=problem)
        submission = read_submission(
            source, lab, wanted(lab, settings.with_reference), slot_config
        )
    except OSError as error:
        raise GraderError(f"cannot read {path}: {error.strerror}") from None
    seed = seeds.normalize(settings.seed) if settings.seed else None
    secret = seeds.of_kit(lab, settings.judges)
    fresh = seeds.blank_result(lab, student, submission.hash, lab_version, secret, seed)
    fresh.provenance = version.provenance(lab, settings)
    return Job(
        lab,
        submission,
        fresh,
        secret,
        settings,
        slot_config,
        result=args.result,
        park_after_s=settings.park_after,
        backend=backend,
    )


def _work_folder(config: pytest.Config) -> Path:
    temporary = tempfile.TemporaryDirectory(prefix="grade-")
    config.add_cleanup(temporary.cleanup)
    work = Path(temporary.name)
    work.chmod(0o711)  # the sandbox user must be able to traverse it
    return work


def pytest_collect_file(file_path: Path, parent: pytest.Collector) -> Any:
    if file_path.name != "lab.toml":
        return None
    # The default name includes the folder, so -k Clock would match lab3-vclock.
    return LabFile.from_parent(parent, path=file_path, name=file_path.name)


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item: pytest.Item) -> Generator[None, Any, None]:
    report = (yield).get_result()
    if report.when == "setup" and isinstance(item, LabItem) and item.outcome:
        item.record().attach_to(report)


def pytest_report_header(config: pytest.Config) -> list[str]:
    submission = config.getoption("--submission")
    return [f"submission: {one_line(str(submission))}"] if submission else []


def pytest_sessionfinish(session: pytest.Session) -> None:
    run = session.config.stash.get(RUN, None)
    if run is not None:
        run.close()
