"""Reads the files of one submission, or explains why the submission is refused.

find_submissions.py only locates the submissions of a class. Each submission is read
just before it is graded, so a bad submission cannot affect other students.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from functools import partial
from itertools import groupby
from pathlib import Path

from grader.common.students import Source, Upload
from grader.common.submission import Submission
from grader.intake import (
    answers_file,
    class_zip,
    earlier_files,
    folder_reader,
    misnamed_helpers,
    puzzle_answers,
    split_files,
    submission_contents,
)
from grader.intake.archives import archive_stem
from grader.intake.folder_reader import FileRef, Refusal, is_linked, quoted
from grader.intake.select_files import Choice, candidate, remarks
from grader.intake.source_text import canonical_form
from grader.results import file_store
from grader.sandbox.slot import SlotConfig
from labs.course.lab import Lab
from labs.course.lab_loader import all_labs
from labs.course.starter import provided_files

Uploads = Sequence[Sequence[FileRef]]  # the files of each upload, newest first


def read_submission(
    source: Source,
    lab: Lab,
    reference: Mapping[str, str] | None = None,
    slot_config: SlotConfig | None = None,
) -> Submission:
    """Reads a submission. Raises OSError if the grading machine is at fault.

    `reference` maps file names from earlier labs to the reason why the reference
    version must be used for them. Archives are unpacked in the sandbox described by
    `slot_config`.
    """

    def read_one(each: Source) -> Submission:
        try:
            uploads = list(uploads_of(each, lab))
            return _read_uploads(uploads, lab, reference or {}, slot_config)
        except Refusal as refusal:
            return Submission(refusal=str(refusal))

    if source.problem is not None:
        return Submission(refusal=source.problem, absent=source.receipt.text_only)
    submission = read_one(source)
    for rival in source.same_name_sources:
        other = read_one(rival)
        if submission.absent and not other.absent:
            submission, other = other, submission
        # A file without code, such as quinn.pdf next to quinn.zip, is written work.
        if not other.absent and _comparison_key(other) != _comparison_key(submission):
            names = ", ".join(
                quoted(s.path.name) for s in (source, *source.same_name_sources)
            )
            return Submission(
                refusal="There are several submissions with this name, and they "
                f"differ: {names}. Keep only one."
            )
        if submission.answers is None:
            submission = replace(submission, answers=other.answers)
        attachments = other.attachments | submission.attachments
        puzzles = other.puzzles | submission.puzzles
        submission = replace(submission, attachments=attachments, puzzles=puzzles)
    return submission


def _comparison_key(submission: Submission) -> object:
    return submission.refusal or {
        name: canonical_form(data) for name, data in submission.files.items()
    }


def _read_uploads(
    uploads: Uploads,
    lab: Lab,
    reference: Mapping[str, str],
    slot_config: SlotConfig | None,
) -> Submission:
    """Selects and validates the files of a submission. May raise Refusal."""
    choice, found = submission_contents.select_from_uploads(uploads, lab, slot_config)
    only_file = uploads[0][0].name if sum(map(len, uploads)) == 1 else ""
    submission = _from_choice(choice, lab, reference, only_file)
    folders = {each.loaded.folder for each in choice.files.values()}
    submission = puzzle_answers.attach(submission, found, folders, lab)
    written = [
        [f for f in each if is_linked(f.parts) or not puzzle_answers.is_scenario(f)]
        for each in found
    ]
    return answers_file.attach(submission, written, folders, lab)


def _from_choice(
    choice: Choice, lab: Lab, reference: Mapping[str, str], only_file: str
) -> Submission:
    """Validates the selected source files. `only_file` is the name of the submitted
    file if there is exactly one."""
    try:
        own = {name: _text(choice, name) for name in lab.files if name in choice.files}
    except Refusal as refusal:
        return Submission(refusal=str(refusal))
    missing = [name for name in lab.files if name not in own]
    if missing:
        return Submission(
            refusal=_missing_message(missing, lab, choice, only_file), absent=not own
        )
    if len(choice.split) > lab.limits.split_files:
        return Submission(
            refusal=f"More than {lab.limits.split_files} files have names like "
            f"{min(choice.split)}. Submit only the files that your code needs."
        )
    earlier, replaced = earlier_files.submitted(choice, lab, reference)
    parts = {
        name: candidate(lab, name, loaded).text for name, loaded in choice.split.items()
    }
    ignored = [
        f"{quoted(name)} was ignored: {text}"
        for name, text in parts.items()
        if isinstance(text, Refusal)
    ]
    own |= {name: text for name, text in parts.items() if isinstance(text, bytes)}
    written = {n: data for n, data in earlier.items() if not choice.needs[n].is_starter}
    added = split_files.reference_helpers(own | written)
    files = own | added | earlier
    replaced |= earlier_files.replaced(earlier, files, choice, lab)
    earlier = {name: data for name, data in earlier.items() if name not in replaced}
    provided = provided_files(lab)
    header_error = split_files.missing_header(own, {*parts, *added, *provided})
    if header_error is not None:
        return Submission(refusal=header_error)
    reference_remark = [
        "These files are copies of the reference solution, so its helper files were "
        "added."
    ]
    return Submission(
        own | added | misnamed_helpers.needed(choice, own | added | earlier, lab),
        earlier=earlier,
        reference=replaced,
        unused={
            name: found.text
            for name, found in choice.needs.items()
            if name not in earlier and isinstance(found.text, bytes)
        },
        remarks=(*remarks(choice), *ignored, *(reference_remark if added else ())),
        untouched=all(choice.files[name].is_starter for name in lab.files),
    )


def _missing_message(
    missing: list[str], lab: Lab, choice: Choice, only_file: str
) -> str:
    message = (
        f"{', '.join(missing)} {'is' if len(missing) == 1 else 'are'} missing. "
        f"Submit {', '.join(lab.files)} at the top level or in a single folder, even "
        "if unfinished, together with any files that you split off."
    )
    if choice.similar:
        return f"{message} If you meant to submit {choice.similar[0]}, rename it."
    foreign = choice.names - set(lab.files)
    others = [each.id for each in all_labs() if foreign.intersection(each.files)]
    if others and lab.id not in others and not choice.files:
        message = (
            f"This looks like the work for {others[-1]}, not {lab.id}. Run 'make "
            f"handin LAB={lab.id}', and submit that archive. {message}"
        )
    if only_file and archive_stem(only_file) is None:
        return f"{message} The submission contains only {quoted(only_file)}."
    return message


def _text(choice: Choice, name: str) -> bytes:
    text = choice.files[name].text
    if isinstance(text, Refusal):
        raise text
    return text


def uploads_of(source: Source, lab: Lab) -> Iterator[Sequence[FileRef]]:
    """Yields the files of each upload in a submission, newest upload first."""
    if source.stored:
        yield [
            FileRef((name,), partial(_read_stored, source.path, digest))
            for name, digest in source.stored.items()
        ]
    elif not source.uploads:
        yield _files_under(source.path, source.prefix, lab)
    for _, attempt in groupby(source.uploads, lambda upload: upload.attempt):
        for uploads in _group_uploads(list(attempt)):
            if uploads[0].is_folder:
                upload = uploads[0]
                prefix = f"{upload.member}/" if upload.member is not None else None
                yield _files_under(upload.path, prefix, lab)
            else:
                yield [_upload_ref(upload) for upload in uploads]


def _read_stored(out: Path, digest: str, limit: int) -> bytes:
    return file_store.load(out, digest)[:limit]


def _files_under(path: Path, prefix: str | None, lab: Lab) -> Sequence[FileRef]:
    """Returns the files under a folder, or just `path` if it is not a folder."""
    if prefix is not None:
        return list(class_zip.open_zip(path).files(prefix, lab.limits))
    if path.is_dir() and not path.is_symlink():
        return list(folder_reader.files(path, lab.limits))
    return [folder_reader.file_ref(path)]


def _group_uploads(uploads: Sequence[Upload]) -> Iterator[Sequence[Upload]]:
    """Groups the uploads of one attempt, newest first. Each folder forms its own group,
    and all loose files form one group. If the uploads are numbered, an archive forms
    its own group too, because it may supersede loose files or vice versa."""
    numbered = any(upload.number for upload in uploads)
    files = [
        upload
        for upload in uploads
        if not upload.is_folder
        and not (numbered and archive_stem(upload.name) is not None)
    ]
    for upload in uploads:
        if upload not in files:
            yield [upload]
        elif upload is files[0]:
            yield files


def _upload_ref(upload: Upload) -> FileRef:
    if upload.member is not None:
        return class_zip.open_zip(upload.path).file_ref(upload.member, (upload.name,))
    parts = tuple(upload.name.split("/"))
    return FileRef(parts, folder_reader.file_ref(upload.path).read)
