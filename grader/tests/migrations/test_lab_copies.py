"""Tests that an instructor's copy of a released lab.toml still works.

golden/lab5-toml-4b852b8.tar.xz has the lab.toml of version 2.0.0.
"""

import json
import re

import pytest

from grader import migrations
from grader.cli.parser import main
from grader.tests.support import real_commands
from grader.tests.support.course_folder import frozen_in
from grader.tests.support.golden import unpack
from handouts.tools.package import public_lab_toml
from labs.course.errors import UserError
from labs.course.lab_loader import lab_of
from labs.course.merged_source import whole
from labs.course.syllabus import lab_toml
from tests.support import write_files

KIT = lab_of("lab5")


def copy_of(text, tmp_path):
    return write_files(tmp_path / "labs/own", {"lab.toml": text.encode()}) / "lab.toml"


def with_removed_keys(text):
    """Adds the lab.toml keys that were removed after version 2.7.0."""
    text = text.replace('suite = "hidden"', 'suite = "hidden", since = 7', 3)
    return text.replace('["race.c"]', '["race.c"]\nadded = ["core"]\nadded_files = []')


@pytest.mark.parametrize("release, part", [("2.0.0", "H"), ("2.7.0", "I")])
def test_a_copy_is_graded(tmp_path, release, part):
    unpack("lab5-toml-4b852b8", tmp_path)
    texts = {
        "2.0.0": (tmp_path / "lab.toml").read_text(),
        "2.7.0": with_removed_keys(KIT.path.read_text()),
    }
    copy = copy_of(texts[release], tmp_path)
    files = {f"ada/{name}": whole(name) for name in migrations.load_lab(copy).files}
    real_commands.grade(str(copy), tmp_path, files, "--", "-k", "Fanout")
    result = json.loads((tmp_path / "out/results/ada.json").read_text())
    assert {test["verdict"] for test in result["tests"]} == {"passed"}
    assert frozen_in(tmp_path / "out").parts == (*"ABCDEFG", part)


def test_a_copy_gets_the_files_of_its_parts(tmp_path):
    text = re.sub(r"(?m)^(anchor = .*\n)files = .*\n", r"\1", KIT.path.read_text())
    text = text.replace("standalone = true\n", "")
    lab = migrations.load_lab(copy_of(text, tmp_path))
    assert lab.parts[1].files == ("load.c",) and lab.given == ("race.c",)


@pytest.mark.parametrize("generate", [lab_toml, lambda k: public_lab_toml(k).decode()])
def test_a_generated_file_keeps_its_edition(tmp_path, capsys, generate):
    text = generate(lab_of("lab1"))
    assert migrations.load_lab(copy_of(text, tmp_path)).has_current_rules
    copy = copy_of(re.sub(r"edition = \d+", "", text), tmp_path)  # as in version 3.0.0
    assert main(["report", f"--lab={copy}", f"--out={tmp_path / 'out'}"]) == 2
    assert "version 3.0.0" in capsys.readouterr().err


def test_other_mistakes_in_a_copy_are_reported(tmp_path):
    text = with_removed_keys(KIT.path.read_text()).replace('"hidden"', '"secret"', 1)
    with pytest.raises(UserError, match="secret"):
        migrations.load_lab(copy_of(text, tmp_path))
