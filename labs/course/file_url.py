"""Links to local pages, for a browser that may not run on this Linux system.

judge/support/file_url.h applies the same rules in C++. The development container's
image sets DYNAMO_CONTAINER, and devcontainer.json sets the two paths of the workspace.
"""

import os
import re
import shlex
import sys
from pathlib import Path
from urllib.parse import quote

ROOT = Path(__file__).resolve().parents[2]
COURSES = "courses"  # the folder of a clone that holds the container's course folders
_SERVED = ("build", "handouts", COURSES)  # make serve lists the pages in these folders


def in_container() -> bool:
    return bool(os.environ.get("DYNAMO_CONTAINER"))


def workspace() -> Path:
    """Returns the folder that the container shares with the user's computer."""
    return Path(os.environ.get("DYNAMO_WORKSPACE") or ROOT)


def _laptop_url(path: Path) -> str | None:
    """Returns the URL of a workspace file on a Mac or on Windows. A hosted workspace or
    a clone in a volume has no such URL."""
    folder = os.environ.get("DYNAMO_HOST_WORKSPACE", "")
    if re.match(r"[A-Za-z]:[\\/]", folder):
        folder = "/" + folder.replace("\\", "/")
    elif folder.startswith(("\\\\wsl$\\", "\\\\wsl.localhost\\")):
        folder = folder[2:].replace("\\", "/")
    elif not folder.startswith(("/Users/", "/Volumes/")):
        return None
    if not os.environ.get("DYNAMO_WORKSPACE") or not path.is_relative_to(workspace()):
        return None
    outside = f"{folder.rstrip('/')}/{path.relative_to(workspace())}"
    return "file://" + quote(os.fsencode(outside), safe="/:$")


def file_url(path: Path) -> str:
    """Under WSL, the browser runs on Windows, which sees Linux files on a network
    share. Symbolic links are resolved only for a browser on another system, because
    resolving a link to build/ would break the page's relative links."""
    resolved = path.resolve()
    if in_container():
        return _laptop_url(resolved) or resolved.as_uri()
    if distribution := os.environ.get("WSL_DISTRO_NAME"):
        share = f"file://wsl.localhost/{distribution}"
        return resolved.as_uri().replace("file://", share, 1)
    return (resolved if ".." in path.parts else path.absolute()).as_uri()


def page_link(path: Path, root: Path = ROOT) -> str:
    """Returns a page's URL for printing. If the user's browser cannot open it, returns
    its path and how to serve it. `root` is the folder in which to run make."""
    if not in_container() or _laptop_url(path.resolve()):
        return file_url(path)
    path, root = path.resolve(), root.resolve()
    serve = "run make serve" + ("" if root == Path.cwd() else f" in {root}")
    if any(path.is_relative_to(root / name) for name in _SERVED):
        return f"{path.relative_to(root)} (to open it, {serve})"
    step = f"copy it to {root}/build/"
    for folder in path.parents:
        if os.path.isfile(folder / "course.toml"):
            step = f"move {folder} into {root / COURSES}/"
    return f"{path} (to open it, {step} and {serve})"


def page_name(path: Path) -> str:
    """Returns the plain path of a page, or its page_link in the container."""
    return page_link(path) if in_container() else str(path)


def upload_name(path: Path) -> str:
    """Returns the path of a file that the user uploads with a browser. In the
    container, it is relative to the workspace, which has another path outside."""
    if in_container() and path.resolve().is_relative_to(workspace()):
        return str(path.resolve().relative_to(workspace()))
    return str(path)


def warn_if_unshared(folder: Path, destination: Path) -> None:
    """Warns about a new folder that the user's computer cannot see."""
    if in_container() and not folder.is_relative_to(workspace()):
        paths = folder, destination, destination / folder.name
        old, parent, new = (shlex.quote(str(path)) for path in paths)
        print(
            f"Warning: only this container can see {folder}. To reach it from your "
            f"computer, run: mkdir -p {parent} && mv -T {old} {new} && cd {new}"
        )


if __name__ == "__main__":  # for page-link.sh
    print(page_link(Path(sys.argv[1])))
