"""Converts a report to the file type that its name implies. A platform may deliver a
report under the name of a file that the student uploaded, such as ring.c."""

import bz2
import gzip
import html
import io
import lzma
import re
import tarfile
import zipfile
from collections.abc import Callable, Iterable

MEMBER = "feedback.html"  # the report's name inside an archive


def zipped(files: Iterable[tuple[str, bytes]]) -> bytes:
    data = io.BytesIO()
    with zipfile.ZipFile(data, "w") as archive:
        for path, contents in files:
            info = zipfile.ZipInfo(path.encode("utf-8", "replace").decode())
            info.compress_type, info.external_attr = zipfile.ZIP_DEFLATED, 0o644 << 16
            archive.writestr(info, contents)
    return data.getvalue()


def _tar(page: bytes) -> bytes:
    data, info = io.BytesIO(), tarfile.TarInfo(MEMBER)
    info.size = len(page)
    with tarfile.open(fileobj=data, mode="w") as archive:
        archive.addfile(info, io.BytesIO(page))
    return data.getvalue()


def _seven_zip(page: bytes) -> bytes:
    import libarchive

    data = io.BytesIO()
    with libarchive.custom_writer(data.write, "7zip") as archive:
        archive.add_file_from_memory(MEMBER, len(page), page)
    return data.getvalue()


def _with_summary(section: str) -> str:
    """Adds a summary of a section's causes above the details, because plain text has no
    collapsible sections."""
    causes = re.findall(r"(?s)<h3>.*?</h3>", section)
    if len(causes) < 2 or "<details" not in section:
        return section
    heading, end, rest = section.partition("</h2>")
    rest = re.sub(r'(?s)<div class="cause">.*?</div>|<i>[^<]*</i>(?=</h3>)', "", rest)
    return f"{heading}{end}{''.join(causes)}{rest.replace('h3>', 'h2>')}"


def _text(page: bytes) -> bytes:
    """Strips the markup. Regular expressions suffice, because every tag comes from our
    own templates and all other text is escaped."""
    body = page.decode().partition("<main>")[2].replace(".</span><i>", "</span><i>")
    body = "".join(map(_with_summary, re.split("(?=<h2)", body)))
    pieces = re.split(r"</?(?:pre|dd)\b[^>]*>", body)
    for i in range(0, len(pieces), 2):  # the other pieces are preformatted
        text = " ".join(pieces[i].split()).replace("</b>", " ")
        text = re.sub(r"</(?:p|div|h\d|summary)>|<br>", "\n", text)
        text = re.sub(
            "<[^>]*>", "", text.replace("</span>", ": ").replace("<h2", "\f<")
        )
        lines = (" ".join(filter(None, s.split(" "))) for s in text.split("\n"))
        pieces[i] = "\n".join(line.rstrip(":") for line in lines if line)
    text = re.sub("<[^>]*>", "", "\n".join(filter(None, pieces)))
    return (html.unescape(re.sub("\f ?", "\n", text)) + "\n").encode()


# The keys are the extensions that a path in a zip file of feedback may have.
_CONVERTERS: dict[str, Callable[[bytes], bytes]] = {
    "html": bytes,
    "txt": _text,
    "zip": lambda page: zipped([(MEMBER, page)]),
    "7z": _seven_zip,
    "tar": _tar,
    "tgz": lambda page: gzip.compress(_tar(page), mtime=0),
    "tbz2": lambda page: bz2.compress(_tar(page)),
    "txz": lambda page: lzma.compress(_tar(page), preset=0),
}


def converted(page: bytes, path: str) -> bytes:
    return _CONVERTERS[path.rpartition(".")[2]](page)
