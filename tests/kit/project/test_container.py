"""Tests the kit in the development container, including problems with bind mounts."""

import json
import os
import shutil
import time
from pathlib import Path

import pytest

from labs.course.file_url import file_url, page_link
from labs.framework.step import pages
from tests.support import ROOT, make, minimal_environment, run, write_files

SCRIPTS = ROOT / "labs/framework/scripts"
CONTAINER = json.loads((ROOT / ".devcontainer/devcontainer.json").read_bytes())
SERVED = "build/a b.html (to open it, run make serve)"
# Maps each host path of the workspace to the expected link for build/a b.html.
LINKS = {
    "/Users/Zoë K/a\\b#%": "file:///Users/Zo%C3%AB%20K/a%5Cb%23%25/build/a%20b.html",
    "/Volumes/disk/": "file:///Volumes/disk/build/a%20b.html",
    "c:\\Users\\new": "file:///c:/Users/new/build/a%20b.html",
    "D:\\": "file:///D:/build/a%20b.html",
    "\\\\wsl.localhost\\Debian\\x": "file://wsl.localhost/Debian/x/build/a%20b.html",
    "\\\\wsl$\\Debian\\x": "file://wsl$/Debian/x/build/a%20b.html",
    "/UsersOfTheCloud/labs": SERVED,
    "/var/lib/docker/codespacemount/workspace/labs": SERVED,
    "${localWorkspaceFolder}": SERVED,
    "": SERVED,
}


def in_container(inside: Path, outside: str) -> dict[str, str]:
    """Returns the variables that the image and devcontainer.json set."""
    assert " DYNAMO_CONTAINER=1" in (ROOT / ".devcontainer/Dockerfile").read_text()
    paths = {"${containerWorkspaceFolder}": inside, "${localWorkspaceFolder}": outside}
    variables = {name: str(paths[v]) for name, v in CONTAINER["containerEnv"].items()}
    return minimal_environment(DYNAMO_CONTAINER="1", **variables)


def test_all_languages_print_the_same_links(tmp_path):
    source = b"""#include "judge/support/file_url.h"
        int main(int, char **argv) { puts(judge::FileUrl(argv[1]).c_str()); }"""
    scripts = (f"labs/framework/scripts/{n}.sh" for n in ("page-link", "find-python"))
    files = {n: (ROOT / n).read_bytes() for n in ("labs/course/file_url.py", *scripts)}
    kit = write_files(tmp_path / "kit", files | {"a.cc": source, "build/a b.html": b""})
    run("g++", "-std=c++23", f"-I{ROOT}/labs/framework", "a.cc", cwd=kit)

    def link(page, environment):
        commands = ["./a.out"], ["sh", "labs/framework/scripts/page-link.sh"]
        (line,) = {run(*each, page, cwd=kit, env=environment) for each in commands}
        return line.rstrip("\n")

    page = kit / "build/a b.html"
    for outside, expected in LINKS.items():
        assert link(page, in_container(kit, outside)) == expected
    laptop = in_container(kit, "/Users/me")
    assert "copy it to" in link(tmp_path / "kit2/build/a.html", laptop)
    native = laptop | {"DYNAMO_CONTAINER": ""}
    assert link(page, native) == page.as_uri()
    (kit / "link").symlink_to("build")
    linked = kit / "link" / page.name
    assert link(linked, native) == file_url(linked) == linked.as_uri()
    share = page.as_uri().replace("//", "//wsl.localhost/Debian")
    assert link(linked, native | {"WSL_DISTRO_NAME": "Debian"}) == share


def test_make_serve_lists_the_pages_that_refer_to_it(tmp_path, monkeypatch):
    monkeypatch.setenv("DYNAMO_CONTAINER", "1")
    monkeypatch.delenv("DYNAMO_HOST_WORKSPACE", raising=False)
    names = "grades/lab1/overview grades/lab2/checkoffs/keys handout/index".split()
    names.append("grades/lab2/failures/ada/picture")
    files = {f"fall/{name}.html": b"" for name in names} | {"fall/course.toml": b""}
    advice = page_link(write_files(tmp_path, files) / "fall/grades/a.html", tmp_path)
    assert f"move {tmp_path}/fall into {tmp_path}/courses/ and run make serve" in advice
    shutil.move(tmp_path / "fall", tmp_path / "courses/fall")
    for name in (f"courses/fall/{name}.html" for name in names):
        assert page_link(tmp_path / name, tmp_path).startswith(f"{name} (to open it")
        assert f'href="{name}"' in pages.index(tmp_path)
    # The grader's pages link to logs and attachments.
    for name, is_served in (
        ("logs/a.log", True),
        ("attachments/0f/a.jpg", True),
        ("attachments/0f/notes.txt", True),
        ("extracted/ada/notes.txt", False),
    ):
        path = f"courses/fall/grades/lab1/{name}"
        assert bool(pages.find(write_files(tmp_path, {path: b""}), path)) == is_served


@pytest.mark.parametrize("container", ["1", ""])
def test_a_download_must_be_moved_into_the_folder(tmp_path, container):
    command = "sh", SCRIPTS / "add-lab.sh", "~/Downloads/dynamo-lab2.tar.gz"
    environment = minimal_environment(HOME=str(tmp_path), DYNAMO_CONTAINER=container)
    output = run(*command, cwd=tmp_path, env=environment, status=1)
    assert "PACKAGE=dynamo-lab2.tar.gz" in output and "into this folder" in output
    assert ("container" in output.replace(str(tmp_path), "")) == bool(container)


def test_the_image_has_the_packages_of_make_start(tmp_path):
    words = set((ROOT / ".devcontainer/Dockerfile").read_text().split())
    plan = make(ROOT, "-n", f"B={tmp_path}", "start").split()
    sections = {word.split("/deps-")[1] for word in plan if "/deps-" in word}
    assert {"judges", "pages"} <= sections
    assert sections | {"nano", "openssh-client", "safe.directory"} <= words


def test_a_folder_that_is_not_writable_gets_one_message(tmp_path):
    shutil.copy(ROOT / "Makefile", tmp_path)
    tmp_path.chmod(0o555)
    drop = ["setpriv", "--bounding-set=-dac_override"] * (os.geteuid() == 0)
    if (
        run(*drop, "sh", "-c", "test -w . || echo no", cwd=tmp_path, status=None)
        != "no\n"
    ):
        pytest.skip("this user cannot give up the permission to write")
    environment = minimal_environment()
    output = run(*drop, "make", "test-lab1", cwd=tmp_path, env=environment, status=2)
    assert "not writable" in output and output.count("\n") == 1


def test_make_expires_products_from_the_future(tmp_path):
    products = ["hosts/starter/lab2/host", "hosts/starter/lab2-direct", "judge/a.o"]
    products.append("dynamo-node")
    write_files(tmp_path, dict.fromkeys([*products, "kit/stamp", "grades/a"], b""))
    start = time.time()
    for name in (*products, "grades/a"):
        os.utime(tmp_path / name, (start + 600, start + 600))
    # This is how a file looks if another make writes it during the check.
    os.utime(tmp_path / "kit/stamp", (start + 4, start + 4))
    make(ROOT, f"B={tmp_path}", "version")
    old = [p for p in tmp_path.rglob("*") if p.stat().st_mtime < start - 600]
    assert set(old) == {tmp_path / name for name in products}


def test_the_container_names_include_folders_that_a_clone_has():
    settings = CONTAINER["customizations"]["vscode"]["settings"]
    for path in settings["C_Cpp.default.includePath"]:
        assert os.path.isdir(path.replace("${workspaceFolder}", str(ROOT)))
