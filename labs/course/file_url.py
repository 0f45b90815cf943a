"""Links to local pages."""

from __future__ import annotations

import os
from pathlib import Path


def file_url(path: Path) -> str:
    """Under WSL, the browser runs on Windows, which sees Linux files on a network
    share."""
    url = path.resolve().as_uri()
    if distribution := os.environ.get("WSL_DISTRO_NAME"):
        return url.replace("file://", f"file://wsl.localhost/{distribution}", 1)
    return url
