"""Tests the errors for TOML files with unclosed or deeply nested constructs."""

from pathlib import Path

import pytest

from grader.decisions import decision_files
from grader.results import json_lines
from labs.course import course_file, typed_toml
from labs.course.errors import UserError
from labs.course.toml_reader import parse_toml, read_toml

SECTION = '["bo"]\nbonus = 1\ncomment = "For the survey."\n'
READERS = pytest.mark.parametrize(
    "read",
    [lambda path: decision_files.read(path.parent), course_file.load],
    ids=["adjustments", "course"],
)
DEEP = {
    "list": "a = " + "[" * 2000 + "]" * 2000,
    "unclosed": "a = " + "[" * 2000,
    "inline": "a = " + "{a = " * 2000 + "1" + "}" * 2000,
    "header": "[" + "a." * 2000 + "a]\nb = 1",
    "key": "a." * 1200 + "a = 1",
}


def write(folder: Path, text: str) -> Path:
    (folder / decision_files.NAME).write_text(text)
    return folder / decision_files.NAME


@READERS
@pytest.mark.parametrize(
    "line, later, opening",
    [
        ('comment = """Granted.', "", '"""'),
        ('comment = """Granted."', 'note = """Denied."""', '"""'),
        ('comment = """Granted.', 'note = """\nDenied.\n"""', '"""'),
        ('comment = """Granted.', 'note = """Denied.', '"""'),
        ("comment = '''Granted.", "", "'''"),
        ('parts = ["A", "B"', "", r"\["),
    ],
)
def test_an_unclosed_value_is_blamed(tmp_path, read, line, later, opening):
    path = write(tmp_path, f"[ada]\n{line}\n{SECTION}{later}\n")
    with pytest.raises(UserError, match=f"line 2: .*close the {opening} in this line"):
        read(path)


def test_quotes_in_a_comment_are_not_blamed(tmp_path):
    path = write(tmp_path, '[ada] # """ [\nbonus = 1,5\n')
    with pytest.raises(UserError, match="line 2: .*decimal point"):
        course_file.load(path)


def test_an_invalid_file_is_not_parsed_again_for_each_table(tmp_path, monkeypatch):
    text, sizes = '[ada]\ncomment = """Granted.\n' + SECTION * 100, []
    write(tmp_path, text)

    def measure(piece):
        sizes.append(len(piece))
        return parse_toml(piece)

    monkeypatch.setattr(typed_toml, "parse_toml", measure)
    with pytest.raises(UserError):
        decision_files.read(tmp_path)
    assert len(text) <= sum(sizes) < 2 * len(text)


def test_only_headers_start_a_table():
    pieces = [
        "# it's [\n",
        '[ada]\na = """\n[x] \\""" \'\n""""\n',
        "  [bo] # ]\nb = '''\n[x]\\'''\n",
        '["c]"]\nc = [\n["\\"["],\n]\n',
        "[[d]]\n",
    ]
    assert parse_toml("".join(pieces))
    found = typed_toml.split_tables("".join(pieces))
    assert list(found) == list(zip([1, 2, 6, 9, 13], pieces))


@pytest.mark.parametrize("shape", DEEP)
@READERS
def test_deep_nesting_is_an_error(tmp_path, read, shape):
    path = write(tmp_path, DEEP[shape])
    for each in (read, read_toml):
        with pytest.raises(UserError, match=f"{path.name}.* nested more than"):
            each(path)


def test_deeply_nested_json_is_damaged(tmp_path):
    with pytest.raises(ValueError):
        json_lines.read(write(tmp_path, "[" * 100_000))
