"""Lists the files and folders of a class's download, whether it is zipped or not."""

from __future__ import annotations

import re
from dataclasses import dataclass
from datetime import datetime
from pathlib import Path, PurePosixPath

from grader.common.students import Source, Student, Upload
from grader.intake import class_zip
from grader.intake.folder_reader import read_regular

# Windows leaves NAME:Zone.Identifier next to each download that is copied into WSL.
_JUNK = re.compile(
    r"^\.|^(__MACOSX|Thumbs\.db|desktop\.ini)$|[:\uf03a]Zone\.Identifier(:\$DATA)?$"
)


@dataclass(frozen=True)
class Item:
    """A file or folder in the class folder or zip file."""

    name: str
    path: Path
    is_folder: bool
    member: str | None = None  # the member name, if the item is in a zip file

    @property
    def is_link(self) -> bool:
        return self.member is None and self.path.is_symlink()

    @property
    def parent_name(self) -> str:
        path = self.path if self.member is None else PurePosixPath(self.member)
        return path.parent.name

    def children(self) -> list[Item]:
        """Returns a folder's contents, except for hidden files and operating system
        metadata. Links are not followed."""
        if not self.is_folder or self.is_link:
            return []
        if self.member is None:
            found = [Item(p.name, p, p.is_dir()) for p in self.path.iterdir()]
        else:
            prefix = f"{self.member}/" if self.member else ""
            children = class_zip.open_zip(self.path).children(prefix).items()
            found = [Item(n, self.path, folder, prefix + n) for n, folder in children]
        kept = [i for i in found if not _JUNK.search(i.name)]
        return sorted(kept, key=lambda item: item.name)

    def file_time(self) -> str:
        """Returns a file's modification time in ISO 8601, without a time zone. For a
        folder, returns the latest such time among its least deeply nested files, or ""
        if it has no files."""
        items = [self]
        while items and all(item.is_folder for item in items):
            items = [child for item in items for child in item.children()]
        return max((i._modified() for i in items if not i.is_folder), default="")

    def _modified(self) -> str:
        if self.member is None:
            return datetime.fromtimestamp(int(self.path.lstat().st_mtime)).isoformat()
        fields = class_zip.open_zip(self.path).members[self.member].date_time
        return "{:04}-{:02}-{:02}T{:02}:{:02}:{:02}".format(*fields)

    def read(self, limit: int) -> bytes:
        """Reads at most `limit` bytes of a file. May raise Refusal or OSError."""
        if self.member is None:
            return read_regular(self.path, limit)
        return class_zip.open_zip(self.path).read(self.member, limit)

    def source(self, student: Student) -> Source:
        """Returns a submission that consists of this item only."""
        if not self.is_folder:
            upload = Upload(self.name, self.path, self.member)
            return Source(student, self.path, uploads=(upload,))
        prefix = f"{self.member}/" if self.member is not None else None
        return Source(student, self.path, prefix)


def top_folder(location: Path) -> Item:
    """Returns the item that stands for a whole folder or zip file."""
    if location.is_dir():
        return Item(location.name, location.resolve(), True)
    return Item(location.name, location, True, "")
