"""students/ never contains a report that is held back."""

import json

import pytest

from grader.exports import freshness
from grader.tests.support.stored_class import moodle, worksheet

WITHHOLD = '["Ada Okoro"]\nwithhold = true\n'
NOTICE = "This report is not available"


@pytest.fixture
def folder(class_):
    class_.store(*moodle("Ada Okoro_1", "Bo Berg_2"))
    class_.run("report")
    return class_.out / "lab1"


def notices(folder):
    return [p.name for p in folder.glob("students/*") if NOTICE in p.read_text()]


@pytest.mark.parametrize("cause", ["withhold", "time limit", "reopened"])
def test_only_the_staff_can_read_a_report_that_is_held_back(class_, folder, cause):
    roster = ""
    if cause == "withhold":
        class_.adjust(WITHHOLD)
    elif cause == "time limit":
        path = min(folder.glob("results/*.json"))
        result = json.loads(path.read_text()) | {"out_of_time": True}
        result["tests"][0] |= {"verdict": "failed", "kind": "time", "points": 0}
        path.write_text(json.dumps(result))
    else:
        roster = worksheet().replace("Okoro,", "Okoro,Reopened")
    class_.run("report", roster)
    (name,) = notices(folder)
    assert "Ada Okoro" in (folder / "withheld" / name).read_text()
    overview = (folder / "overview.html").read_text()
    assert f'"withheld/{name}"' in overview and f'"students/{name}"' not in overview
    assert 'href="students/' in overview


def test_a_released_report_returns(class_, folder):
    class_.adjust(WITHHOLD)
    class_.run("report")
    class_.adjust("")
    class_.run("report")
    assert not notices(folder) and not list(folder.glob("withheld/*.html"))


def test_the_page_for_all_labs_is_replaced_too(class_, folder):
    class_.store(*moodle("Ada Okoro_1"), lab="lab2")
    class_.run("report", lab="")
    class_.adjust(WITHHOLD)
    class_.run("report")
    assert len(notices(class_.out)) == 1


def test_the_pages_of_an_earlier_release_are_replaced(class_, folder, monkeypatch):
    class_.store(*moodle("Ada Okoro_1"), lab="lab2")
    pages = {path: path.read_bytes() for path in folder.glob("students/*")}
    class_.adjust(WITHHOLD)
    with monkeypatch.context() as patch:
        patch.setattr(freshness, "FORMAT", "")
        class_.run("report")
    for path, page in pages.items():
        path.write_bytes(page)
    class_.run("collect", lab="")
    assert len(notices(folder)) == 1
